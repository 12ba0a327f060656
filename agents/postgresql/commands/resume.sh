# SPDX-License-Identifier: GPL-2.0-or-later
# --- resume ---------------------------------------------------------------------------------------

refuse() {
    [ -z "${remote-}" ] || fail "This database may lack commits: $1. Start the other node. If it is lost for good, run" \
        "\"$(verb release) --force\" here, and then take-over in the region whose data is newer; see ocf-aws status in both."
    fail "This database may lack commits: $1. Start the other nodes, and run resume on the one with" \
        "the newest data. If that is lost for good, accept the loss with: $(verb resume) --force"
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
        "$tablespace_volumes instead."
}

resume_pgsqlms() {
    is_running || fail "The database is not running. Let the cluster start it: crm_resource --cleanup --resource db"
    report_position
    if [ "$1" = --force ]; then
        begin_changes
        publish "$attr_forced" "$name" "$end"
    fi
    judge || refuse "$reason"
    begin_changes
    set_score "$name" 1000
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
    silent) refuse "the other node does not say what it has" ;;
    alone) refuse "the other node was active alone" ;;
    stray) refuse "it was promoted outside the cluster" ;;
    newer) refuse "the other node has newer data" ;;
    *) refuse "its volume was restored" ;;
    esac
}

resume_pgsql() {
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
    case $1 in '' | --force) ;; *) fail "resume does not know \"$1\"; allowed is --force" ;; esac
    require_usable_data
    require_untorn
    ! has_promoted || fail "A database is active already. To make this one its standby, use rejoin."
    name=$(own_name)
    # Between regions only a grant may give up commits, because two histories in one epoch cannot be compared.
    [ -z "${remote-}" ] || set -- ''
    [ -z "$1" ] || need consent:loss echo "This promotes the database of $name, and gives up all commits that only other" \
        "nodes have. Make sure that each node that does not answer is off."
    "resume_$agent" "$1"
}
