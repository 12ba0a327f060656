# SPDX-License-Identifier: GPL-2.0-or-later
need nginx nginx
[ -e "$nginx_config" ] || fail "$node has no $nginx_config; create it, or correct --nginx-config"
