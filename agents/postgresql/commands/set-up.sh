# SPDX-License-Identifier: GPL-2.0-or-later
# --- set-up ---------------------------------------------------------------------------------------

# pg_rewind and the comparison of two databases need these.
rights_of_replicator="grant execute on function pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean),
    pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean) to replicator;
grant connect on database postgres to replicator;
grant pg_checkpoint to replicator"

check_settings() {
    for node in $nodes; do
        # PostgreSQL cuts longer names.
        echo "$node" | LC_ALL=C grep -qEx '[A-Za-z0-9._-]{1,63}=[0-9A-Fa-f.:]+' ||
            fail "nodes= has \"$node\"; allowed is NAME=ADDRESS, with a name of up to 63 letters," \
                "digits, dots, hyphens and underscores"
    done
    for range in $network $active; do
        echo "$range" | LC_ALL=C grep -qEx '[0-9A-Fa-f.:]+(/[0-9]+)?' ||
            fail "network= or active= has \"$range\"; allowed are addresses such as 10.0.0.0/16 and 10.1.0.10"
    done
    for entry in ${sources-}; do
        echo "$entry" | LC_ALL=C grep -qEx '((25[0-5]|(2[0-4]|1?[0-9])?[0-9])(\.|$)){4}\b|[0-9A-Fa-f]*(:[0-9A-Fa-f]*){2,7}' ||
            fail "sources= has \"$entry\"; allowed are single addresses such as 10.0.2.11"
    done
    if [ -z "$password" ] || [ "$(printf %s "$password" | wc -l)" != 0 ]; then
        fail "password= is empty or has a line break; allowed is one line of any characters"
    fi
}

# The agent pgsql writes these files at each start. PostgreSQL does not run without them.
empty_files_of_agent() {
    as_postgres truncate --size=0 "$own/recovery.conf" "$own/rep_mode.conf"
}

own_name() {
    for node in $nodes; do
        if is_own "${node#*=}"; then
            echo "${node%%=*}"
            return 0
        fi
    done
    fail "nodes=\"$nodes\" has no address of this node"
}

write_replication_settings() {
    append "$own/node.conf" <<E
# A commit waits for one standby. All nodes have the same list, because the active one is never its
# own standby.
# コミットは、いずれか 1 台の待機系を待つ。
# 稼働系が自分の待機系になることはないため、全ノードで同じ一覧を使う。
synchronous_standby_names = 'ANY 1 ($names)'
$(include_agent_settings)
E
}

include_agent_settings() {
    cat <<E
# The cluster writes primary_conninfo there, once it has compared this database with the active one.
# クラスターは、このデータベースを稼働系と比較してから、このファイルに primary_conninfo を書く。
include_if_exists '$agent_settings'
E
}

write_own_settings() {
    check_settings
    name=$(own_name) names='' count=0
    for node in $nodes; do
        names="$names${names:+, }\"${node%%=*}\"" count=$((count + 1))
    done
    [ "$count" -ge 2 ] || fail "nodes=\"$nodes\" has one node, but the replication needs two or three"
    ! is_running || fail "A database is running in $data. Stop it first."
    make_directory "$data"
    make_directory "$own"
    socket=$(socket_setting)
    [ -z "$socket" ] || reserve_socket 5432
    replace_file "$own/node.conf" "$(printf '%s\n' "cluster_name = '$name'" "$socket")"
    if is_pair; then
        # The alert agent runs in the group haclient.
        make_directory "$state" haclient 770
        empty_files_of_agent
    else
        write_replication_settings
    fi
    replace_file "$own/pgpass" "$(pgpass_line)"
    restore_labels
}

pgpass_line() {
    printf '%s\n' "$password" | sed 's/[\\:]/\\&/g; s/^/*:*:*:replicator:/'
}

# Starts the database with options of postgres, and shows the reason of a failure. The logging collector
# would write that reason to another file.
start_database() {
    log=$own/start.log
    as_postgres truncate --size=0 "$log"
    as_postgres "$closed_program" "$programs" "$data" "$programs/pg_ctl" -D "$data" -l "$log" -w -t "$recovery_s" \
        -o "-c logging_collector=off $1" start >/dev/null ||
        fail "The database does not start: $(as_postgres cat "$log")"
}

