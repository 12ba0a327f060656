# SPDX-License-Identifier: GPL-2.0-or-later
# --- what two nodes tell each other -----------------------------------------------------------------

# Prints the value for db-position of this node.
own_claim() {
    _end=$(position_in "$recorded_end") || exit
    if [ -e "$replicated" ]; then echo "${_end:+$_end replicated}"; else echo "${_end:+$_end alone}"; fi
}

# Given the name of this node, sets $other to the other one if it has a db-position, $theirs to that value,
# $theirs_record and $theirs_restored.
read_other_claim() {
    _claims=$(values "$attr_position") || exit
    _claim=$(echo "$_claims" | awk -v node="$1" 'tolower($1) != tolower(node)')
    other=${_claim%% *} theirs=${_claim#* }
    theirs_record=$(value "$attr_promotion" "$other") || exit
    theirs_restored=$(value "$attr_restored" "$other") || exit
    theirs_restored=${theirs_restored:-unknown}
}
