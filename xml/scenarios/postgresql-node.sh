#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Prepares the database of postgresql.xml or postgresql-two-nodes.xml on a node, repairs it after the
# node was fenced, and decides whether it has all commits.
#
# Copy this file to /srv on each node, for root only, since it contains a password. Change first: the
# settings below, alike on all nodes. Then run it as root:
#
#   /srv/postgresql-node.sh first               on one node: create the database and start it
#   /srv/postgresql-node.sh standby 10.0.2.10   on all others: copy the database from this address
#   /srv/postgresql-node.sh stop                on the first node: stop it, for the cluster to start
#
# postgresql-rejoin.conf runs this each time the cluster starts on a node:
#
#   /srv/postgresql-node.sh rejoin
#
# If the cluster promotes no database, and crm_mon shows the attribute db-waiting:
#
#   /srv/postgresql-node.sh resume              promote this one, unless it may lack commits
#   /srv/postgresql-node.sh resume --force      promote it even then
#
# On three nodes, the agent runs `postgresql-node.sh guard` before each of its actions.
#
# postgresql.xml と postgresql-two-nodes.xml のデータベースを準備し、フェンシングの後に修復する。
# パスワードを含むため、root だけが読めるようにして各ノードの /srv に置き、root で実行する。
# 要変更: 下記の設定 (全ノードで同じにする)。
#
#   first             1 台目で、データベースを作成して起動する
#   standby ADDRESS   他のノードで、ADDRESS のデータベースを複製する
#   stop              1 台目で、クラスターが起動できるようにデータベースを停止する
#   rejoin            クラスターの起動前に修復する (postgresql-rejoin.conf が実行する)
#   resume [--force]  このデータベースを昇格させる (--force はコミットの欠落を許容する)
#   guard             3 ノード構成で、昇格してよいかを判定する (エージェントが各操作の前に実行する)
set -eu

# The resource agent: pgsqlms for postgresql.xml, pgsql for postgresql-two-nodes.xml.
# リソースエージェント。postgresql.xml では pgsqlms、postgresql-two-nodes.xml では pgsql。
agent=pgsqlms
# The names of the nodes in the cluster, and their own addresses.
# クラスターでのノード名と、各ノード自身のアドレス。
nodes="n1=10.0.2.10 n2=10.0.4.10 n3=10.0.6.10"
# Where nodes and clients are.
# ノードとクライアントのネットワーク。
network=10.0.0.0/16
# The address that follows the active database.
# 稼働系のデータベースに追従する仮想 IP アドレス。
active=10.1.0.10
# The password of the database role that replicates. Write a ' in it as '\''.
# レプリケーション用ロールのパスワード。' は '\'' と書く。
password='secret-of-replication'
# The directory of PostgreSQL's programs.
# PostgreSQL のプログラムのディレクトリ。
programs=/usr/lib/postgresql/15/bin

data=/srv/postgresql
# pg_rewind and pg_basebackup copy the whole data directory, so settings of a single node are here.
own=/srv/postgresql-node
# How long a node that starts waits for the others to promote one of their databases.
promotion_s=120
# How long the recovery of a database that has crashed may take.
recovery_s=3600
# This file exists while pg_rewind changes the data, which is unusable if pg_rewind is interrupted.
rewinding=$own/rewinding
# This file has a position that two databases had a few seconds ago. No rewind goes back behind it.
confirmed=$own/confirmed

# The agent pgsql creates this file when it promotes the database, and does not start while it exists.
lock=$own/PGSQL.lock
# postgresql-two-nodes-psql.sh describes the files in this directory.
state=/srv/postgresql-state
replicated=$state/replicated

# The bindir of the agent pgsqlms.
guarded=/srv/postgresql-bin
run=/run/postgresql-node
# The pg_ctl in $guarded promotes only while this file exists.
permit=$run/permit
# It does not start the database while this file exists.
diverged=$run/diverged

fail() {
    echo "$*" >&2
    exit 1
}

as_postgres() {
    runuser -u postgres -- env --chdir=/ PGPASSFILE="$own/pgpass" "$@"
}

is_own() {
    [ -n "$(ip -o address show to "$1")" ]
}

# A file is only certain to survive a power loss, or to stay removed, once its directory is on disk.
create_durably() {
    as_postgres touch "$1"
    sync "$1" "${1%/*}"
}

