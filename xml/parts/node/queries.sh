# SPDX-License-Identifier: GPL-2.0-or-later
# cib_has XPATH: whether the configuration of the cluster has an element. No answer ends the script.
cib_has() {
    cib_answer=$(cibadmin --query --xpath "/cib/configuration$1" 2>&1) && return 0
    [ $? = 105 ] || fail "the configuration of the cluster cannot be read: $cib_answer"
    return 1
}

# property NAME: print a property of the cluster, or "none".
property() {
    crm_attribute --type crm_config --name "$1" --query --quiet --default=none || fail "the property $1 cannot be read"
}

# Whether the cluster had the service when the script began.
is_configured() {
    [ -n "$configured" ]
}

# value_for KEY LIST: print the value of the item KEY=VALUE.
value_for() {
    for item in $2; do
        [ "${item%%=*}" != "$1" ] || printf '%s\n' "${item#*=}"
    done
}
