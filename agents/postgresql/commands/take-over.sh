# SPDX-License-Identifier: GPL-2.0-or-later
# --- take-over ------------------------------------------------------------------------------------
# The grant of the ticket is the one step that counts. If the command ends before it, the next monitor starts
# the copy again. If it ends after it, that monitor does the rest.

unchanged() {
    ! has_got ban || fail "$@"
    fail "Nothing was changed. $(say "$@")" --ja "何も変更していません。$(say "$@")"
}

time_text() {
    if [ "$1" = 0 ]; then say "an unknown time" --ja "不明な時刻"; else date --date="@$1" '+%F %T %z'; fi
}

# Sets $overview to the XML of crm_mon, and returns whether the cluster acts on the database.
manages_database() {
    overview=$(crm_mon --output-as=xml) || unchanged "The cluster does not run on this node. Start it." \
        --ja "このノードではクラスターが動いていません。起動してください。"
    ! echo "$overview" | grep -qE '<resource id="db(-copy)?(:[0-9]+)?" .* managed="false"|<node .* maintenance="true"'
}

# Prints a node whose fencing the cluster is waiting for, after manages_database.
unclean_node() {
    echo "$overview" | sed -n 's/.*<node name="\([^"]*\)".* unclean="true".*/\1/p'
}

# Asks the scheduler whom it would promote after a takeover by this node.
simulate_takeover() (
    trial=$(mktemp -d /run/ocf-aws-postgresql.XXXXXX)
    trap 'rm -r "$trial"' EXIT
    cibadmin --query >"$trial/cib"
    CIB_file=$trial/cib
    export CIB_file
    cleaned="//transient_attributes//nvpair[@name='$attr_member']"
    for resource in $(way_names) db; do
        cleaned="$cleaned | //lrm_resource[@id='$resource'] | //nvpair[starts-with(@name, 'fail-count-$resource#')]"
    done
    cibadmin --delete-all --force --xpath "$cleaned"
    for pair in "$attr_member=true" "$attr_complete=resumed" "$attr_score=1000"; do
        crm_attribute --node "$name" --type status --name "${pair%=*}" --update "${pair#*=}"
    done
    crm_simulate --xml-file "$trial/cib" --ticket-grant "$ticket" --simulate --save-output "$trial/after" >/dev/null
    CIB_file=$trial/after
    active_node
)

# Sets $hindrance to the reason why a grant would not take effect now, if there is one.
find_hindrance() {
    hindrance=''
    if ! manages_database; then
        hindrance=$(say "The database or a node is in maintenance mode. End that first." \
            --ja "データベースまたはノードがメンテナンスモードです。先に解除してください。")
    elif [ -n "$(unclean_node)" ]; then
        hindrance=$(say "The cluster is waiting for the fencing of $(unclean_node). See: ocf-aws status" \
            --ja "クラスターは $(unclean_node) のフェンシングを待っています。ocf-aws status を確認してください")
    else
        heir=$(simulate_takeover)
        [ "$heir" = "$name" ] || hindrance=$(say "The cluster would not promote the database of $name. Check for standby" \
            "mode, a ban, a disabled resource and the health of the node: crm_mon -1ArL" \
            --ja "クラスターは $name のデータベースを昇格できません。スタンバイモード、配置禁止、無効なリソース、ノードのヘルスを確認してください: crm_mon -1ArL")
    fi
}

# A verdict names only one node of the other region.
warn_of_silence() {
    { [ "$of_remote" = silent ] && [ "$verdict" != sibling ]; } ||
        echo "$far" | awk '$2 == "silent" { print $1 " does not answer: it may still be active, and have further commits" }'
}