remove_durably() {
    rm -f "$1"
    sync "${1%/*}"
}

# Writes a line to a file of the user postgres. A line of the same length needs no free space.
overwrite() {
    echo "$2" | as_postgres dd of="$1" conv=notrunc,fsync status=none
}

sql() {
    as_postgres "$programs/psql" -X -h /tmp -At -F ' ' -c "$1"
}

# This includes the files that the operator has installed before.
sync_set_up() {
    sync --file-system "$data" "$own" /etc/systemd/system
}

# --- set-up ---------------------------------------------------------------------------------------

check_settings() {
    for node in $nodes; do
        # PostgreSQL cuts longer names.
        echo "$node" | LC_ALL=C grep -qEx '[A-Za-z0-9._-]{1,63}=[0-9A-Fa-f.:]+' ||
            fail "nodes= has \"$node\"; allowed is NAME=ADDRESS, with a name of up to 63 letters," \
                "digits, dots, hyphens and underscores"
    done
    if [ -z "$password" ] || [ "$(printf %s "$password" | wc -l)" != 0 ]; then
        fail "password= is empty or has a line break; allowed is one line of any characters"
    fi
}

check_agent() {
    functions=/usr/lib/ocf/lib/heartbeat/ocf-shellfuncs
    if [ "$agent" = pgsql ] && grep -qF 'crm_attribute -p $@' "$functions"; then
        echo "ocf:heartbeat:pgsql of resource-agents 4.12 cannot start a database. Correct it:" \
            "sed -i 's/crm_attribute -p /crm_attribute --promotion /' $functions" >&2
        return 1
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

# Installs a script from standard input. The agent may be running the previous one.
install_program() {
    cat >"$guarded/new"
    chmod 755 "$guarded/new"
    cmp -s "$guarded/new" "$guarded/$1" || { sync "$guarded/new" && mv "$guarded/new" "$guarded/$1"; }
    rm -f "$guarded/new"
}

# The agent pgsqlms has no hooks. It reads one setting as root before each action, which runs the guard.
install_guard() {
    install -d -m 755 "$guarded"
    for program in psql pg_controldata pg_isready pg_waldump; do
        ln -sf "$programs/$program" "$guarded"
    done
    install_program postgres <<E
#!/bin/sh
[ "\$1 \$2" != "-C recovery_target_timeline" ] || '$(realpath "$0")' guard >&2
exec '$programs/postgres' "\$@"
E
    install_program pg_ctl <<E
#!/bin/sh
case \$* in
*" promote") [ -e '$permit' ] || exit 1 ;;
*" start" | *" start "*) [ ! -e '$diverged' ] || exit 1 ;;
esac
exec '$programs/pg_ctl' "\$@"
E
    sync "$guarded"
}

