# SPDX-License-Identifier: GPL-2.0-or-later
# --- the monitor of a passive node ----------------------------------------------------------------

admit() {
    install -d -m 755 "$run"
    ln -sf "$own/pgpass" "$admission"
}

# Starts the standby, which replicates from an address or from none. After a rewind it may need long to
# accept connections, so the next monitors look at that.
start_passive() {
    stop_passive
    remove_stale_locks
    ! has_written || review_record "$(wal_end)"
    rm -f "$lock"
    empty_files_of_agent
    replace_file "$own/passive_hba.conf" "$(access_for_cluster)"
    as_postgres touch "$data/standby.signal"
    end='' target=latest
    if [ -z "$1" ] && ! is_new_copy; then
        end=$(wal_end)
        # The standby may have fetched the history of a timeline that it cannot follow.
        target=$((0x${end%-*}))
    fi
    conninfo="host=$1 user=replicator passfile=$admission application_name=copy@$(own_address)"
    [ -z "$1" ] || admit
    as_postgres "$programs/pg_ctl" -D "$data" -l "$own/passive.log" -w -t 20 start -o "-c hba_file=$own/passive_hba.conf \
        -c ocf_aws.passive=on -c ocf_aws.end=$end -c recovery_target_timeline=$target \
        -c wal_retrieve_retry_interval=2s -c wal_receiver_timeout=10s \
        -c primary_conninfo='${1:+$conninfo target_session_attrs=read-write $patience}'" >/dev/null 7>&- ||
        echo "the copy accepts no connection yet; see $own/passive.log and the log of PostgreSQL" >&2
}

# Prints the address from which the standby was started to replicate.
started_source() {
    as_postgres sed -n 's/.*primary_conninfo=host=\([^ ]*\) .*/\1/p' "$data/postmaster.opts"
}

# A source may return with another history under the same timeline number, and the standby would overwrite
# its WAL with that. So each comparison admits it for only one connection.
forbid_connection() {
    rm -f "$admission"
    # Version 0.3.0 has started the standby without the link.
    ! as_postgres grep -qF "passfile=$own/pgpass " "$data/postmaster.opts" || start_passive ''
}

# Prints a state with the time of the last commit.
report() {
    if written=$(heartbeat "$last_written"); then echo "$1 $written"; else echo unusable; fi
}

# Prints a state with the time up to which the data is complete.
report_complete() {
    if complete=$(complete_until); then echo "$1 $complete"; else echo unusable; fi
}

# Sets $verdict to "follow", "rewind", "keep" or "wait". The WAL of a copy may grow, so it is read first.
compare_with_source() {
    primary_options="host=$source $patience"
    end=$(wal_end)
    here=$(describe_passive "$end")
    described=$(describe "$source")
    shared=$(shared_end "${end%-*}")
    acknowledged=''
    [ ! -e "$copied" ] || acknowledged=$(heartbeat acknowledged) || acknowledged=''
    verdict=$(decide may-follow-source own="$here" source="$described" shared="$shared" acknowledged="$acknowledged")
    [ "$verdict" = follow ] || return 0
    source_lineage=$(lineage_in "$described")
    [ "$(started_source)" = "$source" ] || mark_copied
    [ "$source_lineage" = "$own_lineage" ] || write_lineage "$source_lineage"
    store_record "$(record_in "$described")"
}

# Data is unusable from a rewind until it has caught up, so only one node of a region does that at a time.
claim_rewind() {
    _states=$(values "$attr_copy") || exit
    [ -z "$(echo "$_states" | awk -v node="$name" '$1 != node && $2 == "unusable"')" ] || return 1
    publish "$attr_rewinding" "$name" true
    [ "$(values "$attr_rewinding" | wc -l)" != 1 ] || return 0
    withdraw "$attr_rewinding" "$name"
    return 1
}

# If the WAL cannot be saved, the data is kept for the operator, and the other node may be rewound.
rewind_copy() {
    if ! save_wal >&2; then
        echo "the copy is not rewound, because there is no room beside $data for the WAL that this would remove" >&2
        withdraw "$attr_rewinding" "$name"
        verdict=keep
        return 0
    fi
    echo unusable
    ask_primary checkpoint
    stop_passive
    # A trial would fetch all WAL of the other region a second time.
    run_pg_rewind >&2 7>&-
    start_passive "$source"
}

follow_source() {
    forbid_connection
    compare_with_source
    if [ "$verdict" = rewind ] && has_free_connection && claim_rewind; then
        rewind_copy
    elif [ "$verdict" = follow ] && [ "$(started_source)" != "$source" ]; then
        start_passive "$source"
    elif [ "$verdict" = follow ]; then
        admit
    fi
    case $verdict in
    keep) report kept ;;
    wait) report ahead ;;
    *) report behind ;;
    esac
}

