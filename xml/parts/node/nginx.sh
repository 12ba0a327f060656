# SPDX-License-Identifier: GPL-2.0-or-later
need nginx nginx
is_configured || need /usr/libexec/ocf-aws/nginx-accepts "the version of ocf-aws that has written this script"
[ -e "$nginx_config" ] || fail "$node has no $nginx_config; create it, or correct --nginx-config"
