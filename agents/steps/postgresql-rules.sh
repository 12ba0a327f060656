# SPDX-License-Identifier: GPL-2.0-or-later
# Only the rules that were written for the former clients are replaced. Any others are the operator's.
# The file names those networks itself, because it may outlive the record in the cluster, or be ahead of it.
clients_mark='# ocf-aws has last set the clients to '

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

# compare_rules COMMAND: set $edits for replace_rules, and give the command a line for each change.
compare_rules() {
    hba=$(runuser -u "$service_user" -- cat "$pg_data/pg_hba.conf")
    former=$(printf '%s\n' "$hba" | sed -n "s|^$clients_mark\([0-9A-Fa-f.:/ ]*\)\$|\1|p" | tail -n 1)
    if [ -z "$former" ] || ! has_rules "$former"; then former=${formerly_admitted:-$admitted}; fi
    edits=''
    if ! has_rules "$former"; then
        has_rules "$admitted" ||
            note "$pg_data/pg_hba.conf has your own rules, and stays as it is; check that they admit your clients in $admitted"
        return 0
    fi
    for network in $admitted; do
        ! has_rules "$network" || continue
        "$1" "+ rule in $pg_data/pg_hba.conf: password logins from $network"
        edits="$edits/$(rule_for "${former%% *}")/a host all all $network scram-sha-256
"
    done
    for network in $former; do
        case " $admitted " in *" $network "*) continue ;; esac
        "$1" "- rule in $pg_data/pg_hba.conf: password logins from $network"
        edits="$edits/$(rule_for "$network")/d;"
    done
    [ -z "$edits" ] || edits="\$a $clients_mark$admitted
/^$clients_mark/d;$edits"
}
