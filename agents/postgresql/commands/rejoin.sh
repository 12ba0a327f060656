# SPDX-License-Identifier: GPL-2.0-or-later
# --- rejoin ---------------------------------------------------------------------------------------

# Returns whether PostgreSQL holds one of its lock files. After a power loss, the process id in the file
# may belong to another program.
is_held() {
    pid=$(dd if="$1" iflag=nofollow,nonblock count=1 2>/dev/null | sed -n '1{/^[0-9]*$/p}')
    [ -n "$pid" ] && [ "$(cat "/proc/$pid/comm" 2>/dev/null)" = postgres ]
}

is_running() {
    is_held "$data/postmaster.pid"
}

control_state() {
    control 'Database cluster state'
}

# Returns whether the other node of two refuses connections to its database.
is_other_stopped() {
    timeout 2 bash -c ": <>/dev/tcp/$(other_addresses)/5432" 2>/dev/null && return 1
    [ $? != 124 ]
}

# Prints the connection string of the active database. The virtual IP address may not have reached it yet.
# has_primary() narrows the hosts, and the options take precedence.
primary_hosts='' primary_options=''
primary() {
    echo "host=${primary_hosts:-$(other_addresses)} user=replicator dbname=postgres connect_timeout=2 target_session_attrs=read-write $unverified $primary_options"
}

ask_primary() {
    query as_postgres "$programs/psql" -X "$(primary)" -qAtc "$1"
}

# Prints the position of that database with its ancestry.
primary_position() {
    _current=$(ask_primary "SELECT left(pg_walfile_name(lsn), 8) || ' ' || lsn FROM pg_current_wal_lsn() lsn") || exit
    _history=''
    [ "${_current% *}" = 00000001 ] ||
        _history=$(ask_primary "SELECT encode(pg_read_binary_file('pg_wal/${_current% *}.history'), 'escape')") || exit
    echo "$(position "0x${_current% *}" "${_current#* }")$(echo "$_history" | former_timelines | origins)"
}

# Returns whether an active database answers, and makes primary() name it. A stray also accepts writes.
has_primary() {
    primary_hosts=$(other_addresses)
    while _writer=$(ask_primary 'SELECT host(inet_server_addr())' 2>/dev/null); do
        if ! is_stray_at "$_writer"; then
            primary_hosts=$_writer
            return 0
        fi
        _remaining=$(echo "$primary_hosts" | tr , '\n' | grep -vxF "$_writer" | paste -s -d ,)
        case $_remaining in '' | "$primary_hosts") break ;; esac
        primary_hosts=$_remaining
    done
    primary_hosts=''
    return 1
}

# Returns 1 if the other node of two is not going to promote its database.
wait_for_primary() {
    began=$(date +%s)
    until has_primary; do
        if is_other_stopped; then
            say "the whole cluster is starting: the database stays as it is" \
                --ja "クラスター全体が起動中のため、データベースは変更しません"
            return 1
        fi
        # This node must start its cluster at some time, for an operator who continues without the other.
        if [ $(($(date +%s) - began)) -gt "$promotion_s" ]; then
            say "the other nodes have promoted no database: this one stays as it is" \
                --ja "他のノードのデータベースが昇格していないため、このデータベースは変更しません"
            return 1
        fi
        sleep 1
    done
}

