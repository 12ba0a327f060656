# SPDX-License-Identifier: GPL-2.0-or-later
case " ${gateways:-$node} " in *" $node "*) plan_sysctl ocf-aws net.ipv4.ip_forward 1 ;; esac
