# SPDX-License-Identifier: GPL-2.0-or-later
cibadmin --query --xpath "//nvpair[@name='have-watchdog'][@value='true']" >/dev/null 2>&1 ||
    fail "the cluster runs without sbd; run node.sh on each node"
