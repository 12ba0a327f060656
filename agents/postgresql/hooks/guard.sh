# SPDX-License-Identifier: GPL-2.0-or-later
# --- the guard of two nodes -----------------------------------------------------------------------
# ocf:ocf-aws:pgsql runs it. The agent would leave these cases to an operator.

# Does what rejoin does, if that takes no rewind, which the timeout of the start could interrupt. If the lock
# file stays, the agent refuses the start.
unlock_if_following() {
    review_volumes
    record_end
    if has_promoted; then
        shared=$(shared_end "${end%-*}")
        verdict=$(decide may-rewind end="$end" shared="$shared" confirmed= alone=yes restored="$restored" \
            record="$record")
        [ "$verdict" = needless ] || fail "This database has records that the active one lacks."
        as_postgres rm -f "$alone"
        create_durably "$replicated"
    else
        ! is_stray || fail "This database was promoted outside the cluster."
        # The standby is about to take over from a database that has crashed, and may lack its last records.
        case $(control_state) in "shut down"*) ;; *) fail "This database was not shut down." ;; esac
    fi
    remove_durably "$lock"
}

guard_start() {
    ! is_running || return 0
    require_usable_data
    exchange_records "$(wal_end)"
    ! is_stray || create_durably "$lock"
    [ ! -e "$lock" ] || unlock_if_following
}

# postgresql-psql fails the promotion of a stray.
guard_promotion() {
    end=$(wal_end)
    exchange_records "$end"
    is_stray || record_promotion "$end"
}

# Before a promotion, the agent marks the former active database as outdated. That is untrue if the standby
# has stopped without leaving its recovery. The other database still needs db-complete.
undo_failed_promotion() {
    ! is_running && [ -e "$data/standby.signal" ] && [ -e "$replicated" ] || return 0
    status=$(crm_attribute --node "$name" --name "$attr_data_status" --query --quiet --default=none)
    [ "$status" = 'STREAMING|SYNC' ] || return 0
    for node in $nodes; do
        [ "${node%%=*}" = "$name" ] || crm_attribute --node "${node%%=*}" --name "$attr_data_status" --update LATEST
    done
}

# The agent asks the database after this, and must then know a stray. The nodes compare their data after each probe.
guard_probe() {
    [ ! -e "$data/PG_VERSION" ] || [ -e "$rewinding" ] || exchange_records "$(wal_end)"
}

# The monitor must not time out because of the guard.
in_background() {
    flock --nonblock 9 || return 0
    { in_turn "$1" 2>&1 | logger -t ocf-aws-postgresql; } </dev/null >/dev/null 2>&1 &
}

# Runs a function when the work of the last monitor has ended.
in_turn() {
    flock 9
    name=$(own_name)
    "$1"
}

guard() {
    # With this variable, attrd_updater of Pacemaker 2.1.5 ignores --all.
    unset OCF_RESKEY_CRM_meta_on_node
    # The guard starts no database, so it needs no limits from PAM, whose session costs more than most calls.
    become_postgres="setpriv --reuid=postgres --regid=$(id -g postgres) --init-groups"
    install -d -m 755 "$run"
    create_lock "$run/lock"
    exec 9>"$run/lock"
    case ${OCF_RESKEY_CRM_meta_name-} in
    '' | notify) in_turn guard_probe ;;
    monitor) in_background watch_record ;;
    start) in_turn guard_start ;;
    promote) in_turn guard_promotion ;;
    demote) in_turn undo_failed_promotion ;;
    esac
}
