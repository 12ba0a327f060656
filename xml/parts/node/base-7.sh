# SPDX-License-Identifier: GPL-2.0-or-later
# Load balancers and some security groups forget a connection after 350 idle seconds, and a failover may then
# be unable to reset it. Linux waits two hours. A time that is short enough already stays.
keepalive_s=$(sysctl --values net.ipv4.tcp_keepalive_time)
if [ "$keepalive_s" -gt 300 ]; then
    echo net.ipv4.tcp_keepalive_time=60 >/etc/sysctl.d/ocf-aws-keepalive.conf
    sysctl --quiet --load /etc/sysctl.d/ocf-aws-keepalive.conf
fi