write_own_settings() {
    check_settings
    name=$(own_name) names='' count=0
    for node in $nodes; do
        names="$names${names:+, }\"${node%%=*}\"" count=$((count + 1))
    done
    [ "$agent" = pgsqlms ] || [ "$count" = 2 ] ||
        fail "nodes=\"$nodes\" has $count nodes, but agent=pgsql needs exactly two"
    [ "$agent" = pgsql ] || [ "$count" -ge 3 ] ||
        fail "nodes=\"$nodes\" has $count nodes, but agent=pgsqlms needs three; use agent=pgsql for two"
    check_agent
    ! is_running || fail "A database is running in $data. Stop it first."
    install -d -o postgres -g postgres -m 700 "$data" "$own"
    echo "cluster_name = '$name'" >"$own/node.conf"
    if [ "$agent" = pgsql ]; then
        # The alert agent runs in the group haclient.
        install -d -o postgres -g haclient -m 770 "$state"
        empty_files_of_agent
    else
        install_guard
        # Commits wait for the first standby after a failover, and connect_timeout has no effect here.
        # tcp_user_timeout ends a connection attempt that gets no answer. The keepalives end one that
        # the kernel of a frozen node has accepted, once that node is off.
        tcp="tcp_user_timeout=2000 keepalives_idle=1 keepalives_interval=1"
        cat >>"$own/node.conf" <<E
# Standbys replicate through the virtual IP address. Commits wait for them after a failover, so the
# settings of TCP end an attempt to connect to a node that is off or was frozen.
# 待機系は仮想 IP アドレス経由でレプリケーションする。
# フェイルオーバー後のコミットは待機系の再接続を待つため、停止またはフリーズしたノードへの接続は TCP の設定で打ち切る。
primary_conninfo = 'host=$active user=replicator application_name=$name passfile=$own/pgpass $tcp'
# A commit waits for one standby. All nodes have the same list, because the active one is never its
# own standby.
# コミットは、いずれか 1 台の待機系を待つ。
# 稼働系が自分の待機系になることはないため、全ノードで同じ一覧を使う。
synchronous_standby_names = 'ANY 1 ($names)'
E
    fi
    printf '*:*:*:replicator:%s\n' "$(printf %s "$password" | sed 's/[\\:]/\\&/g')" >"$own/pgpass"
    chown postgres: "$own"/*
    chmod 600 "$own"/*
}

# Starts the database with options of postgres, and shows the reason of a failure. The logging collector
# would write that reason to another file.
start_database() {
    log=$own/start.log
    as_postgres truncate --size=0 "$log"
    as_postgres "$programs/pg_ctl" -D "$data" -l "$log" -w -t "$recovery_s" \
        -o "-c logging_collector=off $1" start >/dev/null ||
        fail "The database does not start: $(cat "$log")"
}

create_database() {
    as_postgres "$programs/initdb" -D "$data" --data-checksums -E UTF8 --locale=C.UTF-8 \
        --auth-local=peer --auth-host=scram-sha-256
    cat >>"$data/postgresql.conf" <<E
# The virtual IP address arrives after the start.
# 仮想 IP アドレスは、データベースの起動後に付く。
listen_addresses = '*'
# The agent connects here. The directory exists without the unit of PostgreSQL.
# エージェントの接続先。
# PostgreSQL の systemd ユニットを使わなくても存在するディレクトリにする。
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
wal_keep_size = 1GB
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
    [ "$agent" != pgsql ] || cat >>"$data/postgresql.conf" <<E
include '$own/recovery.conf' # added by pgsql RA
include '$own/rep_mode.conf' # added by pgsql RA
E
    # Only $network may replicate, not $active: a demoted node still has that address for a moment,
    # and must not replicate from itself.
    cat >"$data/pg_hba.conf" <<E
local  all          all                      peer
host   replication  replicator  $network  scram-sha-256
host   all          all         $network  scram-sha-256
E
    start_database ''
    # There is no standby yet that could confirm a commit. The functions are for pg_rewind.
    as_postgres "$programs/psql" -X -h /tmp -q -v ON_ERROR_STOP=1 <<E
\\set password '$(printf %s "$password" | sed "s/['\\\\]/&&/g")'
set synchronous_commit = local;
create role replicator replication login password :'password';
grant execute on function pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean),
    pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean) to replicator;
grant pg_checkpoint to replicator;
E
}

copy_database() {
    as_postgres "$programs/pg_basebackup" -h "$1" -U replicator -D "$data" -c fast
    if [ "$agent" = pgsql ]; then
        record_end
        create_durably "$replicated"
    fi
    rm -f "$lock" "$rewinding" "$confirmed" "$state/alone"
}

# --- positions ------------------------------------------------------------------------------------
# A position is a timeline and an LSN, as in 00000002-0000000003000148. Later ones sort after earlier ones.

position() {
    printf '%08X-%08X%08X\n' "$1" "0x${2%/*}" "0x${2#*/}"
}

# Returns whether the first position is the second or a later one.
reaches() {
    [ "$(printf '%s\n' "$1" "$2" | LC_ALL=C sort | tail -n 1)" = "$1" ]
}

# Prints the end of the last record on disk. A database that has been restarted does not report it, and
# a stopped one cannot.
wal_end() {
    last=''
    for segment in $(find "$data/pg_wal/" -maxdepth 1 -printf '%f\n' | grep -Ex '[0-9A-F]{24}' | LC_ALL=C sort -r); do
        timeline=${segment%????????????????}
        case $last in "$timeline"*) ;; *) last=$segment ;; esac
        # pg_waldump always ends with an error at the end of the WAL, and finds nothing in spare segments.
        lsn=$(as_postgres LC_ALL=C "$programs/pg_waldump" --stats -p "$data/pg_wal" "$segment" "$last" 2>/dev/null |
            sed -n 's/^WAL statistics between .* and \(.*\):$/\1/p')
        if [ -n "$lsn" ]; then
            position "0x$timeline" "$lsn"
            return 0
        fi
    done
    fail "$programs/pg_waldump finds no record in $data/pg_wal"
}

