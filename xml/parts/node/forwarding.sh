# SPDX-License-Identifier: GPL-2.0-or-later
case " ${gateways:-$node} " in *" $node "*)
    echo net.ipv4.ip_forward=1 >/etc/sysctl.d/ocf-aws.conf
    sysctl --quiet --load /etc/sysctl.d/ocf-aws.conf
    ;;
esac
