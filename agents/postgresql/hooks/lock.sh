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

guard_start_of_two() {
    ! is_running || return 0
    require_usable_data
    exchange_records "$(wal_end)"
    ! is_stray || create_durably "$lock"
    [ ! -e "$lock" ] || unlock_if_following
}

# postgresql-psql fails the promotion of a stray.
guard_promotion_of_two() {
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
