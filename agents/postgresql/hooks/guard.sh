# SPDX-License-Identifier: GPL-2.0-or-later
# --- the guard of three nodes ---------------------------------------------------------------------
# docs/develop/replication.md has the invariant.

# Like decide, with the facts that all questions about three nodes have.
decide_in_cluster() {
    _seen=$(values "$attr_seen") || exit
    decide "$@" self="$name" nodes="$nodes" seen="$_seen"
}

# Prints "t" for a standby, "closed" for one that cannot be asked, or "f".
recovery_state() {
    if as_postgres "$closed_program" "$programs" "$data"; then echo closed; else sql "SELECT pg_is_in_recovery()"; fi
}

publish_seen() {
    members=$(crm_node --partition)
    publish "$attr_seen" "$members" "$1"
}

set_score() {
    crm_attribute --node "$1" --name "$attr_score" --lifetime forever --update="$2"
}

report_restored() {
    [ "$(value "$attr_restored" "$name")" = "$restored" ] || publish "$attr_restored" "$name" "$restored"
}

report_position() {
    review_volumes
    end=$(wal_end)
    exchange_records "$end"
    report_restored
    publish "$attr_position" "$name" "$end"
}

# Compares this database with the others, sets $verdict and $forces, and returns whether it may be promoted.
# If not, its promotion score, $reason and db-waiting show that.
judge() {
    positions=$(values "$attr_position") || exit
    records=$(values "$attr_promotion") || exit
    restores=$(values "$attr_restored") || exit
    forces=$(values "$attr_forced") || exit
    forced=$(value_in "$forces" "$name")
    verdict=$(decide_in_cluster may-promote positions="$positions" records="$records" restored="$restores" \
        forced="$forced") || exit
    advice="; start all databases, or accept a loss with: $(verb resume) --force"
    case ${verdict%% *} in
    yes)
        withdraw "$attr_waiting" "$name"
        return 0
        ;;
    newer) reason="${verdict#* } has newer data" advice='' ;;
    missing) reason="commits may be only on ${verdict#* }" ;;
    lost) reason="all databases lack acknowledged commits" ;;
    stray) reason="it was promoted outside the cluster" ;;
    restored)
        if echo "$restores" | grep -qv ' yes$'; then
            reason="its volume was restored, and may have another history"
            advice="; if no other node is promoted, run on the one whose copy is to be kept: $(verb resume) --force"
        else
            reason="all volumes were restored" advice="; to keep this copy, run here: $(verb resume) --force"
        fi
        ;;
    esac
    set_score "$name" -INFINITY
    attrd_updater --name "$attr_waiting" --update "$reason$advice"
    return 1
}

guard_promotion() {
    # This turns off the agent's own comparison, which is wrong for a database that has been restarted.
    [ -n "${OCF_AWS_WITHOUT_AGENT-}" ] || publish "$attr_recovering" "$name" 1
    report_position
    if ! judge; then
        # The other node need not wait for its next monitor.
        [ "${verdict%% *}" != newer ] || set_score "${verdict#* }" 1000
        fail "The database is not promoted: $reason"
    fi
    publish_seen "${verdict#* }"
    record_promotion "$end"
    [ "$restored" != yes ] || accept_volumes
    # The operator's consent to a loss, on whichever node, does not extend to the commits that follow.
    for node in $(echo "$forces" | cut -d ' ' -f 1); do
        withdraw "$attr_forced" "$node"
    done
    # A former active node that returns before the first monitor would win with its old score.
    for node in $nodes; do
        echo "$positions" | cut -d ' ' -f 1 | grep -qxF "${node%%=*}" || set_score "${node%%=*}" -1000
    done
    move_spare_wal "$end" || echo "the promotion waits for the removal of spare WAL segments" >&2
    touch "$permit"
}

# Publishes what the standbys have, and sets $latest to the latest of their positions.
watch_standbys() {
    timeline=$(sql "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)")
    history=$(own_history "$timeline")
    began=${history##* }
    # Unlike flush_lsn, replay_lsn is always the end of a record.
    standbys=$(sql "SELECT application_name, $(position_sql "'$timeline'" replay_lsn) FROM pg_stat_replication
        WHERE state IN ('catchup', 'streaming') AND replay_lsn > '${began:-0/0}' AND replay_lsn <= sent_lsn
            AND application_name !~ ' ' ORDER BY backend_start")
    verdict=$(decide_in_cluster remember-standbys positions="$standbys")
    [ "$verdict" != no ] || return 0
    seen=${verdict#* }
    publish_seen "$seen"
    latest=${seen%% *}
}

# Sets $latest to what this standby has of the active database.
watch_replication() {
    received=$(sql "SELECT received_tli, pg_last_wal_replay_lsn() FROM pg_stat_wal_receiver
        WHERE flushed_lsn >= pg_last_wal_replay_lsn()")
    [ -z "$received" ] || latest=$(position "${received% *}" "${received#* }")
}

leave_comparison() {
    for attribute in "$attr_position" "$attr_waiting"; do
        withdraw "$attribute" "$name"
    done
}

# A database with records that the active one lacks must not connect to it. It cannot replicate, but reports
# the end of these records as flushed, and PostgreSQL then acknowledges all commits up to that LSN at once.
admit_if_following() {
    has_promoted || return 0
    verdict=$(compare_with_primary) || verdict=''
    case $verdict in
    yes)
        admit
        return $?
        ;;
    no) reason="has records that the active database lacks; run: $(verb rejoin)" ;;
    stray) reason="it was promoted outside the cluster; save what you need, and run: $(verb discard)" ;;
    unknown) reason="cannot reach the active database; check TCP 5432" ;;
    *) reason="cannot be compared with the active database; see the system log" ;;
    esac
    attrd_updater --name "$attr_waiting" --update "$reason"
    return 1
}

