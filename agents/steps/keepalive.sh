# SPDX-License-Identifier: GPL-2.0-or-later
# Load balancers and some security groups forget a connection after 350 idle seconds, and a failover may then
# be unable to reset it. Linux waits two hours. A time that is short enough already stays.
keepalive_s=$(sysctl --values net.ipv4.tcp_keepalive_time)
# After a removal the time is still 60, but only until the next boot.
if [ "$keepalive_s" -gt 300 ] || [ "$keepalive_s" = 60 ]; then
    plan_sysctl 60-ocf-aws-keepalive net.ipv4.tcp_keepalive_time 60
fi