# Prints the former timelines of a history file on standard input, each with the LSN at which it ended.
former_timelines() {
    awk '/^[0-9]/ { print $1, $2 }'
}

own_history() {
    [ "$1" = 00000001 ] || former_timelines <"$data/pg_wal/$1.history"
}

# Tells the alert agent of two nodes how much this database has.
record_end() {
    end=$(wal_end)
    overwrite "$state/end" "$end"
    as_postgres chmod 644 "$state/end"
}

# --- rejoin ---------------------------------------------------------------------------------------

# Returns whether PostgreSQL holds one of its lock files. After a power loss, the process id in the file
# may belong to another program.
is_held() {
    pid=$(head -n 1 "$1" 2>/dev/null) && [ "$(cat "/proc/$pid/comm" 2>/dev/null)" = postgres ]
}

is_running() {
    is_held "$data/postmaster.pid"
}

control_state() {
    as_postgres LC_ALL=C "$programs/pg_controldata" -D "$data" | sed -n 's/^Database cluster state: *//p'
}

# Prints a word for the database of each other node: running, stopped, or unreachable.
others() {
    for node in $nodes; do
        address=${node#*=}
        ! is_own "$address" || continue
        timeout 2 bash -c ": <>/dev/tcp/$address/5432" 2>/dev/null && answer=0 || answer=$?
        case $answer in
        0) echo running ;;
        124) echo unreachable ;; # timeout
        *) echo stopped ;;
        esac
    done
}

# Prints the connection string of the active database. The virtual IP address may not have reached it yet.
primary() {
    hosts=''
    for node in $nodes; do
        is_own "${node#*=}" || hosts=$hosts${hosts:+,}${node#*=}
    done
    echo "host=$hosts user=replicator dbname=postgres connect_timeout=2 target_session_attrs=read-write"
}

ask_primary() {
    as_postgres "$programs/psql" -X "$(primary)" -qAtc "$1"
}

has_primary() {
    ask_primary '' 2>/dev/null
}

# Returns 1 if no other node is going to promote its database.
wait_for_primary() {
    began=$(date +%s)
    until has_primary; do
        limit_s=$promotion_s
        case $agent:$(others) in
        # One of two nodes must start its cluster at some time, for an operator who continues without the other.
        pgsql:running | pgsql:unreachable | *running*running*) ;;
        # One of three databases is not promoted without a second one.
        *running*) limit_s=$((promotion_s / 6)) ;;
        *stopped*)
            echo "the whole cluster is starting: the database stays as it is"
            return 1
            ;;
        # One of three nodes has no quorum, so its cluster can wait.
        *) began=$(date +%s) ;;
        esac
        if [ $(($(date +%s) - began)) -gt "$limit_s" ]; then
            echo "the other nodes have promoted no database: this one stays as it is"
            return 1
        fi
        sleep 1
    done
}

# Prints the position up to which the active database has a timeline of this one, or nothing if it does
# not descend from that timeline.
shared_end() {
    current=$(ask_primary "SELECT left(pg_walfile_name(lsn), 8) || ' ' || lsn FROM pg_current_wal_lsn() lsn")
    history=''
    [ "${current% *}" = 00000001 ] ||
        history=$(ask_primary "SELECT encode(pg_read_binary_file('pg_wal/${current% *}.history'), 'escape')")
    theirs=$(printf '%s\n%d %s\n' "$history" "0x${current% *}" "${current#* }" | former_timelines)
    lsn=$(echo "$theirs" | sed -n "s/^$((0x$1)) //p")
    # Two databases that do not know of each other give their timelines the same number.
    if [ -n "$lsn" ] && [ "$(echo "$theirs" | sed "/^$((0x$1)) /,\$d")" = "$(own_history "$1")" ]; then
        position "0x$1" "$lsn"
    fi
}

# See may_follow() for why a database must not connect before it has been compared with the active one.
offline="-c primary_conninfo="

# Leaves a database that has crashed as one that was shut down. As a standby it writes no record, which
# could differ from the one that another node has at that position. The argument has further options.
recover() {
    case $(control_state) in "shut down"*) return 0 ;; esac
    as_postgres touch "$data/standby.signal"
    start_database "-c listen_addresses= $1"
    as_postgres "$programs/pg_ctl" -D "$data" -w -t "$recovery_s" stop >/dev/null
}

