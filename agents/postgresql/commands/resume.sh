# SPDX-License-Identifier: GPL-2.0-or-later
# --- resume ---------------------------------------------------------------------------------------

refuse() {
    set -- "$(say "$@")"
    [ -z "${remote-}" ] || fail "This database may lack commits: $1. Start the other node. If it is lost for good, run" \
        "\"$(verb release) --force\" here, and then take-over in the region whose data is newer; see ocf-aws status in both." \
        --ja "このデータベースはコミットが欠けている可能性があります: ${1}。もう一方のノードを起動してください。復旧できない場合は、ここで \"$(verb release) --force\" を実行し、データが新しい方のリージョンで take-over を実行します。両方で ocf-aws status を確認してください。"
    fail "This database may lack commits: $1. Start the other nodes, and run resume on the one with" \
        "the newest data. If that is lost for good, accept the loss with: $(verb resume) --force" \
        --ja "このデータベースはコミットが欠けている可能性があります: ${1}。他のノードを起動し、最新のデータを持つノードで resume を実行してください。復旧できず、損失を受け入れる場合は、次を実行します: $(verb resume) --force"
}

# Returns whether a tablespace was restored alone. The WAL and the lineage do not show that.
is_torn() {
    [ -n "$(volumes_of_tablespaces)" ] || return 1
    review_volumes || exit
    [ "$torn" = yes ]
}

# Such data is not only old but inconsistent, and its WAL would damage the other nodes. No force accepts it.
require_untorn() {
    ! is_torn || fail "Nothing was changed. The volume of a tablespace was restored alone, so the data is inconsistent." \
        "Attach the original volume, or use another node. If this database has not run since the snapshot, remove" \
        "$tablespace_volumes instead." \
        --ja "何も変更していません。テーブル空間のボリュームだけがリストアされたため、データに整合性がありません。元のボリュームをアタッチするか、別のノードを使ってください。スナップショットの後にこのデータベースを起動していなければ、代わりに $tablespace_volumes を削除します。"
}

call_agent() {
    OCF_RESOURCE_INSTANCE=db OCF_RESKEY_pgdata=$data OCF_RESKEY_bindir=$programs OCF_RESKEY_nodes=$nodes \
        OCF_RESKEY_socketdir=$(parameter socketdir || echo "$sockets") OCF_RESKEY_CRM_meta_on_node=$name \
        "$native_agent" "$1"
}

resume_of_three() {
    [ -z "$1" ] || begin_changes
    # The cluster restarts a database whose promotion was refused, just when the operator sees the reason.
    for _ in $(seq 20); do
        code=0
        reason=$(call_agent "${1:+force-}resume") || code=$?
        [ "$code" = 7 ] || break
        sleep 1
    done
    case $code:$reason in
    0:*) begin_changes ;;
    1:?*) refuse "$reason" ;;
    7:*)
        fail "The database is not running. Let the cluster start it: crm_resource --cleanup --resource db" \
            --ja "データベースが起動していません。クラスターに起動させてください: crm_resource --cleanup --resource db"
        ;;
    *) fail "$native_agent has failed with the code $code." --ja "$native_agent が終了コード $code で失敗しました。" ;;
    esac
}

require_all_commits() {
    review_volumes || exit
    read_other_claim "$name" || exit
    ours=$(own_claim) || exit
    complete=$(value "$attr_complete" "$name") || exit
    verdict=$(decide may-resume ours="$ours" ours-record="$record" ours-restored="$restored" theirs="$theirs" \
        theirs-record="$theirs_record" theirs-restored="$theirs_restored" complete="$(whether [ -n "$complete" ])") || exit
    case $verdict in
    yes) ;;
    silent) refuse "the other node does not say what it has" --ja "相手ノードのデータの状態が不明です" ;;
    alone) refuse "the other node was active alone" --ja "相手ノードが単独で稼働していました" ;;
    stray) refuse "it was promoted outside the cluster" --ja "クラスターの外で昇格されています" ;;
    newer) refuse "the other node has newer data" --ja "相手ノードのデータの方が新しい状態です" ;;
    *) refuse "its volume was restored" --ja "ボリュームがリストアされています" ;;
    esac
}

resume_of_two() {
    record_end
    exchange_records "$end"
    [ "$1" = --force ] || require_all_commits
    begin_changes
    ! is_stray || record_promotion "$end"
    accept_volumes || exit
    for node in $nodes; do
        if is_own "${node#*=}"; then status=LATEST; else status=DISCONNECT; fi
        crm_attribute --node "${node%%=*}" --name "$attr_data_status" --update "$status"
        # The agent would prefer the other database for the LSN that it has reported.
        [ "$status" = LATEST ] || withdraw "$attr_agent_lsn" "${node%%=*}"
    done
    attrd_updater --name "$attr_complete" --update resumed
    remove_durably "$lock"
    crm_resource --resource db --cleanup
}

# Lets the cluster promote the database of this node.
resume() {
    case $1 in '' | --force) ;; *) fail "resume does not know \"$1\"; allowed is --force" \
        --ja "resume に \"$1\" は指定できません。指定できるのは --force です" ;; esac
    require_usable_data
    require_untorn
    ! has_promoted || fail "A database is active already. To make this one its standby, use rejoin." \
        --ja "すでに稼働系のデータベースがあります。このノードを待機系にするには、rejoin を使います。"
    name=$(own_name)
    # Between regions only a grant may give up commits, because two histories in one epoch cannot be compared.
    [ -z "${remote-}" ] || set -- ''
    [ -z "$1" ] || need consent:loss say "This promotes the database of $name, and gives up all commits that only other" \
        "nodes have. Make sure that each node that does not answer is off." \
        --ja "$name のデータベースを昇格させ、他のノードにしかないコミットをすべて放棄します。応答しないノードがすべて停止していることを確かめてください。"
    if is_pair; then resume_of_two "$1"; else resume_of_three "$1"; fi
}
