# SPDX-License-Identifier: GPL-2.0-or-later
need sbd 'the package sbd'
if ! systemctl is-active --quiet sbd ||
    ! cib_has "/crm_config//nvpair[@name='stonith-watchdog-timeout' or @name='fencing-watchdog-timeout']"; then
    # shellcheck disable=SC2086 # a list
    {
        lines=$(/usr/libexec/ocf-aws/watchdog plan $watchdog_settings)
        plan_lines_of "$lines" /usr/libexec/ocf-aws/watchdog prepare $watchdog_settings
    }
fi
