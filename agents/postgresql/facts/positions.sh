# SPDX-License-Identifier: GPL-2.0-or-later
# --- positions ------------------------------------------------------------------------------------
# A position is a timeline and an LSN, as in 00000002-0000000003000148.

position() {
    printf '%08X-%08X%08X\n' "$1" "0x${2%/*}" "0x${2#*/}"
}

# Returns whether an LSN of pg_controldata is not set. Its leading zeros depend on the version.
is_null_lsn() {
    [ "$(position 0 "$1")" = "$(position 0 0/0)" ]
}

# Prints a field of the control file.
control() {
    as_postgres LC_ALL=C "$programs/pg_controldata" -D "$data" | sed -n "s/^$1: *//p"
}

waldump() {
    as_postgres LC_ALL=C "$programs/pg_waldump" -p "$data/pg_wal" "$@" 2>/dev/null
}

wal_segments() {
    as_postgres LC_ALL=C ls "$data/pg_wal/" | LC_ALL=C grep -Ex '[0-9A-F]{24}'
}

# Prints the last one of the sorted segments of a timeline in which a record begins. Thousands of spare
# segments may follow it, so this is a binary search. A checkpoint may meanwhile remove used segments.
last_used() (
    eval "last=\${$#}"
    low=0 high=$# used=''
    while [ "$low" -lt "$high" ]; do
        middle=$(((low + high + 1) / 2))
        eval "segment=\${$middle}"
        if [ -n "$(waldump --limit=1 "$segment" "$last")" ] || [ ! -e "$data/pg_wal/$segment" ]; then
            low=$middle used=$segment
        else
            high=$((middle - 1))
        fi
    done
    echo "$used"
)

# Prints the end of the last record in the segments from a name on, or nothing if they have none.
wal_end_from() {
    names=$(wal_segments | LC_ALL=C awk -v first="$1" '$0 "" >= first ""')
    for timeline in $(echo "$names" | cut -c -8 | uniq | tac); do
        segments=$(echo "$names" | grep "^$timeline")
        # shellcheck disable=SC2086 # a list of names
        segment=$(last_used $segments)
        [ -n "$segment" ] || continue
        last=$(echo "$segments" | tail -n 1)
        # pg_waldump always ends with an error at the end of the WAL.
        lsn=$(waldump --stats "$segment" "$last" | sed -n 's/^WAL statistics between .* and \(.*\):$/\1/p')
        [ -n "$lsn" ] || fail "$programs/pg_waldump cannot read $data/pg_wal/$segment"
        _found=$(position "0x$timeline" "$lsn")
        # The first segment of a timeline repeats records of the former one. A standby may have only some of those.
        if [ -e "$data/pg_wal/$timeline.history" ]; then
            _began=$(own_history "$timeline") && _began=$(position 0 "${_began##* }") || exit
            [ $((0x${_found#*-})) -gt $((0x${_began#*-})) ] || continue
        fi
        echo "$_found"
        return 0
    done
}

# Prints the end of the last record on disk. A database that has been restarted does not report it, and
# a stopped one cannot. The WAL has no gap after the last checkpoint, but a rewind may not have copied that.
wal_end() {
    [ -x "$programs/pg_waldump" ] || fail "There is no $programs/pg_waldump. Install it; Red Hat has it in postgresql-contrib."
    _end=$(wal_end_from "$(control "Latest checkpoint's REDO WAL file")") || exit
    [ -n "$_end" ] || _end=$(wal_end_from '') || exit
    [ -n "$_end" ] || fail "$programs/pg_waldump finds no record in $data/pg_wal"
    echo "$_end"
}

# Prints the former timelines of a history file on standard input, each with the LSN at which it ended.
former_timelines() {
    awk '/^[0-9]/ { print $1, $2 }'
}

# Turns the output of former_timelines() into the ancestry that follows a position; see rules/wal_text.h.
origins() {
    tac | while read -r _timeline _lsn; do
        [ -z "$_timeline" ] || printf '/%08X-%08X%08X' "$_timeline" "0x${_lsn%/*}" "0x${_lsn#*/}"
    done
}

own_history() {
    [ "$1" != 00000001 ] || return 0
    _history=$(as_postgres cat "$data/pg_wal/$1.history") || exit
    echo "$_history" | former_timelines
}

# Tells the alert agent of two nodes how much this database has.
record_end() {
    end=$(wal_end) || exit
    overwrite "$recorded_end" "$end"
    as_postgres chmod 644 "$recorded_end"
}
