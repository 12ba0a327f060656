# SPDX-License-Identifier: GPL-2.0-or-later
# --- existing data --------------------------------------------------------------------------------

# This file in the data directory tells from where, and when, the database was imported.
import_record=ocf-aws-import

# Returns whether a directory has the programs of a major version.
has_version() {
    "$1/postgres" --version 2>/dev/null | grep -qE "^postgres \(PostgreSQL\) $2([^0-9]|\$)"
}

# Prints the directory of the programs for a major version, as Debian, PGDG, SLES and RHEL install them.
find_programs() {
    for directory in "/usr/lib/postgresql/$1/bin" "/usr/pgsql-$1/bin" "/usr/lib/postgresql$1/bin" \
        "$(dirname "$(command -v postgres || echo /usr/bin/postgres)")"; do
        if has_version "$directory" "$1"; then
            echo "$directory"
            return 0
        fi
    done
    fail "The programs of PostgreSQL $1 are not found. Install them, or add their directory to PATH."
}

require_data_directory() {
    [ -s "$1/PG_VERSION" ] || fail "$1 is not a data directory of PostgreSQL: it has no file PG_VERSION."
    as_postgres test -r "$(realpath "$1")/PG_VERSION" ||
        fail "The user postgres cannot read $1. Give it the data, and access to the directories above."
}

version_of() {
    as_postgres cat "$(realpath "$1")/PG_VERSION"
}

