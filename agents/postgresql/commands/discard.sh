# SPDX-License-Identifier: GPL-2.0-or-later
# --- discard --------------------------------------------------------------------------------------

refuse_foreign() {
    unchanged "The active database on $source is not a copy of this one. To replace this one all the same, move" \
        "$data away, and run discard again." \
        --ja "$source の稼働系は、このノードとは別のデータベースです。それでも置き換える場合は、$data を退避してから discard を再実行してください。"
}

judge_discard() {
    find_source
    here='here silent' shared=''
    if [ -n "$own_lineage" ]; then
        # Data that is damaged may have no end.
        end=$(wal_end 2>/dev/null) || end=-
        here=$(describe_passive "$end") primary_options="host=$source $patience"
        [ -z "$source" ] || [ "$end" = - ] || shared=$(shared_end "${end%-*}") || shared=''
    fi
    verdict=$(decide may-discard own="$here" source="$described" shared="$shared")
    case $verdict in
    yes) ;;
    loss) is_empty "$data" || has_got consent:erase ||
        say "this node may have commits that the database on $source lacks; they are erased" \
            --ja "このノードには $source にないコミットが残っている可能性があり、それらは消去されます" ;;
    foreign) refuse_foreign ;;
    latest) unchanged "This node has taken over from the database on $source, and has later commits. See: ocf-aws status" \
        --ja "このノードは $source から引き継いでおり、より新しいコミットを持っています。ocf-aws status を確認してください" ;;
    *) unchanged "No active database answers, so this may be the only data." \
        --ja "稼働系のデータベースが応答しないため、これが唯一のデータかもしれません。" ;;
    esac
}

# A copy goes on running when its directory is moved away, and would keep the port.
stop_moved_copy() {
    ! is_running && is_held "$(socket_lock)" && [ "$(sql 'SHOW ocf_aws.passive' 2>/dev/null)" = on ] || return 0
    as_postgres "$programs/pg_ctl" kill INT "$pid"
    await "$(say "The moved database has not stopped" --ja "退避したデータベースが停止していません")" test ! -e "$(socket_lock)"
}

discard() {
    hold_watch --wait 60 || unchanged "The database of this node is being repaired. See: ocf-aws status" \
        --ja "このノードのデータベースは修復中です。ocf-aws status を確認してください"
    ticket_state='' own_lineage=''
    if cluster_runs; then read_ticket; elif [ -e "$data/$lineage" ]; then own_lineage=$(read_lineage); fi
    [ -e "$passive" ] || unchanged "The cluster runs the database of this node." \
        --ja "このノードのデータベースはクラスターが実行しています。"
    judge_discard
    is_empty "$data" || need consent:erase name_erased
    stop_moved_copy
    replace_data "$source"
    say "this node has a new copy of the database on $source" --ja "$source のデータベースをこのノードにコピーしました"
}