# Prints the verdict of may-follow. Commits wait meanwhile, so it asks the active database only if it must.
compare_with_primary() {
    end=$(wal_end) || exit
    exchange_records "$end" >&2
    verdict=$(decide_in_cluster may-follow end="$end" record="$record") || exit
    if [ "$verdict" = unknown ] && has_primary; then
        shared=$(shared_end "${end%-*}") || exit
        verdict=$(decide_in_cluster may-follow end="$end" record="$record" shared="$shared") || exit
    fi
    if [ "$verdict" = no ] && is_stray; then echo stray; else echo "$verdict"; fi
}

guard_start() {
    touch "$diverged"
    rm -f "$admission"
    leave_comparison
    ! has_written || exchange_records "$(wal_end)"
    admit_if_following || exit 1
    rm "$diverged"
}

# db-waiting stays if it says why the start has failed.
guard_stop() {
    withdraw "$attr_position" "$name"
    if is_running; then withdraw "$attr_waiting" "$name"; fi
}

guard_before_promotion() {
    rm -f "$admission"
    # The chosen database reports in its promotion.
    case " ${OCF_RESKEY_CRM_meta_notify_promote_uname-} " in *" $name "*) ;; *) report_position ;; esac
}

# The standbys connect after this notification, when the address has started or they are admitted.
guard_new_timeline() {
    leave_comparison
    in_recovery=t
    [ -e "$data/standby.signal" ] || in_recovery=$(recovery_state)
    if [ "$in_recovery" = f ] || admit_if_following; then return 0; fi
    # Without a verdict, a standby that cannot connect stays as it is until the next monitor.
    [ -z "$verdict$active" ] || as_postgres "$programs/pg_ctl" -D "$data" -w stop
}

guard_monitor() {
    is_running || return 0
    # Version 0.3.0 has made this link, and an upgrade restarts nothing.
    [ ! -L "$guarded/psql" ] || install_guard
    (watch_record) || echo "the record of the promotion is not reviewed" >&2
    latest=''
    in_recovery=$(recovery_state)
    if [ "$in_recovery" = f ]; then
        # The agent fails this monitor.
        [ "$(cluster_role)" != standby ] || return 0
        leave_comparison
        watch_standbys
    elif has_promoted; then
        if [ -n "$active" ] || [ -e "$admission" ]; then
            leave_comparison
            [ "$in_recovery" = closed ] || watch_replication
        else
            # The notification came before crm_mon showed the promotion, or was missed.
            guard_new_timeline
        fi
    else
        report_position
        # The cluster tries a database with a positive score by itself. A change would delay the failover.
        score=$(crm_attribute --node "$name" --name "$attr_score" --lifetime forever --query --quiet --default=-1)
        case $score in -*) if judge; then set_score "$name" 1000; fi ;; esac
    fi
    # A slow volume must not delay the next action.
    flock --unlock 9
    remove_spare_wal
    if [ -n "$latest" ]; then overwrite "$confirmed" "$latest"; fi
    review_volumes
    report_restored
    [ "$restored" = yes ] || return 0
    accept_if_caught_up
    report_restored
}

# The agent asks the database after this, and must then know a stray. Two nodes compare their data after each probe.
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
    rm -f "$permit" "$diverged"
    create_lock "$run/lock"
    exec 9>"$run/lock"
    if [ "$agent" = pgsql ]; then
        case ${OCF_RESKEY_CRM_meta_name-} in
        '' | notify) in_turn guard_probe ;;
        monitor) in_background watch_record ;;
        start) in_turn guard_start_of_two ;;
        promote) in_turn guard_promotion_of_two ;;
        demote) in_turn undo_failed_promotion ;;
        esac
        return 0
    fi
    case ${OCF_RESKEY_CRM_meta_notify_type-}-${OCF_RESKEY_CRM_meta_notify_operation-}:${OCF_RESKEY_CRM_meta_name-} in
    pre-promote:*) in_turn guard_before_promotion ;;
    -:promote) in_turn guard_promotion ;;
    post-promote:*) in_turn guard_new_timeline ;;
    -:start) in_turn guard_start ;;
    -:stop | -:demote) in_turn guard_stop ;;
    -:monitor) in_background guard_monitor ;;
    -:) [ -z "${OCF_RESKEY_CRM_meta_timeout-}" ] || ! is_running || in_turn guard_probe ;;
    esac
}