require_apart() {
    case $(realpath -m "$2")/ in
    "$(realpath "$1")"/*) fail "The copy of $1 cannot be made in $2, which is part of it. Choose another directory." ;;
    esac
}

require_intact_source() {
    control=$(as_postgres LC_ALL=C "$programs/pg_controldata" -D "$1" 2>&1) || fail "The database in $1 is not readable: $control"
    case $control in *WARNING*) fail "The database in $1 is not readable: its file global/pg_control is damaged." ;; esac
    for file in standby.signal recovery.signal recovery.conf backup_label; do
        [ ! -e "$1/$file" ] || fail "The database in $1 is a standby or a backup: it has $file. Use the active database."
    done
    is_held "$1/postmaster.pid" || echo "$control" | grep -qx 'Database cluster state: *shut down' ||
        fail "The database in $1 was not shut down cleanly. Start it, and stop it again."
}

# Makes the refusals that need no stopped database, and sets the paths of its configuration files.
examine_source() {
    require_intact_source "$1"
    links=$(as_postgres find "$1/pg_tblspc/" -mindepth 1 -maxdepth 1 -type l -printf ' %l')
    [ -z "$links" ] || fail "The database in $1 has tablespaces outside, in$links." \
        "Move their contents to pg_default, and drop them."
    configuration=$(find_configuration "$1")
    original=$1
    hba=$(original_setting hba_file)
    ident=$(original_setting ident_file)
    check_imported_rules "$hba"
    [ ! -e "$ident" ] || with_includes "$ident" >/dev/null
    as_postgres "$libexec/import" check all "$1"
}

# Prints the path of a data directory's postgresql.conf. Debian keeps it in /etc.
find_configuration() {
    for file in "/etc/postgresql/$(version_of "$1")"/*/postgresql.conf; do
        directory=$(as_postgres "$programs/postgres" -C data_directory -c config_file="$file" 2>/dev/null) || continue
        if [ "$(realpath -m "$directory")" = "$1" ]; then
            echo "$file"
            return 0
        fi
    done
    for file in "$1/postgresql.conf" \
        "$(as_postgres sed -n 's/.*"-*config[_-]file=\([^"]*\)".*/\1/p' "$1/postmaster.opts" 2>/dev/null)"; do
        if [ -f "$file" ]; then
            echo "$file"
            return 0
        fi
    done
    fail "The database in $1 has no postgresql.conf, neither there nor in /etc/postgresql. Copy that file into it."
}

# Prints a configuration file, with the files that it includes in the place of these lines.
with_includes() (
    text=$(as_postgres cat "$1") || exit
    printf '%s\n' "$text" | while IFS= read -r line; do
        case ${line%%#*} in
        *[Ii][Nn][Cc][Ll][Uu][Dd][Ee]*)
            found=$(printf '%s\n' "$line" |
                sed -nE "s/^\s*(include(_dir|_if_exists)?)\b\s*=?\s*('([^']*)'|\"([^\"]*)\"|([^ \t#]+)).*/\L\1\E \4\5\6/Ip")
            ;;
        *) found='' ;;
        esac
        printf '%s\n' "${found:+#}$line"
        [ -n "$found" ] || continue
        path=${found#* }
        case $path in /*) ;; *) path=${1%/*}/$path ;; esac
        case $found in
        include_dir\ *) files=$(as_postgres find -L "$path/" -maxdepth 1 -type f -name '[!.]*.conf') || exit ;;
        include\ *) files=$path ;;
        *) if as_postgres test -r "$path"; then files=$path; else files=''; fi ;;
        esac
        printf %s "$files" | LC_ALL=C sort | while IFS= read -r file; do
            with_includes "$file" || exit
            echo "# (end of $file)"
        done || exit
    done
)

copy_configuration() {
    text=$(with_includes "$1")
    replace_file "$2" "$text"
}

original_setting() {
    as_postgres "$programs/postgres" -C "$1" -D "$original" -c config_file="$configuration"
}

# The copy listens on all addresses, so rules take effect that no other machine could reach before. Sets
# $admitted to the networks that need a rule. Nothing is added to rules that the operator has made for clients.
check_imported_rules() {
    admitted=''
    rules=$(with_includes "$1")
    rules=$(printf '%s\n' "$rules" | sed 's/#.*//' | awk '/^[ \t]*host/ && $4 !~ /^(127\.|::1(\/128)?$|localhost$|samehost$)/')
    listens=$(original_setting listen_addresses)
    if [ -z "$(echo "$rules" | awk '$2 != "replication"')" ]; then
        admitted=$network
        echo "note: $1 has no rule for clients on other machines, so the copy admits password logins from: ${admitted:-none of them}"
    fi
    if [ -n "$rules" ] && ! echo "$listens" | grep -qE '\*|\b0\.0\.0\.0'; then
        ! echo "$rules" | grep -qwE 'trust|ident' ||
            fail "$1 admits other machines without a password, and only listen_addresses = '$listens' limits that." \
                "The cluster listens on all addresses. Remove these rules, or accept them by listen_addresses = '*'."
        echo "note: the original listens on '$listens', but the cluster on all addresses, with the rules of $1"
    fi
}

# Returns whether each local user could reach a socket of the original. A missing directory is one in /run.
has_public_socket() {
    original_setting unix_socket_directories | tr , '\n' | sed -n 's/^[ "]*\(\/[^"]*[^ "]\).*/\1/p' | {
        while read -r directory; do
            if runuser -u nobody -- test -x "$(existing_part "$directory")"; then return 0; fi
        done
        return 1
    }
}

# Copies the stopped database $1 into the empty directory $2. The copy has its configuration files inside,
# and no link or setting that leads to the original.
copy_with_configuration() {
    ! is_held "$1/postmaster.pid" || fail "The database in $1 is running. Stop it first."
    examine_source "$1"
    record=$(as_postgres "$libexec/import" copy all "$1" "$2")
    replace_file "$2/$import_record" "$record"
    copy_configuration "$configuration" "$2/postgresql.conf"
    copy_configuration "$hba" "$2/pg_hba.conf"
    for range in $admitted; do
        echo "host all all $range scram-sha-256" | append "$2/pg_hba.conf"
    done
    [ ! -e "$ident" ] || copy_configuration "$ident" "$2/pg_ident.conf"
    if ! has_public_socket; then
        comment_out unix_socket_permissions "$2/postgresql.auto.conf"
        echo 'unix_socket_permissions = 0700' | append "$2/postgresql.conf"
        echo "note: the socket of the original is not open to all users, so the copy has unix_socket_permissions = 0700"
    fi
    for file in postgresql.conf postgresql.auto.conf; do
        comment_out 'data_directory|hba_file|ident_file|external_pid_file|stats_temp_directory' "$2/$file"
    done
    rm -f "$2/postmaster.pid" "$2/postmaster.opts"
    as_postgres chmod -R go-rwx "$2"
}

copy_data() {
    network=$3
    case $network in *[!0-9A-Fa-f.:/\ ]*) fail "The networks of the clients are \"$network\"; allowed is a list such as 10.0.0.0/16." ;; esac
    require_data_directory "$1"
    source=$(realpath "$1") target=$(realpath -m "$2")
    [ -d "$(dirname "$target")" ] || fail "There is no directory $(dirname "$target"). Mount or create it."
    programs=$(find_programs "$(version_of "$source")")
    require_apart "$source" "$target"
    begin_directory "$target"
    trap 'rm -rf "$incomplete"' EXIT
    copy_with_configuration "$source" "$incomplete"
    # The caller appends these settings to postgresql.conf, which ALTER SYSTEM overrides.
    comment_out 'listen_addresses|port|unix_socket_directories' "$incomplete/postgresql.auto.conf"
    for file in postgresql.conf postgresql.auto.conf; do
        comment_out 'fsync|full_page_writes|synchronous_commit|synchronous_standby_names' "$incomplete/$file"
    done
    finish_directory "$target"
    echo "$target is a copy of $source, which is unchanged"
}

# Makes the refusals of an import while the original may still run.
check_import() {
    require_data_directory "$import"
    has_version "$programs" "$(version_of "$import")" ||
        fail "The data in $import is of PostgreSQL $(version_of "$import"), but $programs has another version." \
            "Use the programs of that version, or run pg_upgrade first."
    examine_source "$(realpath "$import")"
}

# Only a running database tells its roles. Its file postmaster.pid has the port and the directory of the socket.
check_original_roles() {
    is_held "$original/postmaster.pid" || return 0
    if members=$(as_postgres "$programs/psql" -XwAt -c "$members_query" -p "$(as_postgres sed -n 4p "$original/postmaster.pid")" \
        -h "$(as_postgres sed -n 5p "$original/postmaster.pid")" 2>/dev/null); then
        require_no_members "$members"
    else
        echo "note: postgres cannot log in to the original; if a role replicator has members, that is refused only after its stop"
    fi
}

check_import_for_replication() {
    check_import
    require_apart "$import" "$data"
    check_original_roles
    if [ -n "$remote" ] && [ "$(original_setting ssl)" = off ]; then
        rules=$(with_includes "$hba")
        require_tls_possible "$rules"
    fi
    # What an interrupted import has left is erased first.
    room=$({ df -k --output=avail "$(existing_part "$data")" && { [ ! -e "$data.$staging" ] || du -sk "$data.$staging"; }; } |
        awk '{ sum += $1 } END { printf "%.0f", sum }')
    as_postgres "$libexec/import" check all "$original" "$room"
}

own_import_record() {
    [ ! -e "$data/$import_record" ] || as_postgres cat "$data/$import_record"
}

# Until the hand-over, the operator may go back to the original.
require_current_import() {
    [ -n "$import" ] && [ -e "$before_hand_over" ] || return 0
    reason=$(own_import_record | as_postgres "$libexec/import" compare all "$(realpath -m "$import")" 2>&1) ||
        fail "$data has a database, but $reason. To import again, stop that database, and move $data away on all nodes."
}

# Fills $data with a copy of $import, and replaces the settings with which it could not replicate or would
# lose commits.
import_database() {
    copy_with_configuration "$(realpath "$import")" "$data"
    replaced='port|listen_addresses|unix_socket_directories|cluster_name|restart_after_crash|hot_standby'
    replaced="$replaced|fsync|full_page_writes|wal_log_hints|wal_keep_size|wal_(sender|receiver)_timeout"
    replaced="$replaced|wal_retrieve_retry_interval|synchronous_standby_names|primary_conninfo|primary_slot_name"
    replaced="$replaced|recovery_target\w*|recovery_min_apply_delay|logging_collector|log_directory"
    [ "$(setting wal_level)" != minimal ] || replaced="$replaced|wal_level"
    [ "$(setting max_wal_senders)" -ge 10 ] || replaced="$replaced|max_wal_senders"
    [ "$(setting max_replication_slots)" -ge 10 ] || replaced="$replaced|max_replication_slots"
    [ "$(setting synchronous_commit)" = remote_apply ] || replaced="$replaced|synchronous_commit"
    for file in postgresql.conf postgresql.auto.conf; do
        comment_out "$replaced" "$data/$file"
    done
    printf '%s\n' "# pg_rewind needs this, unless the data has checksums." "wal_log_hints = on" | append "$data/postgresql.conf"
    add_cluster_settings
    rules=$(other_rules)
    set_up_access "$rules"
}

# Prints what the operator must know about the imported database, which is running.
describe_import() {
    sql "SELECT 'note: the role replicator exists; it gets the password of this cluster, and only nodes may use it'
            FROM pg_roles WHERE rolname = 'replicator'
        UNION ALL SELECT format('note: the replication slot %s keeps WAL on this node only; drop it if it is unused',
            slot_name) FROM pg_replication_slots
        UNION ALL SELECT format('note: a role or database has %s, so a failover can lose its commits', item)
            FROM pg_db_role_setting, unnest(setconfig) item WHERE item ~* '^synchronous_commit=(?!on$|remote_apply$)'"
}
