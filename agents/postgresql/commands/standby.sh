# SPDX-License-Identifier: GPL-2.0-or-later
# --- ocf-aws rejoin and ocf-aws discard -----------------------------------------------------------
# ocf-aws keeps the database stopped by a ban that expires if it dies. That suffices while the data is intact.
# While the data is being changed, the constraint of bar_start() holds it too, which does not expire.

# This file exists while the data directory is exchanged.
replacing=$own/replacing

# Excludes the repair that two nodes run before the cluster starts. The arguments are options of flock.
hold_data() {
    create_lock /run/ocf-aws-postgresql-data.lock
    exec 6>/run/ocf-aws-postgresql-data.lock
    flock "$@" 6
}

is_half_made() {
    [ -e "$rewinding" ] || { [ -e "$replacing" ] && [ ! -e "$data/PG_VERSION" ]; }
}

rejoin_before_cluster() {
    hold_data
    if [ -n "$remote" ]; then rejoin_region 6>&-; else rejoin 6>&-; fi
}

# --- keeping the database stopped

has_left_cluster() {
    located=$(crm_resource --resource db-clone --locate --quiet 2>/dev/null) || return 1
    ! echo "$located" | grep -qxF "$name"
}

last_start() {
    [ ! -e "$data/postmaster.opts" ] || stat --format=%y "$data/postmaster.opts"
}

stop_standby() {
    if [ "$in_cluster" = yes ]; then
        need turn
        need ban say "stopping the database of $name" --ja "$name のデータベースを停止しています"
        await "$(say "The database has not stopped" --ja "データベースが停止していません")" has_left_cluster
        settle
        # An interrupted repair may have left its recovery running.
        ! is_running || stop_database
    fi
    started=$(last_start)
}

is_startable() {
    [ -e "$data/PG_VERSION" ] && ! is_half_made && ! is_running
}

unbar() {
    [ "$in_cluster" = no ] || cibadmin --delete-all --force --xpath "//rsc_location[@id='$bar']"
}

bar_start() {
    begin_changes
    if [ "$in_cluster" = yes ]; then
        trap 'data=${data%".$staging"}; ! is_startable || unbar' EXIT
        trap 'exit 1' INT TERM PIPE
        cibadmin --modify --scope constraints --xml-text "<constraints><rsc_location id=\"$bar\" rsc=\"db-clone\"
            node=\"$name\" score=\"-INFINITY\" resource-discovery=\"never\"/></constraints>"
        settle
    elif ! is_pair && corosync-cfgtool -s >/dev/null 2>&1; then
        fail "The cluster was started meanwhile. Run this again." --ja "処理中にクラスターが起動されました。再実行してください。"
    fi
    # A standby that has run meanwhile has confirmed commits which the new copy lacks.
    [ ! -e "$data" ] || [ "$(last_start)" = "$started" ] || fail "The database was started meanwhile. Run this again." \
        --ja "処理中にデータベースが起動されました。再実行してください。"
}

begin_replacing() {
    bar_start
    create_durably "$replacing"
}

hand_back() {
    is_pair || convert_files
    rm -f "$replacing"
    is_equipped || equip
    trap - EXIT
    unbar
    if [ "$in_cluster" = yes ]; then
        crm_resource --resource db --node "$name" --refresh --force >/dev/null
        need start
    fi
    say "the database of $name is ready; start the cluster on this node" \
        --ja "$name のデータベースの準備ができました。このノードでクラスターを起動してください"
}

# --- the checks

