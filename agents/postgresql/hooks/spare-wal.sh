# SPDX-License-Identifier: GPL-2.0-or-later
# --- spare WAL segments ---------------------------------------------------------------------------
# PostgreSQL removes its spare segments during a promotion, and syncs the directory after each one. With a
# large max_wal_size, clients would wait seconds for that. Moving them away first takes no sync.

# PostgreSQL reuses ten of them for the new timeline.
spare_kept=16

# segments_beyond OFFSET [TIMELINE]: prints the segments that begin long after a byte of the WAL.
segments_beyond() {
    size=$(control 'Bytes per WAL segment')
    limit=$(($1 + spare_kept * size))
    limit=$(printf '%08X%08X' $((limit >> 32)) $(((limit & 0xFFFFFFFF) / size)))
    wal_segments | LC_ALL=C awk -v timeline="^${2-}" -v limit="$limit" '$0 ~ timeline && substr($0, 9) > limit ""'
}

# move_spare_wal [END]: only for a standby that is about to be promoted, and so receives nothing. A segment
# is spare if both the running database and the records on disk end before it.
move_spare_wal() (
    [ "$(wal_segments | wc -l)" -gt "$spare_kept" ] || exit 0
    offset=$(sql "SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0'") || exit
    [ -n "$offset" ] && [ -n "$(segments_beyond "$offset")" ] || exit 0
    on_disk=${1:-$(wal_end)} || exit
    [ $((0x${on_disk#*-})) -le "$offset" ] || offset=$((0x${on_disk#*-}))
    as_postgres mkdir -p "$data/$spare_wal" || exit
    segments_beyond "$offset" "${on_disk%-*}" | as_postgres env --chdir="$data/pg_wal" xargs -r mv -t "$data/$spare_wal"
)

# The agent would wait for a process that keeps a copy of its output.
remove_spare_wal() {
    [ -e "$data/$spare_wal" ] || return 0
    as_postgres rm -rf "${data:?}/$spare_wal" </dev/null >/dev/null 2>&1 &
}
