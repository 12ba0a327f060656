# SPDX-License-Identifier: GPL-2.0-or-later
# Only the rules that were written for the former --clients are replaced. Any others are the operator's.
rule_for() {
    printf '^host  *all  *all  *%s  *scram-sha-256$' "$(echo "$1" | sed 's/[./]/\\&/g')"
}

has_rules() {
    for range in $1; do
        printf '%s\n' "$hba" | grep -q "$(rule_for "$range")" || return 1
    done
}

replace_rules() {
    # shellcheck disable=SC2016 # for the inner shell
    runuser -u "$service_user" -- env --chdir="$pg_data" sh -ec 'sed -i "$1" pg_hba.conf; sync pg_hba.conf .
        ! "$0" -D . status >/dev/null || "$0" -D . --silent reload' "$programs/pg_ctl" "$1"
}

plan_rules() {
    edits=''
    for network in $admitted; do
        ! has_rules "$network" || continue
        change "+ rule in $pg_data/pg_hba.conf: password logins from $network"
        edits="$edits/$(rule_for "${formerly_admitted%% *}")/a host all all $network scram-sha-256
"
    done
    for network in $formerly_admitted; do
        case " $admitted " in *" $network "*) continue ;; esac
        change "- rule in $pg_data/pg_hba.conf: password logins from $network"
        edits="$edits/$(rule_for "$network")/d;"
    done
    [ -z "$edits" ] || queue replace_rules "$edits"
}

if [ "${formerly_admitted:-$admitted}" != "$admitted" ]; then
    if [ -e "$pg_data/pg_hba.conf" ]; then
        hba=$(runuser -u "$service_user" -- cat "$pg_data/pg_hba.conf")
        if has_rules "$formerly_admitted"; then
            plan_rules
        elif ! has_rules "$admitted"; then
            note "$pg_data/pg_hba.conf has your own rules, and stays as it is; admit $admitted there, and reload the database"
        fi
    else
        note "pg_hba.conf changes when this script runs on a node that has $pg_data"
    fi
fi
