# SPDX-License-Identifier: GPL-2.0-or-later
# --- switchover -----------------------------------------------------------------------------------

# The command of 0.3.0. It asks only the databases, and leaves the move to ocf-aws.

# Prints why a node could not take over, if it could not.
obstacle() (
    replicates=$(sql "SELECT count(*) FROM pg_stat_replication
        WHERE lower(application_name) = lower('$1') AND state = 'streaming' AND flush_lsn <= sent_lsn") || exit
    its_restored=$(value "$attr_restored" "$1") || exit
    if [ "$replicates" = 0 ]; then
        echo "its database does not replicate"
    elif [ "$its_restored" = yes ]; then
        echo "its volume was restored"
    elif [ "$agent" = pgsql ] && [ "$(value "$attr_status" "$1")" != HS:sync ]; then
        echo "its database is not synchronous yet"
    elif ! said=$(LC_ALL=C ocf-aws switchover-unchecked db --to "$1" --dry-run 2>&1 >/dev/null); then
        echo "$said" | sed -n '1s/^ocf-aws: //p'
    fi
)

# Sets $target to the first of some nodes that could take over.
choose_target() {
    reasons=''
    for target; do
        reason=$(obstacle "$target")
        [ -n "$reason" ] || return 0
        reasons="$reasons $target cannot take over: $reason."
    done
    fail "Nothing was changed.$reasons See: ocf-aws status"
}

is_standby_again() {
    if [ "$agent" = pgsql ]; then
        [ "$(value "$attr_status" "$name")" = HS:sync ]
    else
        [ "$(sql 'SELECT status FROM pg_stat_wal_receiver' 2>/dev/null)" = streaming ]
    fi
}

switchover() {
    run_alone
    name=$(own_name)
    standbys=$(for node in $nodes; do is_own "${node#*=}" || echo "${node%%=*}"; done)
    [ -z "$1" ] || printf '%s\n' "$name" "$standbys" | grep -qxF -- "$1" ||
        fail "\"$1\" is not a node of the database; allowed are the names in nodes=\"$nodes\""
    cluster_runs || fail "The cluster does not run on this node. Run switchover on the active node."
    settle
    current=$(active_node)
    [ -n "$current" ] || fail "No database is active. See: ocf-aws status"
    if [ "$current" = "$1" ]; then
        echo "$current is the active node already"
        return 0
    fi
    [ "$current" = "$name" ] || fail "Nothing was changed. Run switchover on the active node, $current."
    role=$(check_role)
    [ "$role" = usable ] || fail "Nothing was changed. The role replicator is $role. Run: $(verb repair)"
    # shellcheck disable=SC2086 # names of nodes
    choose_target ${1:-$standbys}

    # The operator's connection may end when the address moves.
    trap '' HUP
    ocf-aws switchover-unchecked db --to "$target" >/dev/null 8>&- || exit 1
    await "$target is the active node, but $name does not replicate" is_standby_again
    settle
    heir=$(active_node)
    [ "$heir" = "$target" ] || fail "The cluster has promoted ${heir:-no database} instead of $target. See: ocf-aws status"
    echo "$target is the active node, and $name replicates from it"
}
