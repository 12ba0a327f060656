# SPDX-License-Identifier: GPL-2.0-or-later
need nginx nginx
# Without this program the monitor returns 6, and Pacemaker stops nginx on all nodes.
if ! is_configured || cib_has "/resources//primitive[@id='${prefix}service']//nvpair[contains(@value, '/nginx-accepts')]"; then
    need /usr/libexec/ocf-aws/nginx-accepts ocf-aws
fi
[ -e "$nginx_config" ] || fail "$node has no $nginx_config; create it, or correct nginx-config"