rewind() {
    # pg_rewind needs a database that was shut down. It would recover one by itself, but without fsync.
    case $(control_state) in
    "shut down"* | "in archive recovery") recover "$offline" ;;
    *)
        rm -f "$data/standby.signal"
        as_postgres "$programs/postgres" --single -D "$data" template1 </dev/null >/dev/null
        ;;
    esac
    # pg_rewind needs to know the new timeline, which a checkpoint writes.
    ask_primary checkpoint
    # A failure of the trial leaves the data usable.
    output=$(as_postgres "$programs/pg_rewind" -D "$data" --source-server="$(primary)" --dry-run 2>&1) ||
        fail "$output" "If this persists, save $data, empty it, and run: $0 standby ADDRESS-OF-THE-ACTIVE-NODE"
    create_durably "$rewinding"
    as_postgres "$programs/pg_rewind" -D "$data" --source-server="$(primary)"
    remove_durably "$rewinding"
}

save_data() {
    copy=$data-before-rewind-$(date -u +%Y%m%dT%H%M%SZ)
    if ! cp -a --reflink=auto "$data" "$copy"; then
        rm -rf "$copy"
        fail "The data is not rewound, because it cannot be saved in $copy. Save it elsewhere," \
            "empty $data, and run: $0 standby ADDRESS-OF-THE-ACTIVE-NODE"
    fi
    sync --file-system "$copy"
    echo "it is not known which commits were acknowledged, so the data is saved in $copy"
}

# Returns whether commits after a position are known to have been acknowledged, or did not wait.
has_acknowledged_after() {
    { [ "$agent" = pgsql ] && [ ! -e "$replicated" ]; } ||
        { [ -s "$confirmed" ] && ! reaches "$1" "$(cat "$confirmed")"; }
}

# Removes the records that the active database lacks, if they were never acknowledged. With them this
# database would not replicate.
follow_primary() {
    end=$(wal_end)
    shared=$(shared_end "${end%-*}")
    if reaches "$shared" "$end"; then
        echo "the active database has all records of this one"
        return 0
    fi
    if [ -z "$shared" ] || has_acknowledged_after "$shared"; then
        [ "$agent" != pgsql ] || create_durably "$lock"
        fail "This database may have acknowledged commits that the active one lacks. Save $data," \
            "empty it, and run: $0 standby ADDRESS-OF-THE-ACTIVE-NODE"
    fi
    [ -s "$confirmed" ] || save_data
    rewind
}

require_usable_data() {
    [ ! -e "$rewinding" ] || fail "The data is unusable, because pg_rewind has not finished." \
        "Empty $data, and run: $0 standby ADDRESS-OF-THE-ACTIVE-NODE"
}

# A copy that has not been started yet needs no repair.
is_new_copy() {
    [ -e "$data/backup_label" ]
}

# A failure keeps the cluster from starting on this node.
rejoin_pgsqlms() {
    require_usable_data
    ! is_new_copy || return 0
    options=$offline
    if wait_for_primary; then
        follow_primary
        options=''
    fi
    # The agent would have the node fenced for a database that has crashed.
    is_new_copy || recover "$options"
}

# A failure leaves the lock file, which keeps the database from starting.
rejoin_pgsql() {
    # The data may have been restored since these files were written.
    rm -f "$state/alone"
    record_end
    require_usable_data
    # The other node may be about to take over from a database that was active with it as the standby.
    if [ -e "$lock" ] && [ -e "$replicated" ]; then look=wait_for_primary; else look=has_primary; fi
    if ! is_new_copy && "$look"; then
        empty_files_of_agent
        follow_primary
        record_end
        create_durably "$replicated"
    fi
    remove_durably "$lock"
}

rejoin() {
    [ -e "$data/PG_VERSION" ] || return 0
    [ "$agent" != pgsqlms ] || install_guard
    if is_running; then
        echo "the database is running: it stays as it is"
        return 0
    fi
    # PostgreSQL would not start if any process of its user had the id in one of these files.
    for file in "$data/postmaster.pid" /tmp/.s.PGSQL.5432.lock; do
        is_held "$file" || rm -f "$file"
    done
    if [ "$agent" = pgsqlms ]; then
        rejoin_pgsqlms
        return 0
    fi
    # The cluster must start here in any case, because the other node may be waiting for this one. Within
    # a condition the shell would ignore errors, so the repair is a process of its own.
    check_agent || true
    rejoin_pgsql &
    wait $! || echo "the database is not repaired, and does not start on this node"
}