refuse_takeover() {
    forcing="$(verb take-over) --force"
    warn_of_silence >&2
    case $1 in
    remote:silent)
        unchanged "$address does not answer: the other region may still be active, and may have commits that this one" \
            "lacks. If it serves nobody, accept the loss with: $forcing" \
            --ja "$address が応答しません。相手のリージョンはまだ稼働中で、こちらにないコミットを持っている可能性があります。相手がサービスを提供しておらず、損失を受け入れる場合は、次を実行します: $forcing"
        ;;
    remote:active) unchanged "The other region is active. First run there: $(verb release)" \
        --ja "相手のリージョンが稼働中です。先に相手側で実行してください: $(verb release)" ;;
    remote:newer) unchanged "$address has commits that this node lacks. Run take-over there, or accept the loss with: $forcing" \
        --ja "$address には、このノードにないコミットがあります。そちらで take-over を実行してください。損失を受け入れる場合は、次を実行します: $forcing" ;;
    *:diverged)
        unchanged "This node and $address each have commits that the other lacks. The data that you do not choose is" \
            "kept. Run on the node whose data is to be served: $forcing" \
            --ja "このノードと $address は、互いに相手にないコミットを持っています。選ばなかった方のデータも残ります。使いたいデータのあるノードで実行してください: $forcing"
        ;;
    *:unreadable)
        unchanged "The database on $address accepts connections, but does not say whether it is active. Its log has the" \
            "reason. Correct that, or stop that node. If a dump has changed the role replicator, put the three other" \
            "nodes in standby mode, take over with --force, and run: $(verb repair)" \
            --ja "$address のデータベースは接続を受け付けますが、稼働系かどうかを確認できません。原因はそのログにあります。原因を取り除くか、そのノードを停止してください。ダンプでロール replicator が変わった場合は、他の 3 ノードをスタンバイモードにし、--force で引き継いでから実行してください: $(verb repair)"
        ;;
    sibling:newer) unchanged "The other node of this region has newer data. Run take-over there." \
        --ja "このリージョンのもう一方のノードに、より新しいデータがあります。そちらで take-over を実行してください。" ;;
    sibling:active) unchanged "The database on the other node of this region has not stopped. See: ocf-aws status" \
        --ja "このリージョンのもう一方のノードで、データベースが停止していません。ocf-aws status を確認してください" ;;
    *)
        unchanged "The other node of this region has no copy that answers, and may have been active since this one last" \
            "saw it. Start it, or if it was not, run: $forcing" \
            --ja "このリージョンのもう一方のノードは応答せず、最後の通信の後に稼働系だった可能性があります。そのノードを起動してください。稼働系でなかった場合は、次を実行します: $forcing"
        ;;
    esac
}

# Asks all other nodes, and ends the command unless this one may take over. $1 is "--force" or empty.
judge_takeover() {
    look_around
    end=$(wal_end)
    review_record "$end"
    # The others see $shown_end. With an earlier position, two nodes could each refer to the other.
    ahead=$(decide is-later position="$shown_end" than="$end")
    here=$(describe_own passive "$(if [ "$ahead" = yes ]; then echo "$shown_end"; else echo "$end"; fi)" "$last_beat")
    answer=$(decide may-take-over own="$here" sibling="$sibling" remote="$far" force="$(whether [ -n "$1" ])" \
        can-promote="$(whether [ -z "$hindrance" ])")
    read -r verdict of_sibling of_remote address <<END
$answer
END
    case $verdict in
    yes | loss) ;;
    remote) refuse_takeover "remote:$of_remote" ;;
    sibling) address=${sibling%% *} && refuse_takeover "sibling:$of_sibling" ;;
    *) unchanged "$hindrance" ;;
    esac
}

# name_loss STANDING ADDRESS
name_loss() {
    case $1 in
    covered) ;;
    given-up) say "$2 keeps the commits that an earlier takeover has given up" \
        --ja "以前の引き継ぎで放棄したコミットは、$2 に残っています" ;;
    silent) say "$2 does not answer; commits that only it has are given up, and stay there" \
        --ja "$2 が応答しません。そこにしかないコミットは放棄され、そのノードに残ります" ;;
    *) say "$2 has commits that this node lacks; they are given up, and stay there" \
        --ja "$2 には、このノードにないコミットがあります。それらは放棄され、そのノードに残ります" ;;
    esac
}

