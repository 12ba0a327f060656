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
# This file has the position in the WAL from which on commits have waited for the standby.
position=$state/position
# This file is created when the connection of a standby ends that has all commits. The standby may still
# be promoted, since the cause may be on this node. After so many minutes crm_mon shows that commits wait.
disconnected=$state/disconnected
patience_min=2

case $* in
*pg_stat_replication*) ;;
*) exec "$psql" "$@" ;;
esac

sql() {
    "$psql" -X -h "${OCF_RESKEY_socketdir:?}" -d postgres -Atc "$1"
}

forget_standby() {
    rm -f "$position" "$disconnected"
    if [ -e "$replicated" ]; then
        rm "$replicated"
        sync "$state"
    fi
}

# Returns whether the cluster has stopped the database of a node, or has fenced the node.
is_stopped() {
    [ ! -e "$state/fenced-$1" ] || return 0
    [ "${OCF_RESKEY_CRM_meta_notify_type-}-${OCF_RESKEY_CRM_meta_notify_operation-}" = post-stop ] &&
        echo "${OCF_RESKEY_CRM_meta_notify_stop_uname-}" | tr ' ' '\n' | grep -qixF "$1"
}

# Returns whether the standby has the commits that were acknowledged while it was asynchronous.
has_caught_up() {
    [ -s "$position" ] || sql "SELECT pg_current_wal_flush_lsn()" >"$position"
    [ "$(sql "SELECT bool_or(flush_lsn >= '$(cat "$position")') $synchronous")" = t ]
}

synchronous="FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'sync'"
found=$(sql "SELECT pg_is_in_recovery(), EXISTS (SELECT $synchronous),
    btrim(current_setting('synchronous_standby_names'), '\"')")
IFS='|' read -r in_recovery connected standby <<E
$found
E
[ "$in_recovery" = f ] || exec "$psql" "$@"

for node in ${OCF_RESKEY_node_list:?}; do
    if is_stopped "$node"; then
        forget_standby
        # The connection to a node without power would last until wal_sender_timeout.
        sql "SELECT pg_terminate_backend(pid, 1000) FROM pg_stat_replication
            WHERE application_name = lower('$node')" >/dev/null
        rm -f "$state/fenced-$node"
        exit 0
    fi
done

if [ -n "$standby" ] && [ "$connected" = t ]; then
    rm -f "$disconnected"
    if [ ! -e "$replicated" ] && has_caught_up; then
        touch "$replicated"
        sync "$replicated" "$state"
    fi
    if [ -e "$replicated" ]; then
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
    # A standby may have connected since the first query. It has yet to catch up.
    rows=$("$psql" "$@")
    echo "$rows" | sed 's/|SYNC$/|POTENTIAL/'
fi
