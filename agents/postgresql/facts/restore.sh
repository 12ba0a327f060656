# SPDX-License-Identifier: GPL-2.0-or-later
# --- restored volumes -----------------------------------------------------------------------------
# A restored node may have lost commits that it had confirmed, and its files describe the past. It counts as
# restored until it has caught up with the active database, is copied from it, or is accepted for promotion.

own_volumes() {
    volume_ids "$own" "$data" "$data/pg_wal"
}

volumes_of_tablespaces() {
    for _link in "$data"/pg_tblspc/*; do
        [ -e "$_link" ] || continue
        # An id that cannot be read now must not erase the recorded one.
        _ids=$(volume_ids "$_link") || _ids=''
        echo "${_link##*/} ${_ids:-$(echo "${_former-}" | sed -n "s/^${_link##*/} //p")}"
    done
}

# Sets $restored to yes, no or unknown, and $torn to whether only a tablespace was restored.
compare_volumes() {
    _recorded=''
    [ ! -e "$volumes" ] || _recorded=$(as_postgres cat "$volumes") || return $?
    _present=$(own_volumes) || _present=''
    restored=$(decide is-restored recorded="$_recorded" present="$_present") || return $?
    _former='' torn=no
    [ ! -e "$tablespace_volumes" ] || _former=$(as_postgres cat "$tablespace_volumes") || return $?
    _spaces=$(volumes_of_tablespaces)
    [ "$restored" != yes ] && [ "$_spaces" != "$_former" ] || return 0
    for _oid in $(echo "$_spaces" | cut -d ' ' -f 1); do
        _verdict=$(decide is-restored recorded="$(echo "$_former" | sed -n "s/^$_oid //p")" \
            present="$(echo "$_spaces" | sed -n "s/^$_oid //p")") || return $?
        [ "$_verdict" != yes ] || restored=yes torn=yes
    done
}

# Sets $restored, and records the volumes of a node that has no record yet or has got another volume.
review_volumes() {
    compare_volumes || return $?
    if [ "$restored" != yes ] && [ -n "$_present" ] && [ "$_present" != "$_recorded" ]; then
        replace_file "$volumes" "$_present" || echo "the ids of the volumes are not recorded" >&2
    fi
    if [ "$restored" != yes ] && [ -n "$_spaces" ] && [ "$_spaces" != "$_former" ]; then
        replace_file "$tablespace_volumes" "$_spaces" || echo "the ids of the tablespaces are not recorded" >&2
    fi
    # The alert agent can read neither the record nor the data directory.
    [ -d "$state" ] && [ "$(as_postgres cat "$restored_file" 2>/dev/null)" != "$restored" ] || return 0
    replace_file "$restored_file" "$restored" 022
}

accept_volumes() {
    _present=$(own_volumes) && rm -f "$tablespace_volumes" && replace_file "$volumes" "$_present" && review_volumes
}

# Accepts the volumes of a restored standby that has received all that the active database had a moment ago.
accept_if_caught_up() {
    # The replay begins at the checkpoint of the data directory, and never repairs an older tablespace.
    [ "$torn" = no ] || return 0
    _receiver="FROM pg_stat_wal_receiver WHERE status = 'streaming'"
    _sender=$(sql "SELECT sender_host $_receiver") || return $?
    [ -n "$_sender" ] || return 0
    _theirs=$(query as_postgres timeout 5 "$programs/psql" -XAtw -c "SELECT
        $(position_sql 'left(pg_walfile_name(lsn), 8)' lsn) FROM pg_current_wal_flush_lsn() lsn" \
        "host=$_sender user=replicator dbname=postgres passfile=$own/pgpass sslrootcert=/nonexistent sslcert=/nonexistent") || return $?
    for _pause_s in 0 1; do
        sleep "$_pause_s"
        _ours=$(sql "SELECT $(position_sql 'to_hex(received_tli)' flushed_lsn) $_receiver") || return $?
        _lags=$(decide is-later position="$_theirs" than="$_ours") || return $?
        [ "$_lags" = yes ] || break
    done
    [ "$_lags" = yes ] || accept_volumes
}
