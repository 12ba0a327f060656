# SPDX-License-Identifier: GPL-2.0-or-later
# --- the WAL that a rewind removes ----------------------------------------------------------------

# segment_name POSITION SIZE
segment_name() {
    printf '%s%08X%08X\n' "${1%-*}" $((0x${1#*-} >> 32)) $(((0x${1#*-} & 0xFFFFFFFF) / $2))
}

# Copies the segments from $shared to $end. Fails if they would not leave room for the WAL that the rewind brings,
# and for four more segments.
save_wal() {
    size=$(control 'Bytes per WAL segment')
    first=$(segment_name "$shared" "$size") && last=$(segment_name "$end" "$size") || return 1
    segments=$(wal_segments | LC_ALL=C awk -v first="$first" -v last="$last" '$0 "" >= first "" && $0 "" <= last ""')
    unfinished=$data-wal.$staging saved=$data-wal-before-rewind-$(date -u +%Y%m%dT%H%M%SZ)
    rm -rf --one-file-system "$unfinished"
    coming=$(ask_primary "SELECT greatest(count(*) - $(wal_segments | wc -l), 0) + 4
        FROM pg_ls_dir('pg_wal', false, false) name WHERE name ~ '^[0-9A-F]{24}\$'") || exit
    free=$(df -B 1 --output=avail "$(dirname "$data")" | tail -n 1)
    if [ "$free" -ge $((($(echo "$segments" | wc -l) + coming) * size)) ] && make_directory "$unfinished" &&
        echo "$segments" | as_postgres env --chdir="$data/pg_wal" xargs cp --reflink=auto -t "$unfinished" &&
        as_postgres find "$unfinished" -exec sync {} + && mv -T "$unfinished" "$saved" && sync "$(dirname "$data")"; then
        say "the records that the active database lacks are saved in $saved" \
            --ja "稼働系のデータベースにないレコードを $saved に退避しました"
    else
        rm -rf --one-file-system "$unfinished"
        return 1
    fi
}

name_unsaved_wal() {
    say "There is no room beside $data for the WAL that the rewind removes. As far as this node knows, no client was" \
        "told that these records are committed. If you go on, they are erased without a copy." \
        --ja "$data の隣に、巻き戻しで除かれる WAL を退避する空きがありません。このノードの記録では、これらのレコードのコミット完了はクライアントに通知されていません。続行すると、これらは退避されずに消去されます。"
}

# Only an operator can do without the copy.
save_wal_or_ask() {
    ! save_wal || return 0
    is_verb || fail "The data is not rewound, because there is no room beside $data for the WAL that this would remove." \
        "Make room, or agree to erase it, and run: $(verb rejoin)"
    need consent:unsaved-wal name_unsaved_wal
}