# --- the cluster ----------------------------------------------------------------------------------

# Returns whether a database is promoted. Pacemaker of SLES 15 calls the role Master.
has_promoted() {
    status=$(crm_mon --output-as=xml) || fail "crm_mon has failed: $status"
    echo "$status" | grep -E '<resource id="db(:[0-9]+)?" .* role="(Promoted|Master)"' | grep -q ' failed="false"'
}

# Prints the nodes that have an attribute, each with the value. The query fails if no node has it.
values() {
    attrd_updater --query --all --name "$1" 2>/dev/null |
        sed -n 's/^name="[^"]*" host="\([^"]*\)" value="\(..*\)"$/\1 \2/p'
}

value() {
    values "$1" | awk -v node="$2" '$1 == node { sub(/^[^ ]* /, ""); print }'
}

# Sets an attribute of a node that stays out of the CIB, and waits until it has reached the cluster.
publish() {
    attrd_updater --private --name "$1" --node "$2" --update "$3"
    for _attempt in $(seq 100); do
        [ "$(value "$1" "$2")" != "$3" ] || return 0
        sleep 0.1
    done
    fail "The cluster has not accepted the attribute $1 of $2"
}

withdraw() {
    [ -z "$(value "$1" "$2")" ] || attrd_updater --name "$1" --node "$2" --delete
}

# --- the guard of three nodes ---------------------------------------------------------------------
# docs/postgresql.md has the invariant. The guard keeps it with these attributes:
#
#   db-position   The end of the WAL of a running database, while none is promoted.
#   db-seen       What the active database saw last: "POSITION PROMOTED NODE=POSITION ...". The first
#                 position is the latest that a standby had. PROMOTED is "-", or the node of the active
#                 database until a standby has its timeline. Each node has a copy, in memory only.
#   db-forced     The position with which the operator has accepted this database.
#   db-waiting    Why this database is not promoted, or not started.

last_seen() {
    values db-seen | cut -d ' ' -f 2- | LC_ALL=C sort | tail -n 1
}

publish_seen() {
    members=$(crm_node --partition)
    for member in $members; do
        publish db-seen "$member" "$1"
    done
}

# Reads lines "NODE POSITION", and prints why the database of a node may lack commits, if it may.
doubt() {
    LC_ALL=C awk -v self="$1" -v seen="$(last_seen)" -v nodes="$nodes" '
        NF { end[$1] = $2 }
        END {
            fields = split(seen, field)
            for (i = 3; i <= fields; i++) { split(field[i], pair, "="); had[pair[1]] = pair[2] }
            count = split(nodes, member)
            for (i = 1; i <= count; i++) {
                node = member[i]; sub(/=.*/, "", node)
                if (!(node in end)) missing = missing " " node
                else if (end[node] > end[self]) newer = node
                else if (end[node] >= had[node] "") intact++
            }
            # A timeline that only an absent node has would get its number a second time.
            hidden = field[2] != "-" && !(field[2] in end) && substr(end[self], 1, 9) <= substr(field[1], 1, 9)
            if (newer) print newer " has newer data"
            else if (missing && (!fields || hidden || intact < count - 1 || end[self] < field[1]))
                print "commits may be only on" missing
            else if (end[self] < field[1] "") print "all databases lack acknowledged commits"
        }'
}

set_score() {
    crm_attribute --node "$1" --name master-db --lifetime forever --update="$2"
}

report_position() {
    end=$(wal_end)
    publish db-position "$name" "$end"
}

# Compares this database with the others, and returns whether it may be promoted. Its promotion score and
# db-waiting show the result.
judge() {
    positions=$(values db-position)
    reason=$(echo "$positions" | doubt "$name") || fail "The positions cannot be compared: $positions"
    if [ -z "$reason" ] || [ "$(value db-forced "$name")" = "$end" ]; then
        withdraw db-waiting "$name"
        return 0
    fi
    set_score "$name" -INFINITY
    case $reason in
    *" has newer data") advice='' ;;
    *) advice="; start all databases, or accept a loss with: $0 resume --force" ;;
    esac
    attrd_updater --name db-waiting --update "$reason$advice"
    return 1
}

