# SPDX-License-Identifier: GPL-2.0-or-later
is_removing || cib_has "/crm_config//nvpair[@name='have-watchdog'][@value='true']" ||
    fail "the cluster runs without sbd; run node.sh on each node"