# Prints a tenth of the volume in MB, and at least 1 GB. The kept WAL takes at most half of the free space,
# and at most 16 GB, because each rewind copies all of it.
wal_to_keep() {
    df -B 1M --output=size,avail "$data/pg_wal/" |
        awk 'END { mb = $1 / 10 < 1024 ? 1024 : $1 / 10 > 16384 ? 16384 : $1 / 10; printf "%.0f", mb < $2 / 2 ? mb : $2 / 2 }'
}

add_cluster_settings() {
    keep_mb=$(wal_to_keep)
    append "$data/postgresql.conf" <<E
# The virtual IP address arrives after the start.
# 仮想 IP アドレスは、データベースの起動後に付く。
listen_addresses = '*'
# node.conf, which is included below, moves the socket to $sockets on nodes that have a link in /tmp.
# /tmp にリンクがあるノードでは、下で読み込む node.conf がソケットを $sockets に移す。
unix_socket_directories = '/tmp'
# The log is outside the data directory, which pg_rewind copies.
# データディレクトリは pg_rewind が複製するため、ログはその外に置く。
logging_collector = on
log_directory = '/var/log/postgresql'
# The cluster restarts the database.
# 再起動はクラスターが行う。
restart_after_crash = off
# A standby may miss this much and still catch up.
# 待機系の遅れがこの量までなら、再同期せずに追い付ける。
wal_keep_size = ${keep_mb}MB
# The active database ends the connection of a silent standby after this time.
# 稼働系は、応答しない待機系との接続をこの時間で切る。
wal_sender_timeout = 10s
# A standby soon gives up a silent connection, and looks for the new active database.
# 待機系は、応答しない接続を早めに切り、新しい稼働系に接続し直す。
wal_receiver_timeout = 5s
wal_retrieve_retry_interval = 500ms
include_if_exists '$own/node.conf'
E
    # The agent would append these lines without a sync, and a power loss could then damage the file.
    ! is_pair || append "$data/postgresql.conf" <<E
include '$own/recovery.conf' # added by pgsql RA
include '$own/rep_mode.conf' # added by pgsql RA
E
}

create_database() {
    as_postgres "$programs/initdb" -D "$data" --data-checksums -E UTF8 --locale=C.UTF-8 \
        --auth-local=peer --auth-host=scram-sha-256
    add_cluster_settings
    set_up_access "$(access_for_clients)"
}

members_query="SELECT string_agg(member::regrole::text, ', ') FROM pg_auth_members WHERE roleid = to_regrole('replicator')"

require_no_members() {
    [ -z "$1" ] || fail "The cluster lets the role replicator read all data, and its members could do so, too:" \
        "$1. Rename that role in the original database."
}

# Imported data may have the role already.
create_replicator() {
    members=$(sql "$members_query")
    require_no_members "$members"
    # There is no standby yet that could confirm a commit. The functions are for pg_rewind.
    as_postgres "$programs/psql" -X -h /tmp -q -v ON_ERROR_STOP=1 <<E
set synchronous_commit = local;
select 'create role replicator' where to_regrole('replicator') is null \\gexec
alter role replicator nosuperuser replication login inherit valid until 'infinity';
$rights_of_replicator;
E
    set_password
}

# psql sends only a salted hash, which these settings keep out of logs and statistics. Without a terminal
# it reads the password from standard input.
set_password() {
    output=$(printf '%s\n' "$password" "$password" |
        as_postgres setsid --wait "$programs/psql" -X -h /tmp -q -v ON_ERROR_STOP=1 -c "
            set synchronous_commit = local; set password_encryption = 'scram-sha-256';
            set log_statement = none; set log_min_duration_statement = -1; set log_min_duration_sample = -1;
            set log_transaction_sample_rate = 0; set log_min_error_statement = panic;
            set track_activities = off; set pg_stat_statements.track = none" -c '\password replicator' 2>&1) ||
        fail "The role replicator has not got its password: $output"
}
