# SPDX-License-Identifier: GPL-2.0-or-later
# --- what the databases of two regions say of themselves ------------------------------------------
# decide/descriptions.h has the format of a description.

patience="connect_timeout=4 tcp_user_timeout=5000 keepalives_idle=2 keepalives_interval=1 $unverified"

# A passive node that has served was told the end of its WAL at its start. For a copy it is what it has
# replayed, or received while the replay is paused, and only the name of that segment has the timeline.
end_query="SELECT coalesce(nullif(current_setting('ocf_aws.end', true), ''), upper(coalesce(
        (SELECT max(left(file, 8)) FROM pg_ls_dir('pg_wal', false, false) file WHERE substr(file, 9) =
            upper(lpad(to_hex((lsn - 1) >> 32), 8, '0') || lpad(to_hex(((lsn - 1) & 4294967295) / bytes_per_wal_segment), 8, '0'))),
        lpad(to_hex(timeline_id), 8, '0')) || '-' || lpad(to_hex(lsn), 16, '0')))
    FROM pg_control_init(), pg_control_checkpoint(), int8(
        CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_lsn()
            WHEN pg_is_wal_replay_paused() THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
            ELSE pg_last_wal_replay_lsn() END - '0/0') lsn"

# A copy that somebody has promoted is a stray before its monitor has noticed.
record_query="CASE WHEN current_setting('ocf_aws.passive', true) = 'on' AND NOT pg_is_in_recovery() THEN 'stray:0::'
    ELSE coalesce(rtrim(encode(pg_read_binary_file('$promotion', 0, 8192, true), 'escape'), chr(10)), '-') END"

# ask ADDRESS OPTION...: runs psql on the database at an address, in any role.
ask() {
    _address=$1
    shift
    query as_postgres timeout 15 "$programs/psql" -Xw "host=$_address user=replicator dbname=postgres $patience" -qAt -F ' ' "$@"
}

# Returns 0 if a database accepts connections, if only to refuse the login, and 1 if it is starting or stopping.
ping_database() {
    as_postgres "$programs/pg_isready" --quiet --timeout=3 --host="$1" --username=replicator --dbname=postgres
}

describe() {
    ping_database "$1" || {
        echo "$1 silent"
        return 0
    }
    # The second query may fail. The first one has the only line that begins with a letter.
    _lines=$(ask "$1" -c "SELECT CASE WHEN current_setting('ocf_aws.passive', true) = 'on' THEN 'passive'
            WHEN pg_is_in_recovery() THEN 'standby' ELSE 'primary' END, ($end_query),
            rtrim(translate(encode(pg_read_binary_file('$lineage'), 'escape'), ' ' || chr(10), ':,'), ','), $record_query" \
        -c "$briefly; SELECT granted, $last_written FROM $heartbeat_row" 2>/dev/null) || _lines="$_lines 0 0"
    case $_lines in
    [a-z]*) echo "$1 $_lines" | paste -s -d ' ' ;;
    *) if ping_database "$1"; then echo "$1 unreadable"; else echo "$1 silent"; fi ;;
    esac
}

# Describes the databases at a list of addresses. Silent ones are awaited together.
describe_all() (
    answers=$(mktemp -d /run/ocf-aws-postgresql.XXXXXX) || exit
    trap 'rm -r "$answers"' EXIT
    for address in $1; do
        describe "$address" >"$answers/$address" &
    done
    wait
    for address in $1; do
        grep . "$answers/$address" || echo "$address unreadable"
    done
)

# describe_own ROLE END 'EPOCH WRITTEN', after read_ticket
describe_own() {
    echo "here $1 $2 $(echo "$own_lineage" | tr ' ' : | paste -s -d ,) $(own_record | grep . || echo -) $3"
}

# Describes this passive node with an end of its WAL. The database need not run.
describe_passive() {
    describe_own passive "$1" "$(heartbeat "granted, $last_written" || echo 0 0)"
}

lineage_in() {
    echo "$1" | cut -d ' ' -f 4 | tr ,: '\n '
}

record_in() {
    echo "$1" | cut -d ' ' -f 5 | sed '/^-$/d'
}

own_address() {
    for node in $nodes; do
        ! is_own "${node#*=}" || echo "${node#*=}"
    done
}

# Sets $sibling and $far to the descriptions of the other node and of the other region.
look_around() {
    _all=$(describe_all "$(other_addresses) $remote") || exit
    sibling=$(echo "$_all" | head -n 1) far=$(echo "$_all" | tail -n +2)
}

# Sets $source to the address of the active database, if any answers, and $described to its description.
# A region with a grant has its source at home.
find_source() {
    if [ -n "$ticket_state" ]; then sibling=$(describe "$(other_addresses)") far=''; else look_around; fi
    for source in $(printf '%s\n' "$sibling" "$far" | awk '$2 == "primary" { print $1 }') ''; do
        if [ -z "$source" ] || ! is_stray_at "$source" "$patience"; then break; fi
    done
    described=$(printf '%s\n' "$sibling" "$far" | awk -v source="$source" 'source != "" && $1 == source')
}

# Prints "yes" if a database listens in the other region, and otherwise "unknown".
has_remote_server() {
    for address in $remote; do
        if ping_database "$address" || [ $? = 1 ]; then
            echo yes
            return 0
        fi
    done
    echo unknown
}
