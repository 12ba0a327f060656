# SPDX-License-Identifier: GPL-2.0-or-later
# --- the cluster ----------------------------------------------------------------------------------

# Returns whether a database is promoted. Pacemaker of SLES 15 calls the role Master.
has_promoted() {
    status=$(crm_mon --output-as=xml) || fail "crm_mon has failed: $status"
    echo "$status" | grep -E '<resource id="db(:[0-9]+)?" .* role="(Promoted|Master)"' | grep -q ' failed="false"'
}

active_node() {
    crm_mon --output-as=xml | grep -A 1 -E '<resource id="db(:[0-9]+)?" .* role="(Promoted|Master)".* failed="false"' |
        sed -n 's/.*<node name="\([^"]*\)".*/\1/p'
}

# Prints the elements of the CIB at an XPath. cibadmin returns 105 if there is none.
find_in_cib() {
    cibadmin --query --xpath "$1" 2>/dev/null || [ $? = 105 ] || fail "The cluster does not run on this node. Start it."
}