name_losses() {
    name_loss "$of_remote" "$address"
    warn_of_silence
    name_loss "$of_sibling" "${sibling%% *}"
    [ "$verdict" = yes ] || say "this node has all commits of the other region up to $(time_text "$complete_s")" \
        --ja "このノードには、相手リージョンの $(time_text "$complete_s") までのコミットがそろっています"
}

name_risk() {
    name_losses
    show_remote_instances
    say "Go on only if the other region serves nobody." \
        --ja "相手のリージョンがサービスを提供していない場合に限り、続行してください。"
}

grant() {
    known=$(superseding_epoch)
    epoch=$(decide next-epoch databases="$(printf '%s\n' "$here" "$sibling" "$far")" known="${known:-0}" now="$(date +%s)")
    base=$(decide base-of-grant own="$(describe_own passive "$end" '0 0')")
    printf '%s\n' "$own_lineage" "$base $name $epoch" >"$taking_over"
    # A node in standby mode has not noticed that its region was passive.
    for node in $nodes; do
        withdraw "$attr_member" "${node%%=*}"
    done
    forget_redirection
    crm_ticket --ticket "$ticket" --grant --force --set-attr epoch --attr-value "$epoch" \
        --set-attr lineage --attr-value "$(digest "$(cat "$taking_over")")" >/dev/null
}

# start_hidden SECONDS OPTIONS: start the database as a standby that has no source, and that nobody can reach.
start_hidden() {
    as_postgres "$programs/pg_ctl" -D "$data" -l "$own/passive.log" -w -t "$1" --silent start \
        -o "-c listen_addresses= -c unix_socket_directories=$own -c primary_conninfo= $2"
}

# The cluster starts a database as a standby, and waits for it to accept connections. It never does if the WAL ends
# within a transaction with many subtransactions, has a higher max_connections, or if there is the history of a
# foreign timeline. A promotion and a clean stop mend all three.
make_startable() {
    stop_passive && end=$(wal_end) || return 1
    timeline=$((0x${end%-*}))
    if [ -e "$data/pg_wal/$(printf %08X $((timeline + 1))).history" ] || ! start_hidden 10 '' 2>/dev/null; then
        stop_passive && record_promotion "$end" && start_hidden "$recovery_s" "-c hot_standby=off -c recovery_target_timeline=$timeline" &&
            as_postgres "$programs/pg_ctl" -D "$data" -W --silent promote || return 1
        # Unlike this loop, pg_ctl would go on waiting for a database that has ended.
        tries=$((2 * recovery_s))
        until [ "$(control_state)" = 'in production' ]; do
            is_running && [ $((tries -= 1)) -gt 0 ] || return 1
            sleep 0.5
        done
    fi
    stop_passive && as_postgres touch "$data/standby.signal"
}

# A grant that cannot serve now must not do so later, when the other region may have gone on.
cancel_takeover() {
    revoke
    withdraw "$attr_complete" "$name"
    conclude_takeover
    fail "The takeover is cancelled, and this region stays passive. $(say "$@")" \
        --ja "引き継ぎを中止しました。このリージョンは待機中のままです。$(say "$@")"
}

# After a grant, makes this data the only one with all commits. The other node follows it, and then joins.
# The node is no member, and does not answer, until the epoch is on disk.
conclude_takeover() {
    read_ticket
    granted_lineage=$(cat "$taking_over")
    if is_granted_to "$granted_lineage"; then
        rm -f "$confirmed"
        remove_durably "$replicated"
        resume_of_two --force >/dev/null
        remove_durably "$copied"
        write_lineage "$granted_lineage"
        make_startable >&2 7>&- ||
            cancel_takeover "The database does not start. See $own/passive.log and its own log, and try again." \
                --ja "データベースが起動しません。$own/passive.log とデータベースのログを確認し、再実行してください。"
    fi
    withdraw "$attr_taking_over" "$name"
    rm "$taking_over"
}

