# SPDX-License-Identifier: GPL-2.0-or-later
! is_prepared || cib_has "/crm_config//nvpair[@name='have-watchdog'][@value='true']" ||
    fail "the cluster runs without sbd; see on each node: systemctl status sbd"