guard_promotion() {
    # This turns off the agent's own comparison, which is wrong for a database that has been restarted.
    publish recover_master-db "$name" 1
    report_position
    if ! judge; then
        # The other node need not wait for its next monitor.
        case $reason in *" has newer data") set_score "${reason%% *}" 1000 ;; esac
        fail "The database is not promoted: $reason"
    fi
    publish_seen "$end $name $(echo "$positions" | tr ' ' = | paste -s -d ' ')"
    withdraw db-forced "$name"
    # A former active node that returns before the first monitor would win with its old score.
    for node in $nodes; do
        echo "$positions" | cut -d ' ' -f 1 | grep -qxF "${node%%=*}" || set_score "${node%%=*}" -1000
    done
    touch "$permit"
}

# Publishes what the standbys have, and sets $latest to the latest of their positions.
watch_standbys() {
    timeline=$(sql "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)")
    began=$(own_history "$timeline" | tail -n 1 | cut -d ' ' -f 2)
    # Unlike flush_lsn, replay_lsn is always the end of a record.
    standbys=$(sql "SELECT application_name, replay_lsn FROM pg_stat_replication
        WHERE state IN ('catchup', 'streaming') AND replay_lsn > '${began:-0/0}' AND replay_lsn <= sent_lsn")
    seen=$(last_seen)
    entries=''
    for node in $nodes; do
        node=${node%%=*}
        lsn=$(echo "$standbys" | awk -v node="$node" '$1 == node { print $2; exit }')
        if [ -n "$lsn" ]; then
            had=$(position "0x$timeline" "$lsn")
            reaches "$latest" "$had" || latest=$had
        else
            had=$(echo "$seen" | tr ' ' '\n' | awk -F = -v node="$node" '$1 == node { print $2 }')
        fi
        [ "$node" = "$name" ] || entries="$entries $node=$had"
    done
    [ -n "$latest" ] || return 0
    reaches "$latest" "${seen%% *}" || latest=${seen%% *}
    publish_seen "$latest - $name=$latest$entries"
}

# Sets $latest to what this standby has of the active database.
watch_replication() {
    received=$(sql "SELECT received_tli, pg_last_wal_replay_lsn() FROM pg_stat_wal_receiver
        WHERE flushed_lsn >= pg_last_wal_replay_lsn()")
    [ -z "$received" ] || latest=$(position "${received% *}" "${received#* }")
}

leave_comparison() {
    for attribute in db-position db-waiting; do
        withdraw "$attribute" "$name"
    done
}

# A database with records that the active one lacks must not connect to it. It cannot replicate, but reports
# the end of these records as flushed, and PostgreSQL then acknowledges all commits up to that LSN at once.
may_follow() {
    has_promoted || return 0
    end=$(wal_end) || return 1
    read -r latest promoted _ <<E
$(last_seen)
E
    if [ "${end%-*}" = "${latest%-*}" ] && { [ "$promoted" = - ] || reaches "$latest" "$end"; }; then
        return 0
    fi
    if has_primary; then
        reaches "$(shared_end "${end%-*}")" "$end" && return 0
        reason="has records that the active database lacks; run: $0 rejoin"
    else
        reason="cannot reach the active database; check TCP 5432"
    fi
    attrd_updater --name db-waiting --update "$reason"
    return 1
}

guard_start() {
    touch "$diverged"
    leave_comparison
    may_follow || exit 1
    rm "$diverged"
}

# db-waiting stays if it says why the start has failed.
guard_stop() {
    withdraw db-position "$name"
    if is_running; then withdraw db-waiting "$name"; fi
}

# The standbys connect after this notification, when the address has started.
guard_new_timeline() {
    leave_comparison
    in_recovery=$(sql "SELECT pg_is_in_recovery()")
    [ "$in_recovery" = f ] || may_follow || as_postgres "$programs/pg_ctl" -D "$data" -w stop
}

guard_monitor() {
    is_running || return 0
    latest=''
    in_recovery=$(sql "SELECT pg_is_in_recovery()")
    if [ "$in_recovery" = f ]; then
        leave_comparison
        watch_standbys
    elif has_promoted; then
        leave_comparison
        watch_replication
    else
        report_position
        # The cluster tries a database with a positive score by itself. A change would delay the failover.
        score=$(crm_attribute --node "$name" --name master-db --lifetime forever --query --quiet --default=-1)
        case $score in -*) if judge; then set_score "$name" 1000; fi ;; esac
    fi
    # A slow volume must not delay the next action.
    flock --unlock 9
    if [ -n "$latest" ]; then overwrite "$confirmed" "$latest"; fi
}

# Runs a function when the work of the last monitor has ended.
in_turn() {
    flock 9
    name=$(own_name)
    "$1"
}

guard() {
    # With this variable, attrd_updater of Pacemaker 2.1.5 ignores --all.
    unset OCF_RESKEY_CRM_meta_on_node
    install -d -m 755 "$run"
    rm -f "$permit" "$diverged"
    exec 9>"$run/lock"
    case ${OCF_RESKEY_CRM_meta_notify_type-}-${OCF_RESKEY_CRM_meta_notify_operation-}:${OCF_RESKEY_CRM_meta_name-} in
    pre-promote:*) in_turn report_position ;;
    -:promote) in_turn guard_promotion ;;
    post-promote:*) in_turn guard_new_timeline ;;
    -:start) in_turn guard_start ;;
    -:stop | -:demote) in_turn guard_stop ;;
    -:monitor)
        # The monitor must not time out because of the guard.
        flock --nonblock 9 || return 0
        { in_turn guard_monitor 2>&1 | logger -t ocf-aws-postgresql; } </dev/null >/dev/null 2>&1 &
        ;;
    esac
}