# Goes on with a takeover whose command was killed, perhaps long ago.
resume_takeover() {
    [ -e "$taking_over" ] || return 0
    read_ticket
    if is_granted_to "$(cat "$taking_over")"; then
        far=$(describe_all "$remote")
        case $far in
        *" primary "* | *" standby "*) cancel_takeover "The other region is active." --ja "相手のリージョンが稼働中です。" ;;
        *" unreadable"*) cancel_takeover "A database of the other region does not say whether it is active." \
            --ja "相手リージョンのデータベースが稼働系かどうかを確認できません。" ;;
        esac
    fi
    conclude_takeover
}

is_passive_and_usable() {
    [ -e "$passive" ] && shown_end=$(sql "$end_query" 2>/dev/null)
}

# Returns whether the WAL on disk is enough to recover the data, as it is not soon after a rewind or a new copy.
is_recoverable() {
    [ -e "$passive" ] && [ -n "$own_lineage" ] && [ ! -e "$rewinding" ] && ! is_new_copy &&
        is_null_lsn "$(control 'Backup start location')" && shown_end=$(wal_end) || return 1
    needed=$(position "$(control "Min recovery ending loc's timeline")" "$(control 'Minimum recovery ending location')")
    [ "$(decide is-later position="$needed" than="$shown_end")" = no ]
}

# Sets $shown_end, $last_beat and $complete_s. See make_startable() for a database that accepts no connection.
read_own_data() {
    require_untorn
    if is_passive_and_usable; then
        last_beat=$(heartbeat "granted, $last_written")
        complete_s=$(complete_until)
    else
        is_recoverable || unchanged "The data of this node cannot be used now. See: ocf-aws status" \
            --ja "このノードのデータは、現在使用できません。ocf-aws status を確認してください"
        last_beat='0 0' complete_s=0
    fi
}

# A refusal leaves the copy running, so that the node to which it refers can ask it at once.
abandon_takeover() {
    conclude_takeover
    [ -n "$ticket_state" ] || [ -z "$has_stopped" ] || start_passive ''
}

# take_grant FORCE [quietly]
take_grant() {
    : >"$taking_over"
    has_stopped=''
    trap abandon_takeover EXIT
    trap 'exit 1' HUP INT TERM
    publish "$attr_taking_over" "$name" true
    [ "$(values "$attr_taking_over" | wc -l)" = 1 ] || unchanged "The other node of this region is taking over." \
        --ja "このリージョンのもう一方のノードが引き継ぎ中です。"
    read_ticket
    [ -z "$ticket_state" ] || unchanged "This region is active already. See: ocf-aws status" \
        --ja "このリージョンはすでに稼働中です。ocf-aws status を確認してください"
    [ ! -e "$passive" ] || [ -z "$own_lineage" ] || [ -e "$rewinding" ] || is_running || hindered_or_start
    read_own_data
    judge_takeover "$1"
    [ "$verdict" = yes ] || need "consent:loss:$of_remote:$of_sibling" name_risk
    # A node that takes over does not answer. Of two that try at once, at least one therefore gives up.
    answering=$(echo "$far" | awk '$2 != "silent" { print $1 " silent" }') has_stopped=yes
    stop_passive
    judge_takeover "$1"
    [ -z "$answering" ] || ! echo "$far" | grep -qxF "$answering" ||
        unchanged "The other region has just stopped answering, and may be taking over. See there: ocf-aws status" \
            --ja "相手のリージョンが応答しなくなりました。引き継ぎ中の可能性があります。相手側で ocf-aws status を確認してください"
    [ "$verdict" = yes ] || need "consent:loss:$of_remote:$of_sibling" name_risk
    [ -n "${2-}" ] || name_losses
    begin_changes
    grant
    trap - EXIT
    conclude_takeover
}

# A command that was killed may have left the copy stopped.
hindered_or_start() {
    [ -z "$hindrance" ] || unchanged "$hindrance"
    start_passive ''
}

is_promoted_under_grant() {
    read_ticket
    [ -n "$ticket_state" ] || fail "This region was released, or the other one has taken over. See: ocf-aws status" \
        --ja "このリージョンで release が実行されたか、相手が引き継ぎました。ocf-aws status を確認してください"
    has_promoted
}

require_started_ways() {
    resources=$(way_names)
    for resource in $resources; do
        [ -n "$(crm_resource --resource "$resource" --locate --quiet 2>/dev/null)" ] ||
            fail "This region has the active database, but $resource has not started. See: ocf-aws status" \
                --ja "このリージョンのデータベースは稼働系ですが、$resource が起動していません。ocf-aws status を確認してください"
    done
}

take_over() {
    name=$(own_name)
    hold_watch --wait 60 || unchanged "The database of this node is being repaired. See: ocf-aws status" \
        --ja "このノードのデータベースは修復中です。ocf-aws status を確認してください"
    has_quorum || unchanged "The cluster of this region does not run, or has no quorum. See: ocf-aws status" \
        --ja "このリージョンのクラスターは、動いていないか、クォーラムがありません。ocf-aws status を確認してください"
    resume_takeover
    read_ticket
    if [ -z "$ticket_state" ]; then
        find_hindrance
        take_grant "$@"
    elif has_promoted; then
        unchanged "This region is active already. See: ocf-aws status" \
            --ja "このリージョンはすでに稼働中です。ocf-aws status を確認してください"
    elif ! may_be_member; then
        unchanged "This region has the ticket, but not for the data of this node. Run this command on the other node," \
            "after starting it if it is off. If that does not help, first run: $(verb release) --force" \
            --ja "このリージョンにチケットはありますが、このノードのデータに対するものではありません。このコマンドは、もう一方のノードで実行してください。そのノードが停止している場合は、先に起動します。解消しない場合は、先に実行してください: $(verb release) --force"
    fi
    exec 7>&-
    begin_changes
    say "this region has the ticket, and its cluster promotes a database even if this command ends; to cancel: $(verb release) --force" \
        --ja "チケットを取得しました。このコマンドが終了しても、クラスターがデータベースを昇格させます。中止する場合: $(verb release) --force"
    await "$(say "No database is promoted" --ja "昇格したデータベースがありません")" is_promoted_under_grant
    settle
    [ -n "${2-}" ] || require_started_ways
    say "this region is active, on $(active_node)" --ja "このリージョンが稼働側になりました。稼働系は $(active_node) です"
}

# require_first_region ELSEWHERE ADVICE
require_first_region() {
    verdict=$(decide may-found server="$(has_remote_server)" elsewhere="$1") || exit
    [ "$verdict" = yes ] || fail "The other region ($remote) has a database or the clients already, so this one" \
        "must copy it. $2"
}

has_new_lineage() {
    read_ticket
    [ -z "$replica$ticket_state" ] && [ "$(echo "$own_lineage" | wc -l)" = 1 ]
}

# Version 0.3.0 has not recorded each grant in the lineage, so this asks the running database.
was_never_granted() {
    [ "$(heartbeat granted)" = 0 ]
}

# Returns whether nothing shows that a region has been active with this database.
is_new_database() {
    has_new_lineage && [ -n "$own_lineage" ] && { ! is_passive_and_usable || was_never_granted; }
}

# Activates a new database, of which no other region can have a copy yet.
begin() {
    has_new_lineage || return 0
    await "The new database does not start" is_passive_and_usable
    if ! was_never_granted; then
        echo "this region stays passive, because its database may have served before; to make it the active one, run: $(verb take-over)"
        return 0
    fi
    located=$(locate_clients) elsewhere=unknown
    # The record of imported data may still lead to its former server.
    [ -z "$import" ] || located=$(echo "$located" | sed '\|/Z[0-9A-Z]* |d')
    case $located in *elsewhere*) elsewhere=yes ;; esac
    require_first_region "$elsewhere" "Remove the service here, and run ocf-aws setup with --replica. \
To give the clients to the new database all the same, run: $(verb take-over) --force"
    take_over --force quietly
}