# begins_alike TIMELINE LSN: prints whether the active database has the same first record of a timeline, or
# "unknown" if either database lacks it. That record has the time of the promotion.
begins_alike() (
    size=$(control 'Bytes per WAL segment')
    segment=$(printf '%s%08X%08X' "$1" "0x${2%/*}" $((0x${2#*/} / size))) || exit
    # The record has at least 42 bytes, and the header of a segment has 40.
    offset=$((0x${2#*/} % size)) length=42
    [ "$offset" != 0 ] || offset=40
    there=$(ask_primary "SELECT encode(pg_read_binary_file('pg_wal/$segment', $offset, $length, true), 'hex')") || exit
    if [ -n "$there" ] && [ -e "$data/pg_wal/$segment" ] &&
        [ -n "$(waldump --limit=1 --start="$2" "$segment")" ]; then
        here=$(as_postgres od -An -v -t x1 -j "$offset" -N "$length" "$data/pg_wal/$segment") || exit
        whether [ "$(echo "$here" | tr -d ' \n')" = "$there" ]
    else
        echo unknown
    fi
)

# Prints the position up to which the active database has a timeline of this one, or nothing if it does
# not descend from that timeline.
shared_end() {
    theirs=$(primary_position) || exit
    history=$(own_history "$1") || exit
    common=$(decide shared-end theirs="$theirs" ours="$(position "0x$1" 0/0)$(echo "$history" | origins)") || exit
    [ -n "$common" ] || return 0
    # Two databases that do not know of each other give their timelines the same number, even at the same LSN.
    alike=yes
    [ -z "$history" ] || alike=$(begins_alike "$1" "${history##* }") || exit
    [ "$alike" = no ] || echo "$common"
}

# Leaves a database that has crashed as one that was shut down. As a standby it writes no record, which
# could differ from the one that another node has at that position. It must not connect: a standby with records
# that the active database lacks reports their end as flushed, which acknowledges all commits up to that LSN.
recover() {
    case $(control_state) in "shut down"*) return 0 ;; esac
    as_postgres touch "$data/standby.signal"
    start_database '-c listen_addresses= -c primary_conninfo='
    as_postgres "$programs/pg_ctl" -D "$data" -w -t "$recovery_s" stop >/dev/null
}

# pg_rewind cannot use the connections that are kept for replication.
has_free_connection() {
    as_postgres "$programs/psql" -X "$(primary)" -c '' 2>/dev/null
}

wait_for_free_connection() {
    limit=$(($(date +%s) + promotion_s)) told=''
    until has_free_connection; do
        [ "$(date +%s)" -le "$limit" ] || fail "The data is not rewound, because the active database has no free" \
            "connection. End some of its sessions, and run: $(verb rejoin)" \
            --ja "稼働系に空き接続がないため、巻き戻していません。セッションをいくつか終了してから実行してください: $(verb rejoin)"
        [ -n "$told" ] || say "waiting for a free connection of the active database" --ja "稼働系の接続が空くのを待っています"
        told=yes
        sleep 1
    done
}

rewind() {
    # pg_rewind needs a database that was shut down. It would recover one by itself, but without fsync.
    case $(control_state) in
    "shut down"* | "in archive recovery") recover ;;
    *)
        as_postgres rm -f "$data/standby.signal"
        as_postgres "$programs/postgres" --single -D "$data" template1 </dev/null >/dev/null
        ;;
    esac
    # pg_rewind needs to know the new timeline, which a checkpoint writes.
    ask_primary checkpoint
    wait_for_free_connection
    # A failure of the trial leaves the data usable.
    output=$(as_postgres "$programs/pg_rewind" -D "$data" --source-server="$(primary)" --dry-run 2>&1) ||
        fail "$output" "If this persists, save $data and any tablespaces, and run: $(verb discard)" \
            --ja "$output" "解消しない場合は、$data とテーブル空間を退避してから実行してください: $(verb discard)"
    run_pg_rewind
}

run_pg_rewind() {
    create_durably "$rewinding"
    if ! output=$(as_postgres LC_ALL=C "$programs/pg_rewind" -D "$data" --source-server="$(primary)" 2>&1); then
        # If this is its first line, it has not touched the data.
        case $output in 'pg_rewind: error: connection to server '*) remove_durably "$rewinding" ;; esac
        fail "$output"
    fi
    echo "$output" >&2
    remove_durably "$rewinding"
}

# Replaces the links in $copy to the WAL and to tablespaces by copies of their contents.
save_linked() {
    if [ -L "$data/pg_wal" ]; then
        as_postgres rm "$copy/pg_wal" && as_postgres cp -a --reflink=auto "$data/pg_wal/." "$copy/pg_wal" || return 1
    fi
    for link in "$data"/pg_tblspc/*; do
        [ -L "$link" ] || continue
        space=tablespace-${link##*/}
        as_postgres mkdir "$copy/$space" && as_postgres cp -a --reflink=auto "$link/PG_$(major_version)"_* "$copy/$space" &&
            as_postgres ln -sfT "../$space" "$copy/pg_tblspc/${link##*/}" || return 1
    done
}

save_data() {
    copy=$data-before-rewind-$(date -u +%Y%m%dT%H%M%SZ)
    make_directory "$copy"
    if ! as_postgres cp -a --reflink=auto "$data/." "$copy" || ! save_linked; then
        as_postgres find "$copy" -mindepth 1 -delete
        rmdir "$copy"
        fail "The data is not rewound, because it cannot be saved in $copy. Save it and any tablespaces elsewhere," \
            "and run: $(verb discard)" \
            --ja "データを $copy に退避できないため、巻き戻していません。データとテーブル空間を別の場所に退避してから実行してください: $(verb discard)"
    fi
    as_postgres sync --file-system "$copy"
    say "it is not known which commits were acknowledged, so the data is saved in $copy" \
        --ja "どのコミットが完了済みか判断できないため、データを $copy に退避しました"
}

# Removes the records that the active database lacks, if they were never acknowledged. With them this
# database would not replicate.
follow_primary() {
    end=$(wal_end)
    review_record "$end"
    shared=$(shared_end "${end%-*}")
    both_had=$(position_in "$confirmed")
    if is_pair && [ ! -e "$replicated" ]; then was_alone=yes; else was_alone=no; fi
    verdict=$(decide may-rewind end="$end" shared="$shared" confirmed="$both_had" alone=$was_alone restored="$restored" \
        record="$record")
    case $verdict in
    needless)
        say "the active database has all records of this one" --ja "このデータベースの WAL レコードは、すべて稼働系にあります"
        # The recovery may follow the new timeline before the cluster runs here.
        taken=$(primary_record)
        store_record "$taken"
        ;;
    yes)
        save_wal_or_ask
        rewind
        ;;
    after-saving)
        save_data
        rewind
        ;;
    *)
        ! is_stray || fail "This database was promoted outside the cluster, and is not rewound. Save what you need" \
            "from $data and any tablespaces, and run: $(verb discard)" \
            --ja "このデータベースはクラスターの外で昇格されたため、巻き戻しません。$data とテーブル空間から必要なデータを退避し、次を実行してください: $(verb discard)"
        fail "This database may have acknowledged commits that the active one lacks. Save $data and any tablespaces," \
            "and run: $(verb discard)" \
            --ja "このデータベースには、稼働系にない完了済みのコミットがある可能性があります。$data とテーブル空間を退避してから実行してください: $(verb discard)"
        ;;
    esac
}

