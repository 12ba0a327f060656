# SPDX-License-Identifier: GPL-2.0-or-later
need sbd 'the package sbd'
timeout="//nvpair[@name='stonith-watchdog-timeout' or @name='fencing-watchdog-timeout']"
if ! systemctl is-active --quiet sbd || ! cibadmin --query --xpath "$timeout" >/dev/null 2>&1; then
    # shellcheck disable=SC2086 # a list
    /usr/libexec/ocf-aws/watchdog prepare $watchdog_settings
fi