# --- resume ---------------------------------------------------------------------------------------

refuse() {
    fail "This database may lack commits: $1. Start the other nodes, and run resume on the one with" \
        "the newest data. If that is lost for good, accept the loss with: $0 resume --force"
}

resume_pgsqlms() {
    is_running || fail "The database is not running. Let the cluster start it: pcs resource cleanup db"
    report_position
    [ "$1" != --force ] || publish db-forced "$name" "$end"
    judge || refuse "$reason"
    set_score "$name" 1000
}

# See postgresql-two-nodes-alert.sh for db-position.
resume_pgsql() {
    record_end
    other=$(values db-position | awk -v node="$name" 'tolower($1) != tolower(node) { print $2, $3 }')
    case $1:$other in
    --force:*) ;;
    *:) [ ! -e "$replicated" ] || [ -n "$(value db-complete "$name")" ] ||
        refuse "the other node does not say what it has" ;;
    *alone)
        # Of two databases that were alone, one was restored. It does not have the later timeline.
        if [ -e "$replicated" ] || reaches "${other%-*}" "${end%-*}"; then
            refuse "the other node was active alone"
        fi
        ;;
    *) reaches "$end" "${other% *}" || refuse "the other node has newer data" ;;
    esac
    for node in $nodes; do
        if is_own "${node#*=}"; then status=LATEST; else status=DISCONNECT; fi
        crm_attribute --node "${node%%=*}" --name db-data-status --update "$status"
        # The agent would prefer the other database for the LSN that it has reported.
        [ "$status" = LATEST ] || withdraw db-xlog-loc "${node%%=*}"
    done
    attrd_updater --name db-complete --update resumed
    remove_durably "$lock"
    crm_resource --resource db --cleanup
}

# Lets the cluster promote the database of this node.
resume() {
    case $1 in '' | --force) ;; *) fail "resume does not know \"$1\"; allowed is --force" ;; esac
    require_usable_data
    ! has_promoted || fail "A database is active already. To make this one its standby, use rejoin."
    name=$(own_name)
    "resume_$agent" "$1"
}

case $agent in
pgsqlms | pgsql) ;;
*) fail "agent=$agent is not supported; allowed are pgsqlms and pgsql" ;;
esac

case ${1-} in
first)
    write_own_settings
    create_database
    sync_set_up
    ;;
standby)
    address=${2:?"the address of a running database is missing"}
    write_own_settings
    copy_database "$address"
    sync_set_up
    ;;
stop) as_postgres "$programs/pg_ctl" -D "$data" -w stop ;;
rejoin) rejoin 2>&1 ;; # corosync.service of Debian discards standard error
resume) resume "${2-}" ;;
guard) guard ;;
*)
    echo "usage: postgresql-node.sh first | standby ADDRESS | stop | rejoin | resume [--force]" >&2
    exit 2
    ;;
esac