# streams yes|no: returns whether the standby of this node, or that of another one, receives WAL.
streams() {
    for node in $nodes; do
        [ "$(whether is_own "${node#*=}")" = "$1" ] || continue
        [ "$(ask "${node#*=}" -c 'SELECT count(*) FROM pg_stat_wal_receiver' 2>/dev/null)" != 1 ] || return 0
    done
    return 1
}

# The agent of three nodes rewinds in the background. A stop would end that, and leave the data unusable.
is_being_rewound() {
    ! has_got ban && [ -e "$rewinding" ] && grep -qsx pg_rewind /proc/[0-9]*/comm
}

# Sets $source to the address of the active database, or to nothing and $silence to the reason.
examine_standby() {
    run_alone
    if ! hold_data --nonblock || is_being_rewound; then
        unchanged "The database of this node is being repaired. See: ocf-aws status" \
            --ja "このノードのデータベースは修復中です。ocf-aws status を確認してください"
    fi
    source=''
    if { is_running && [ ! -e "$data/standby.signal" ]; } || { [ "$in_cluster" = yes ] && [ "$(active_node)" = "$name" ]; }; then
        unchanged "$name has the active database. Run this on a standby." \
            --ja "$name のデータベースは稼働系です。待機系で実行してください。"
    fi
    if [ "$in_cluster" = yes ]; then
        manages_database || unchanged "The database or a node is in maintenance mode. End that first." \
            --ja "データベースまたはノードがメンテナンスモードです。先に解除してください。"
        [ -z "$(unclean_node)" ] || unchanged "The cluster is waiting for the fencing of $(unclean_node). See: ocf-aws status" \
            --ja "クラスターは $(unclean_node) のフェンシングを待っています。ocf-aws status を確認してください"
    elif is_running || corosync-cfgtool -s >/dev/null 2>&1; then
        unchanged "The database or Corosync runs on this node, but Pacemaker does not answer. Start the cluster here." \
            --ja "このノードではデータベースか Corosync が動いていますが、Pacemaker が応答しません。このノードでクラスターを起動してください。"
    fi
    if has_primary; then source=$primary_hosts; else silence=$(ask_primary '' 2>&1) || true; fi
    if ! is_pair && ! has_got ban && streams yes && ! streams no; then
        unchanged "$name is the only standby that replicates, so commits would wait. First bring the other one back." \
            --ja "レプリケーション中の待機系は $name だけのため、停止するとコミットが待たされます。先にもう一方の待機系を復旧してください。"
    fi
}

require_source() {
    [ -n "$source" ] || unchanged "No active database answers, so this may be the only data. See: ocf-aws status
$silence"
}

# Damaged data has no identifier.
require_same_database() {
    ours=$(system_identifier 2>/dev/null)
    theirs=$(ask_primary 'SELECT system_identifier FROM pg_control_system()')
    [ "${ours:-$theirs}" = "$theirs" ] || refuse_foreign
}

is_synchronous() {
    ! has_left_cluster || fail "The cluster has stopped the database of $name. See: ocf-aws status" \
        --ja "クラスターが $name のデータベースを停止しました。ocf-aws status を確認してください"
    [ "$(sql 'SELECT status FROM pg_stat_wal_receiver' 2>/dev/null)" = streaming ] || return 1
    ! is_pair || [ "$(value "$attr_status" "$name")" = HS:sync ]
}

# The active database removes old WAL, without which a standby would try for ever.
require_wal() {
    ! is_new_copy || return 0
    end=$(wal_end) size=$(control 'Bytes per WAL segment')
    segment=$(printf %08X%08X $((0x${end#*-} >> 32)) $(((0x${end#*-} & 0xFFFFFFFF) / size)))
    kept=$(ask_primary "SELECT min(substr(name, 9) COLLATE \"C\") <= '$segment'
        FROM pg_ls_dir('pg_wal', false, false) name WHERE name ~ '^[0-9A-F]{24}\$'")
    [ "$kept" = t ] || [ -n "$(setting restore_command)" ] ||
        fail "The active database no longer has the WAL that this one needs. Run: $(verb discard)" \
            --ja "このデータベースに必要な WAL は、稼働系に残っていません。次を実行してください: $(verb discard)"
}

await_standby() {
    settle
    failures=$(crm_failcount --query --quiet --resource db --node "$name")
    if [ "$failures" = 0 ] && has_left_cluster; then
        say "the database of $name is ready, and starts when standby mode or a ban ends; see: ocf-aws status" \
            --ja "$name のデータベースの準備ができました。スタンバイモードや配置禁止を解除すると起動します。ocf-aws status を確認してください"
    elif has_promoted; then
        say "waiting for $name to catch up" --ja "$name が追い付くのを待っています"
        await "$(say "The database does not replicate" --ja "データベースがレプリケーションしていません")" is_synchronous
        say "$name is a standby, and replicates from $(active_node)" \
            --ja "$name は待機系になり、$(active_node) からレプリケーションしています"
    else
        fail "No database is active. See: ocf-aws status" \
            --ja "稼働系のデータベースがありません。ocf-aws status を確認してください"
    fi
}

# --- the commands

name_erased() {
    say "This erases the database in $data on $name, with its tablespaces, and copies that on $source." \
        --ja "$name の $data にあるデータベースをテーブル空間ごと消去し、$source からコピーします。"
    say "Any commits and settings that only $name has are lost." --ja "$name にしかないコミットと設定は失われます。"
    is_renamable || say "The old data is erased before the copy begins, because $data is a link or a mount point." \
        --ja "$data はリンクかマウントポイントのため、コピーの前に古いデータを消去します。"
    [ ! -L "$data/pg_wal" ] || say "The copy keeps its WAL in $data/pg_wal, and no longer in $(realpath "$data/pg_wal")." \
        --ja "コピー後の WAL は $data/pg_wal に置かれ、$(realpath "$data/pg_wal") は使われなくなります。"
}

name_new_place() {
    point=$(df --output=target "$(existing_part "$data")" | tail -n 1)
    say "This makes a new copy in $data, on the file system $point." \
        --ja "$data (ファイルシステム $point) に新しいコピーを作成します。"
    say "If the former volume is ever mounted there again, it hides the commits that follow." \
        --ja "以前のボリュームを再びマウントすると、これ以降のコミットが見えなくなります。"
}

# A volume that is not mounted looks like a new one. Only the root volume shows that there was data.
require_own_volume() {
    for point in $(findmnt --fstab --list --noheadings --output TARGET); do
        case "$data/ $own/" in "$point"/* | *" $point"/*)
            mountpoint -q "$point" || unchanged "$point is in /etc/fstab, but is not mounted. Mount it." \
                --ja "$point は /etc/fstab にありますが、マウントされていません。マウントしてください。"
            ;;
        esac
    done
    is_empty "$data" && is_equipped && [ ! -e "$replacing" ] && [ ! -e "$passive" ] || return 0
    [ "$1" = discard ] ||
        unchanged "The database in $data is gone. Mount its volume. If that is lost for good, run: $(verb discard)" \
            --ja "$data にデータベースがありません。ボリュームをマウントしてください。復旧できない場合は、次を実行してください: $(verb discard)"
    need consent:new-place name_new_place
}

is_renamable() {
    [ ! -L "$data" ] && ! mountpoint -q "$data"
}

copy_in_place() {
    measure_origin "$source"
    each_tablespace check_tablespace
    require_room_in_place
    begin_replacing
    ! is_pair || create_durably "$lock"
    create_durably "$rewinding"
    erase_tablespaces "$data"
    find "$data/" -xdev -mindepth 1 -delete
    copy_database "$source"
    sync_set_up
}

# The copy begins after the stop, so that it has every commit that this standby has confirmed.
copy_standby() {
    require_source
    require_same_database
    require_no_inner_mount
    is_empty "$data" || need consent:erase name_erased
    stop_standby
    say "copying the database on $source" --ja "$source からデータベースをコピーしています"
    ! is_pair || empty_files_of_agent
    if is_renamable; then replace_data "$source"; else copy_in_place; fi
    hand_back
}

# The socket of an earlier version moves once the operator has restricted the access.
protect_socket() {
    if is_restricted && [ -z "$(socket_setting)" ]; then move_socket; else complete_socket_move; fi
}

repair_standby() {
    require_usable_data
    # The other nodes may be waiting for a database that an interrupted command has barred.
    [ "$in_cluster" = no ] || [ -n "$(find_in_cib "//rsc_location[@id='$bar']")" ] || require_source
    stop_standby
    bar_start
    remove_stale_locks
    protect_socket
    if is_pair; then rejoin_of_two; else rejoin_of_three; fi 6>&- 8>&-
    [ -z "$source" ] || require_wal
    hand_back
}

restart_passive() {
    hold_watch --wait 60 || unchanged "The database of this node is being repaired. See: ocf-aws status" \
        --ja "このノードのデータベースは修復中です。ocf-aws status を確認してください"
    require_usable_data
    ! is_empty "$data" || unchanged "There is no database in $data. Run: $(verb discard)" \
        --ja "$data にデータベースがありません。次を実行してください: $(verb discard)"
    begin_changes
    stop_passive
    protect_socket
    rejoin_region
}

# make_standby rejoin|discard
make_standby() {
    name=$(own_name)
    in_cluster=$(whether cluster_runs) bar=db-unfinished-on-$name
    require_own_volume "$1"
    if has_got start; then
        await_standby
    elif is_empty "$data" && [ ! -e "$own/pgpass" ]; then
        # This instance has replaced a lost one.
        begin_changes
        prepare
    elif [ -e "$passive" ] || { [ "$1" = rejoin ] && [ -n "$remote" ] && [ "$in_cluster" = no ] && ! is_running; }; then
        if [ "$1" = discard ]; then discard; else restart_passive; fi
        unbar
    else
        examine_standby
        if [ "$1" = discard ] || is_empty "$data"; then copy_standby; else repair_standby; fi
    fi
}