# Stores that the other region has taken over from this one, as that region or the ticket says.
note_supersession() {
    ! is_remote_copy || return 0
    end=$(sql "$end_query" 2>/dev/null) || end=$(wal_end)
    verdict=$(decide may-serve own="$(describe_passive "$end")" remote="$far" replicates=no clients-left=unknown)
    known=$(superseding_epoch) learnt=''
    if [ "$verdict" = no ]; then
        learnt=$(supersession "$far")
    elif [ -z "$known" ]; then
        learnt=$(of_ticket superseded)
    fi
    [ "${learnt%:*}" != "$(digest "$own_lineage")" ] || [ "${learnt#*:}" = "$known" ] || replace_file "$superseded" "$learnt"
}

# The advice must then be to take over there, even if the second node there is silent.
has_newer_remote() {
    case $far in *" passive "*) ;; *) return 1 ;; esac
    verdict=$(decide may-take-over own="$(describe_passive "$(wal_end)")" sibling="$sibling" remote="$far" force=no can-promote=yes)
    [ "$(echo "$verdict" | cut -d ' ' -f 3)" = newer ]
}

watch_disconnected() {
    find_source
    [ -n "$source" ] || forbid_connection
    [ -n "$ticket_state" ] || note_supersession
    if [ -n "$source" ]; then
        follow_source
    elif [ -n "$ticket_state" ]; then
        report waiting
    elif ! echo "$far" | cut -d ' ' -f 2 | grep -qvx passive; then
        report released
    elif echo "$far" | grep -q ' unreadable$'; then
        echo "a database of the other region refuses the login or the query; its log has the reason" >&2
        report behind
    elif [ -n "$(superseding_epoch)" ]; then
        report_complete superseded
    elif echo "$far" | grep -q ' standby '; then
        report behind
    elif has_newer_remote; then
        report released
    else
        report_complete cut-off
    fi
}

# A copy that goes on replicating during an upgrade has no record until it takes that of its source.
lacks_record() {
    is_stray || { [ -z "$record" ] && [ "$(ask "$source" -c "SELECT $record_query")" != - ]; }
}

# watch_following WRITTEN EPOCH
watch_following() {
    source=$(started_source) written=$1
    # An idle database in maintenance mode writes nothing, so the copy asks whether it has everything.
    if [ $(($(date +%s) - written)) -gt 20 ] &&
        sent=$(ask "$source" -c "SELECT floor(extract(epoch FROM now())), pg_current_wal_flush_lsn()") &&
        [ "$(sql "SELECT pg_last_wal_replay_lsn() >= '$(echo "${sent#* }" | tr -cd 0-9A-F/)'")" = t ]; then
        written=${sent% *}
    fi
    echo "following $written"
    # A standby that 0.3.0 has started connects again by itself after a new grant, but the lineage is not in the WAL.
    # For a grant of that version the two epochs stay different.
    if lacks_record || { [ "$2" != "${own_lineage##* }" ] && ! grep -qsxF "$2" "$compared_epoch"; }; then
        compare_with_source
        [ "$verdict" != follow ] || echo "$2" >"$compared_epoch"
    fi
}

join_region() {
    rm -f "$confirmed"
    create_durably "$replicated"
    remove_durably "$copied"
    watch_member
}

watch_passive() {
    # The alert about the stop of db may set these after the node has become passive.
    withdraw "$attr_position" "$name"
    withdraw "$attr_waiting" "$name"
    # A copy that somebody has promoted becomes a standby again.
    { is_running && [ -e "$data/standby.signal" ]; } || start_passive ''
    (watch_record) || echo "the record of the promotion is not reviewed" >&2
    record=$(own_record)
    if is_torn; then
        echo "the volume of a tablespace was restored, so this node needs a new copy" >&2
        echo unusable
        return 0
    fi
    # When the other node of this region has taken over, this one must not connect to the old region again.
    case ${ticket_state:+$(started_source)} in '' | "$(other_addresses)") ;; *) start_passive '' ;; esac
    row=$(heartbeat "$last_written, granted, (SELECT status FROM pg_stat_wal_receiver)") || row=''
    [ -z "$row" ] || withdraw "$attr_rewinding" "$name"
    read -r written epoch receiver <<END
$row
END
    [ "$receiver" != streaming ] || rm -f "$admission"
    if [ "$receiver" != streaming ]; then
        watch_disconnected
    elif [ -z "$ticket_state" ]; then
        watch_following "$written" "$epoch"
    elif is_granted_to "$own_lineage"; then
        join_region
    else
        source=$(other_addresses)
        follow_source
    fi
}
