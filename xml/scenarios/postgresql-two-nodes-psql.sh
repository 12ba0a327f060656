#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# The psql of the resource in postgresql-two-nodes.xml. It keeps the active database from acknowledging
# commits alone while the standby could still be promoted.
#
# ocf:heartbeat:pgsql turns to asynchronous replication as soon as pg_stat_replication has no standby.
# That standby may only be cut off, and be about to fence this node and to take over. This script
# therefore answers the agent's query of pg_stat_replication, and passes all other queries on:
#
#   STREAMING|SYNC        Commits wait for the standby. It has all of them, and may be promoted.
#   STREAMING|POTENTIAL   Commits wait for the standby. It is catching up, or has been away for long.
#   anything else         Commits do not wait for the standby.
#
# Copy this file to /srv on both nodes, with mode 755. It runs as postgres. Change first: the paths,
# as in postgresql-node.sh.
#
# postgresql-two-nodes.xml のリソースが使う psql。
# 待機系が昇格する可能性のある間は、稼働系のデータベースに単独でコミットを完了させない。
# 両ノードの /srv にモード 755 で置く。
# 要変更: パス (postgresql-node.sh と同じにする)。
set -eu

psql=/usr/lib/postgresql/15/bin/psql
state=/srv/postgresql-state

# This file exists while the other node has every commit that this one has acknowledged. It is removed
# here and by the resource's recovery_end_command, before the first commit that does not wait.
replicated=$state/replicated
# This file gets an LSN once commits wait for the standby. No commit after that LSN is on one node only.
waiting=$state/waiting-since
# This file exists while this database is the only one with all commits, until the cluster starts again.
alone=$state/alone
# This file has a position that this database has, in the format of postgresql-node.sh. That script writes
# the exact end of the WAL when the cluster starts.
end=$state/end
# This file has a position that both databases had a few seconds ago.
confirmed=${OCF_RESKEY_tmpdir:?}/confirmed
# The agent does not start the database while this file exists.
lock=$OCF_RESKEY_tmpdir/PGSQL.lock
# This file is created when the connection of a standby ends that has all commits. The standby may still
# be promoted, since the cause may be on this node. After so many minutes crm_mon shows that commits wait.
disconnected=$state/disconnected
patience_min=2

sql() {
    "$psql" -X -h "${OCF_RESKEY_socketdir:?}" -d postgres -qAt -v ON_ERROR_STOP=1 -c "$@"
}

# Prints SQL for the position of a timeline and an LSN.
position() {
    echo "upper(lpad($1, 8, '0') || '-' || lpad(to_hex(($2 - '0/0')::bigint), 16, '0'))"
}

# Returns whether the file has a later position than the one given.
is_beyond() {
    [ -s "$1" ] && [ "$(echo "$2" | LC_ALL=C sort - "$1" | tail -n 1)" != "$2" ]
}

# Raises the position in a file. It is written in place, which needs no free space.
advance() {
    if [ -n "$2" ] && ! is_beyond "$1" "$2" && ! grep -qsxF "$2" "$1"; then
        (umask 022 && echo "$2" | dd of="$1" conv=notrunc,fsync status=none)
    fi
}

# Records what a standby has. Unlike the flushed LSN, the replayed one is always the end of a record.
record_standby() {
    received=$(sql "SELECT $(position "to_hex(received_tli)" "pg_last_wal_replay_lsn()")
        FROM pg_stat_wal_receiver WHERE flushed_lsn >= pg_last_wal_replay_lsn()")
    advance "$confirmed" "$received"
    [ -z "$received" ] || rm -f "$alone"
    [ -n "$received" ] || received=$(sql "SELECT
        $(position "to_hex(greatest(timeline_id, min_recovery_end_timeline))" "pg_last_wal_replay_lsn()")
        FROM pg_control_checkpoint(), pg_control_recovery()")
    advance "$end" "$received"
}

case $* in
*pg_stat_replication*) ;;
*"pg_is_in_recovery()"*)
    answer=$("$psql" "$@")
    # An older position only makes the cluster more careful, so a failure must not fail the monitor.
    [ "$answer" != t ] || record_standby || echo "the position of the standby is not recorded" >&2
    echo "$answer"
    exit
    ;;
*) exec "$psql" "$@" ;;
esac

forget_standby() {
    rm -f "$waiting" "$disconnected"
    if [ -e "$replicated" ]; then
        rm "$replicated"
        sync "$state"
    fi
    # No other database can take over, so this one may start again after a crash.
    touch "$alone"
    rm -f "$lock"
}

trust_standby() {
    rm -f "$alone"
    if [ ! -e "$lock" ]; then
        touch "$lock"
        sync "$lock" "${lock%/*}"
    fi
    touch "$replicated"
    sync "$replicated" "$state"
}

