# SPDX-License-Identifier: GPL-2.0-or-later
# --- release --------------------------------------------------------------------------------------

# Returns whether a node of this region has one of some states of watch().
any_state() {
    states=$(values "$attr_copy") || exit
    echo "$states" | grep -qE "^[^ ]+ ($1) "
}

is_released() {
    ! any_state 'sending|unprotected|member' && ! has_promoted
}

judge_release() {
    databases=$(describe_all "$(other_addresses) $remote")
    replicates=no
    # A copy with a lower max_connections receives WAL, but does not replay it.
    for address in $(echo "$databases" | awk '$2 == "passive" { print $1 }'); do
        if any_state sending && [ "$(ask "$address" -c 'SELECT pg_is_wal_replay_paused()')" = f ]; then replicates=yes; fi
    done
    is_running || databases="$name silent"
    verdict=$(decide may-release force="$(whether [ -n "$1" ])" managed="$managed" replicates="$replicates" databases="$databases")
    anyway=$(say "To stop the database all the same, run: $(verb release) --force" \
        --ja "それでも停止する場合は、次を実行します: $(verb release) --force")
    case $verdict in
    yes\ *) ;;
    copy\ *) unchanged "The other region does not replicate, or has paused its replay; see ocf-aws status there. $anyway" \
        --ja "相手のリージョンは、レプリケーションしていないか、WAL の適用を一時停止しています。相手側で ocf-aws status を確認してください。$anyway" ;;
    silent\ *) unchanged "The database on ${verdict#* } does not answer or was promoted by hand, so take-over would refuse in both regions. $anyway" \
        --ja "${verdict#* } のデータベースが応答しないか、手動で昇格されているため、どちらのリージョンでも take-over は拒否されます。$anyway" ;;
    *) unchanged "The database or a node is in maintenance mode, so the database would only stop when that ends. End it first." \
        --ja "データベースまたはノードがメンテナンスモードのため、解除するまでデータベースは停止しません。先に解除してください。" ;;
    esac
}

release() {
    name=$(own_name) managed=no
    ! manages_database || managed=yes
    read_ticket
    [ -z "$ticket_state" ] || judge_release "$1"
    begin_changes
    [ -z "$ticket_element" ] || revoke
    # Until then the cluster stops nothing, and the other region would take this database for active.
    if [ -n "$(unclean_node)" ] && [ ! -e "$passive" ]; then
        ! is_running || stop_database
        say "the database of $name is stopped, but $(unclean_node) is not fenced; when you know that it is off, run" \
            "in the other region: $(verb take-over) --force" \
            --ja "$name のデータベースは停止しましたが、$(unclean_node) はフェンシングされていません。停止を確かめてから、相手のリージョンで実行してください: $(verb take-over) --force"
        return 0
    fi
    await "$(say "The database has not stopped" --ja "データベースが停止していません")" is_released
    say "this region is not active; run on a node of the region that is to take over: $(verb take-over)" \
        --ja "このリージョンは待機中です。引き継ぐリージョンのノードで実行してください: $(verb take-over)"
}
