# SPDX-License-Identifier: GPL-2.0-or-later
# --- helpers of postgresql and of its hooks -------------------------------------------------------

# decide QUESTION NAME=VALUE...: prints a verdict. Assign it to a variable, so that a failure is no verdict.
decide() {
    "$decide_program" "$@"
}

# Prints "yes" if a command succeeds, and otherwise "no". It is for tests that cannot fail in a third way.
whether() {
    if "$@"; then echo yes; else echo no; fi
}

# replace_file PATH TEXT [UMASK]: replace a file of the user postgres in one step. The text is in no command line.
replace_file() {
    # shellcheck disable=SC2016 # for the inner shell
    printf '%s\n' "$2" | as_postgres sh -ec 'umask "$1"; rm -f "$0.new"
        cat >"$0.new"; sync "$0.new"; mv -fT "$0.new" "$0"; sync "${0%/*}"' "$1" "${3-077}"
}

# Prints the position in a file, or nothing if the file is missing or a power loss has damaged it.
position_in() {
    [ -e "$1" ] || return 0
    _text=$(as_postgres cat "$1") || return $?
    printf '%s\n' "$_text" | LC_ALL=C sed -nE '1{/^[0-9A-F]{8}-[0-9A-F]{16}$/p}'
}

# Prints SQL for the position of a hexadecimal timeline and an LSN.
position_sql() {
    echo "upper(lpad($1, 8, '0') || '-' || lpad(to_hex(($2 - '0/0')::bigint), 16, '0'))"
}

# Prints what the cluster takes the database for. Pacemaker of SLES 15 has the older names.
cluster_role() {
    case ${OCF_RESKEY_CRM_meta_name-}:${OCF_RESKEY_CRM_meta_role-} in
    monitor:Promoted | monitor:Master) echo active ;;
    monitor:Unpromoted | monitor:Slave) echo standby ;;
    *) echo unknown ;;
    esac
}

# Fails a monitor or a probe that has found a primary which the cluster has not promoted. The agents would report a
# second active database, and lower the score of the real one. Call it after the query. Only a probe has no name.
refuse_stray_primary() {
    [ -n "${OCF_RESKEY_pgdata-}" ] && [ ! -e "$OCF_RESKEY_pgdata/standby.signal" ] || return 0
    [ "$(cluster_role)" = standby ] ||
        { [ -z "${OCF_RESKEY_CRM_meta_name-}" ] && grep -qs ^stray: "$OCF_RESKEY_pgdata/$promotion"; } || return 0
    echo "ocf-exit-reason:the database was promoted outside the cluster" >&2
    exit 2
}

# Our sessions must work with any settings of the applications. A standby refuses the level serializable.
session_options='-c search_path=pg_catalog,pg_temp -c statement_timeout=0 -c default_transaction_isolation=read\ committed'

# query COMMAND...: runs psql with a query that may be repeated. Clients can use up all connections, even
# those for superusers. If psql gets none, it therefore takes one of those that are kept for replication.
query() (
    export PGOPTIONS="$session_options"
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        code=0
        { complaint=$("$@" 2>&1 >&3) || code=$?; } 3>&1
        [ "$code" = 2 ] || break
        { second=$(export PGSERVICEFILE="$reserve_file" PGSERVICE=reserve && "$@" 2>&1 >&3) && exit 0; } 3>&1
        # A dump with --clean drops these two databases for a moment. The message may be in any language.
        printf '%s\n' "$second" | grep -qE '\.s\.PGSQL\..*\b(postgres|template1)\b' || break
        sleep 0.5
    done
    [ -z "$complaint" ] || printf '%s\n' "$complaint" >&2
    exit "$code"
)