# Returns whether this is the notification that an operation on a node has ended.
has_ended() {
    [ "${OCF_RESKEY_CRM_meta_notify_type-}-${OCF_RESKEY_CRM_meta_notify_operation-}" = "post-$1" ] &&
        printenv "OCF_RESKEY_CRM_meta_notify_$1_uname" | tr ' ' '\n' | grep -qixF "$2"
}

# Returns whether the standby has the commits that were acknowledged while it was asynchronous.
#
# pg_stat_replication says "sync" at once, but commits wait only when the checkpointer has read the
# setting, which a busy one does not. It has done so before it begins the second checkpoint at the latest.
# That can take longer than a monitor may. The file is removed with the setting, so a late answer is lost.
has_caught_up() {
    if [ ! -s "$waiting" ]; then
        exec 9>>"$waiting"
        if flock --nonblock 9; then
            # The agent would wait for a process that keeps a copy of its output.
            (
                exec </dev/null >&9 2>/dev/null
                sql "SET statement_timeout = 0" -c CHECKPOINT -c CHECKPOINT -c "SELECT pg_current_wal_flush_lsn()"
            ) &
        fi
        exec 9>&-
        flock --wait 1 "$waiting" test -s "$waiting" || return 1
    fi
    [ "$(sql "SELECT bool_or(flush_lsn >= '$(cat "$waiting")') $synchronous")" = t ]
}

# A former active database that was not rewound reports records as flushed that it was never sent. As a
# synchronous standby it would acknowledge all commits up to that LSN at once.
streaming="state = 'streaming' AND flush_lsn <= sent_lsn"
synchronous="FROM pg_stat_replication WHERE $streaming AND sync_state = 'sync'"
timeline="left(pg_walfile_name(pg_current_wal_lsn()), 8)"
in_recovery=$(sql "SELECT pg_is_in_recovery()")
[ "$in_recovery" = f ] || exec "$psql" "$@"
found=$(sql "SELECT btrim(setting, '\"'), EXISTS (SELECT $synchronous),
        $(position "$timeline" flush_lsn), $(position "$timeline" replay_lsn)
    FROM current_setting('synchronous_standby_names') setting
    LEFT JOIN pg_stat_replication ON application_name = btrim(setting, '\"')
    ORDER BY backend_start DESC LIMIT 1")
IFS='|' read -r standby connected flushed replayed <<E
$found
E

for node in $(echo "${OCF_RESKEY_node_list:?}" | tr '[:upper:]' '[:lower:]'); do
    if [ -e "$state/fenced-$node" ] || has_ended stop "$node"; then
        forget_standby
        # The connection to a node without power would last until wal_sender_timeout.
        sql "SELECT pg_terminate_backend(pid, 1000) FROM pg_stat_replication
            WHERE application_name = '$node'" >/dev/null
        rm -f "$state/fenced-$node"
        exit 0
    fi
done

if [ -n "$standby" ] && [ -e "$replicated" ] &&
    { has_ended start "$standby" || { [ -n "$flushed" ] && is_beyond "$confirmed" "$flushed"; }; }; then
    # The standby was stopped while the cluster did not manage it, and may have been restored.
    touch --date=@0 "$disconnected"
    connected=f
fi

if [ -n "$standby" ] && [ "$connected" = t ]; then
    rm -f "$disconnected"
    if [ ! -e "$replicated" ] && has_caught_up; then trust_standby; fi
    if [ -e "$replicated" ]; then
        advance "$confirmed" "$replayed"
        advance "$end" "$replayed"
        echo "$standby|STREAMING|SYNC"
    else
        echo "$standby|STREAMING|POTENTIAL"
    fi
elif [ -n "$standby" ] && [ -e "$replicated" ]; then
    echo "commits wait until $standby replicates again, is stopped or is fenced" >&2
    [ -e "$disconnected" ] || touch "$disconnected"
    if [ -z "$(find "$disconnected" -mmin "+$patience_min")" ]; then
        echo "$standby|STREAMING|SYNC"
    else
        echo "$standby|STREAMING|POTENTIAL"
    fi
else
    forget_standby
    advance "$end" "$(sql "SELECT $(position "$timeline" "pg_current_wal_flush_lsn()")")"
    # A standby may have connected since the first query. It has yet to catch up.
    sql "SELECT application_name, CASE WHEN $streaming THEN 'STREAMING' ELSE 'CATCHUP' END,
        CASE sync_state WHEN 'async' THEN 'ASYNC' ELSE 'POTENTIAL' END FROM pg_stat_replication"
fi