require_usable_data() {
    [ ! -e "$rewinding" ] || fail "The data is unusable, because a new copy or pg_rewind has not finished." \
        "Run: $(verb discard)" \
        --ja "再同期または pg_rewind が完了していないため、データは使用できません。次を実行してください: $(verb discard)"
}

# A copy that has not been started yet needs no repair.
is_new_copy() {
    [ -e "$data/backup_label" ]
}

# The agent rewinds by itself. This adds the cases that need a copy of the data or the operator's consent.
rejoin_of_three() {
    require_usable_data
    review_volumes
    ! is_new_copy || return 0
    # The agent may start the database at any time, unless the cluster runs and keeps it stopped.
    if [ "$in_cluster" = yes ] && has_primary; then follow_primary; fi
}

# A failure leaves the lock file, which keeps the database from starting.
rejoin_of_two() {
    # The data may have been restored since these files were written.
    as_postgres rm -f "$alone"
    record_end
    require_usable_data
    review_volumes
    # The other node may be about to take over from a database that was active with it as the standby.
    if [ -e "$lock" ] && [ -e "$replicated" ]; then look=wait_for_primary; else look=has_primary; fi
    if ! is_new_copy && "$look"; then
        create_durably "$lock"
        empty_files_of_agent
        follow_primary
        record_end
        create_durably "$replicated"
    fi
    remove_durably "$lock"
}

# PostgreSQL would not start if any process of its user had the id in one of these files.
remove_stale_locks() {
    is_running || as_postgres rm -f "$data/postmaster.pid"
    is_held "$(socket_lock)" || rm -f "$(socket_lock)"
}

rejoin() {
    is_pair && [ -e "$data/PG_VERSION" ] || return 0
    if is_running; then
        say "the database is running: it stays as it is" --ja "データベースは起動中のため、変更しません"
        return 0
    fi
    remove_stale_locks
    # The cluster must start here in any case, because the other node may be waiting for this one. Within
    # a condition the shell would ignore errors, so the repair is a process of its own.
    rejoin_of_two &
    wait $! || say "the database is not repaired, and does not start on this node" \
        --ja "データベースを修復できなかったため、このノードでは起動しません"
}
