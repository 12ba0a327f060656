# SPDX-License-Identifier: GPL-2.0-or-later
# --- what prepare and hand-over would do ----------------------------------------------------------
# The scripts of `ocf-aws setup` ask this before their first change. Nothing here changes the node.

# Returns whether an active database answers, and sets $address to that of its node.
finds_primary() {
    address=$(ask_primary 'SELECT host(inet_server_addr())' 2>&1) && return 0
    require_no_rejection "$address"
    return 1
}

plan_empty_node() {
    require_renamable "$data"
    require_admitted_source
    if ! is_founder; then
        finds_primary || address='the node that gets it first'
        echo "+ database in $data: a copy of that on $address"
    elif [ -n "$import" ]; then
        check_import_for_replication
        echo "+ database in $data: a copy of $import"
    else
        [ -z "$remote" ] || require_tls_possible ''
        echo "+ database in $data: new"
    fi
}

plan_prepared_node() {
    require_prepared
    if [ -e "$before_hand_over" ]; then
        is_running && awaits_copies || echo "~ database in $data: starts, for the other nodes to copy it"
    elif ! is_first && [ -z "$replica" ]; then
        due=''
        if finds_primary; then
            require_copy_of_primary
            due=$(ask_primary "SELECT slot $(missing_slot)")
        fi
        [ -z "$due" ] && [ -e "$reported" ] || echo "+ report to the first node that $name has its copy"
    fi
}

# plan PASSWORD_FILE: prints a line for each change of prepare, and makes its refusals.
plan() {
    password=$(cat "$1")
    # The node may have no file pgpass yet.
    # shellcheck disable=SC2031 # unrelated to the subshell of is_accepted_by
    export PGPASSWORD="$password"
    examine_node
    if is_empty "$data"; then
        plan_empty_node
    else
        if ! is_managed; then
            plan_prepared_node
        elif is_prepared_otherwise; then
            echo "~ $prepared: the new settings"
        fi
        ! is_restricted || require_admitted_source
        is_pair || ! has_former_files || echo "~ $own/node.conf and the files of PAF: converted for ocf:aws:postgresql"
    fi
    if is_pair; then
        cmp -s "$libexec/postgresql-rejoin.conf" "$drop_in" || echo "+ $drop_in: repairs the database before the cluster starts"
    else
        [ -e "$had_data" ] || echo "+ $had_data: to notice a volume that is not mounted"
    fi
}

can_hand_over() {
    check_hand_over
    [ ! -e "$before_hand_over" ] || ! is_running || require_all_copies
}

# can_import PROGRAMS SOURCE NETWORKS: makes the refusals of copy-data.
can_import() {
    programs=$1 import=$2 network=$3
    check_import
}
