# SPDX-License-Identifier: GPL-2.0-or-later
# --- the data directory appears and disappears by a rename ----------------------------------------

require_renamable() {
    [ ! -L "$1" ] || fail "$1 is a symbolic link, which a rename would replace. Name the directory itself." \
        --ja "$1 はシンボリックリンクのため、名前の変更で置き換わってしまいます。ディレクトリそのものを指定してください。"
    ! mountpoint -q "$1" || fail "$1 is a mount point, which cannot be renamed. Use a directory below it." \
        --ja "$1 はマウントポイントのため、名前を変更できません。その下のディレクトリを使ってください。"
}

erase_tablespaces() {
    [ -d "$1/pg_tblspc" ] || return 0
    outside=$(tablespaces_of "$1")
    printf %s "$outside" | as_postgres xargs -r -d '\n' rm -rf
    as_postgres rm -rf "$1/pg_tblspc"
    as_postgres sync "$1"
}

# rm follows no link, and unlike postgres, root can remove all that an operator has left there.
erase_directory() {
    if is_held "$1/postmaster.pid"; then
        as_postgres "$programs/pg_ctl" -D "$1" -m immediate -w stop >/dev/null
    fi
    erase_tablespaces "$1"
    rm -rf --one-file-system "$1"
}

# New data is built in the directory $incomplete, and gets the name $1 when it is complete.
begin_directory() {
    require_renamable "$1"
    is_empty "$1" || fail "$1 is not empty. Move its contents away, or choose another directory." \
        --ja "$1 は空ではありません。内容を退避するか、別のディレクトリを指定してください。"
    incomplete=$1.$staging
    erase_directory "$incomplete"
    make_directory "$incomplete"
}

finish_directory() {
    as_postgres sync --file-system "$incomplete"
    mv -T "$incomplete" "$1"
    sync "$(dirname "$1")"
}

# Runs a function with $incomplete as $data, and renames that directory if the function succeeds.
complete_data() {
    complete=$data
    data=$incomplete
    "$@"
    record_prepared
    data=$complete
    finish_directory "$data"
    restore_labels
    sync_set_up
}

build_data() {
    begin_directory "$data"
    complete_data "$@"
}

# Reads lines "KIB OID DIRECTORY", and prints each file system that lacks the room for their sum.
lacking_room() {
    sizes=$(while read -r kib _ space; do
        [ "$space" != . ] || space=$data
        free=$(df -k --output=avail,target "$(existing_part "$space")") || exit
        echo "$kib $(echo "$free" | tail -n 1)"
    done) || exit
    echo "$sizes" | awk -v lack="$(say " %s lacks %d MiB." --ja " %s で %d MiB 不足しています。")" '{ need[$3] += $1; free[$3] = $2 }
        END { for (at in need) if (need[at] > free[at]) printf lack, at, (need[at] - free[at]) / 1024 + 1 }'
}

# Prints what erasing the data would free, as negative sizes for lacking_room().
occupied() {
    [ -d "$data" ] || return 0
    { echo "$data/" && tablespaces_of "$data"; } | as_postgres xargs -d '\n' du -skx | sed 's/^\([0-9]*\)\t/-\1 0 /'
}

require_no_inner_mount() {
    mounted=$(findmnt --list --noheadings --output TARGET | awk -v data="$(realpath -m "$data")/" 'index($0, data) == 1')
    [ -z "$mounted" ] || fail "The data is unchanged, because $mounted is a mount point inside it. Unmount that." \
        --ja "内部にマウントポイント $mounted があるため、データは変更していません。アンマウントしてください。"
}

require_room_in_place() {
    lack=$({ echo "$needed" && occupied; } | lacking_room)
    [ -z "$lack" ] || fail "The data is unchanged, because the copy would not fit in its place. Enlarge the volume:$lack" \
        --ja "コピーが収まらないため、データは変更していません。ボリュームを拡張してください:$lack"
}

retire_data() {
    if [ -e "$passive" ]; then stop_passive; else begin_replacing; fi
    [ ! -e "$data" ] || mv -T "$data" "$discarded"
    sync "$(dirname "$data")"
    erase_tablespaces "$discarded"
}

# replace_data ADDRESS: give up the data of a passive node or a stopped standby for a copy of the database at an address.
# The old database keeps its state, and goes on running, for as long as there is room for both. After an
# interruption, $data is the old data, the new data, or absent. Do not call this within a condition.
replace_data() {
    incomplete=$data.$staging discarded=$data.ocf-aws-discarded
    require_renamable "$data"
    [ -e "$passive" ] || ! is_running || fail "The data is unchanged, because its database is running." \
        --ja "データベースが起動中のため、データは変更していません。"
    require_no_inner_mount
    measure_origin "$1"
    begin_changes
    erase_directory "$discarded"
    erase_directory "$incomplete"
    each_tablespace check_tablespace
    each_tablespace erase_staged
    lack=$(echo "$needed" | lacking_room)
    if [ -n "$lack" ]; then
        require_room_in_place
        say "there is no room for both, so the old data is erased before the copy is made" \
            --ja "両方を置く空きがないため、古いデータを消去してからコピーします"
        retire_data
        erase_directory "$discarded"
    fi
    make_directory "$incomplete"
    fetch_database "$1" "$incomplete"
    retire_data
    [ ! -e "$passive" ] || mark_copied
    complete_data adopt_fetched
    erase_directory "$discarded"
}
