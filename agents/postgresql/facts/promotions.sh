# SPDX-License-Identifier: GPL-2.0-or-later
# --- the record of the last promotion; see rules/promotion.h -------------------------------------

own_record() {
    [ ! -e "$data/$promotion" ] || as_postgres head -n 1 "$data/$promotion"
}

# Sets $record, and stores it. Without the file the data only counts as a stray sooner, so a failure stops nothing.
store_record() {
    record=$1
    if [ -z "$record" ]; then
        as_postgres rm -f "$data/$promotion"
    elif [ "$record" != "$(own_record)" ]; then
        replace_file "$data/$promotion" "$record" || echo "the record of the promotion is not stored" >&2
    fi
}

is_stray() {
    case $record in stray:* | outdated:*) ;; *) return 1 ;; esac
}

# A promotion removes standby.signal before it changes the control file.
has_written() {
    ! is_new_copy || return 1
    [ -e "$data/standby.signal" ] || return 0
    case $(control_state) in "in production" | "shut down") ;; *) return 1 ;; esac
}

# A passive copy has no monitor of the resource db, but the options of its last start show what it was.
expected_role() {
    if [ -n "${_follows-}" ]; then echo follower
    elif as_postgres grep -qsF ocf_aws.passive=on "$data/postmaster.opts"; then echo standby; else cluster_role; fi
}

# decide_on_record QUESTION END FACT...
decide_on_record() {
    _question=$1 _at=$2
    shift 2
    _history=$(own_history "${_at%-*}") && _own=$(own_record) && _self=${name:-$(own_name)} || exit
    decide "$_question" self="$_self" end="$_at$(echo "$_history" | origins)" own="$_own" \
        written="$(whether has_written)" role="$(expected_role)" "$@"
}

# review_record END [OTHERS]: sets $record. This must precede each start, which hides that the data has been written.
review_record() {
    _reviewed=$(decide_on_record review-record "$1" others="${2-}") || exit
    store_record "$_reviewed"
}

primary_record() {
    ask_primary "SELECT encode(pg_read_binary_file('$promotion', 0, 8192, true), 'escape')"
}

# is_stray_at ADDRESS [OPTIONS]: returns whether a writable database is a stray. In maintenance mode its own node does
# not notice. A node with an earlier version promotes without a record, so the word of the cluster counts more.
is_stray_at() {
    _options=$primary_options primary_options="$primary_options ${2-} host=$1"
    _its=$(primary_record) || _its=''
    [ -z "$_its" ] || _at=$(primary_position) || _its=''
    primary_options=$_options
    [ -n "$_its" ] || return 1
    # The names of the other region's nodes are not known here.
    _node=$(echo "$nodes" | tr ' ' '\n' | awk -F = -v address="$1" '$2 == address { print $1 }')
    _its=$(decide review-record self="${_node:-$(echo "$_its" | cut -d : -f 3)}" end="$_at" own="$_its" written=yes \
        role=unknown others=) || return 1
    [ "${_its%%:*}" = stray ] && { [ -z "$_node" ] || [ "$(active_node 2>/dev/null)" != "$_node" ]; }
}

publish_record() {
    [ "$(value_in "$records" "$name")" != "$record" ] || return 0
    if [ -n "$record" ]; then publish "$attr_promotion" "$name" "$record"; else withdraw "$attr_promotion" "$name"; fi
}

# exchange_records END
exchange_records() {
    records=$(values "$attr_promotion") || exit
    review_record "$1" "$records"
    publish_record
}

# record_promotion END
record_promotion() {
    records=$(values "$attr_promotion") || exit
    _next=$(decide_on_record record-promotion "$1" others="$records" now="$(date +%s)") || exit
    store_record "$_next"
    publish_record
}

# Returns whether this standby replays what the active database of the cluster sends it.
replays_active() {
    _sent=$(sql "SELECT sender_host, flushed_lsn FROM pg_stat_wal_receiver WHERE status = 'streaming'") || return 1
    case " $nodes " in *" $(active_node)=${_sent% *} "*) ;; *) return 1 ;; esac
    sleep 1
    [ -n "$_sent" ] && [ "$(sql "SELECT pg_last_wal_replay_lsn() >= '${_sent#* }'")" = t ]
}

# Prints what can change the verdict on the record. It costs much less than the end of the WAL.
record_inputs() {
    echo "$(wal_segments | tail -n 1 | cut -c -8) $(whether has_written) $(cluster_role) $record $records"
}

# The part of each monitor.
watch_record() {
    record=$(own_record) && records=$(values "$attr_promotion") || exit
    inputs=$(record_inputs)
    if [ "$inputs" != "$(cat "$reviewed" 2>/dev/null)" ]; then
        exchange_records "$(wal_end)"
        echo "$inputs" >"$reviewed"
    fi
    # It has missed the record, as it does while the active node has an earlier version.
    if [ "${record%%:*}" = outdated ] && replays_active; then
        store_record ''
        _follows=yes
        exchange_records "$(wal_end)"
        _follows=''
    fi
}
