#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Prepares the database of postgresql.xml or postgresql-two-nodes.xml on a node, and repairs it after the
# node was fenced.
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
# On two nodes, if the cluster promotes no database (see docs/postgresql-two-nodes.md):
#
#   /srv/postgresql-node.sh resume              promote this one, unless it may lack commits
#   /srv/postgresql-node.sh resume --force      promote it even then
#
# postgresql.xml と postgresql-two-nodes.xml のデータベースを準備し、フェンシングの後に修復する。
# パスワードを含むため、root だけが読めるようにして各ノードの /srv に置き、root で実行する。
# 要変更: 下記の設定 (全ノードで同じにする)。
#
#   first             1 台目で、データベースを作成して起動する
#   standby ADDRESS   他のノードで、ADDRESS のデータベースを複製する
#   stop              1 台目で、クラスターが起動できるようにデータベースを停止する
#   rejoin            クラスターの起動前に修復する (postgresql-rejoin.conf が実行する)
#   resume [--force]  2 ノード構成で、このデータベースを昇格させる (--force はコミットの欠落を許容する)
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
# The password of the database role that replicates.
# レプリケーション用ロールのパスワード。
password=secret-of-replication
# The directory of PostgreSQL's programs.
# PostgreSQL のプログラムのディレクトリ。
programs=/usr/lib/postgresql/15/bin

data=/srv/postgresql
# pg_rewind and pg_basebackup copy the whole data directory, so settings of a single node are here.
own=/srv/postgresql-node
# How long a node that starts waits for the others to promote one of their databases.
promotion_s=120
# This file exists while pg_rewind changes the data, which is unusable if pg_rewind is interrupted.
rewinding=$own/rewinding

# The agent pgsql creates this file when it promotes the database, and does not start while it exists.
lock=$own/PGSQL.lock
# This file exists while the other of two nodes has every commit that this one has acknowledged. See
# postgresql-two-nodes-psql.sh.
replicated=/srv/postgresql-state/replicated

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

# This includes the files that the operator has installed before.
sync_set_up() {
    sync --file-system "$data" "$own" /etc/systemd/system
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

write_own_settings() {
    name='' names='' count=0
    for node in $nodes; do
        names="$names${names:+, }${node%%=*}" count=$((count + 1))
        ! is_own "${node#*=}" || name=${node%%=*}
    done
    : "${name:?"nodes= has no address of this node"}"
    [ "$agent" = pgsqlms ] || [ "$count" = 2 ] ||
        fail "nodes=\"$nodes\" has $count nodes, but agent=pgsql needs exactly two"
    check_agent
    ! is_running || fail "A database is running in $data. Stop it first."
    install -d -o postgres -g postgres -m 700 "$data" "$own"
    echo "cluster_name = '$name'" >"$own/node.conf"
    if [ "$agent" = pgsql ]; then
        # The alert agent runs in the group haclient.
        install -d -o postgres -g haclient -m 770 "${replicated%/*}"
        empty_files_of_agent
    else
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
    echo "*:*:*:replicator:$password" >"$own/pgpass"
    chown postgres: "$own"/*
    chmod 600 "$own"/*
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
    as_postgres "$programs/pg_ctl" -D "$data" -w start >/dev/null
    # There is no standby yet that could confirm a commit. The functions are for pg_rewind.
    as_postgres "$programs/psql" -h /tmp -q -v ON_ERROR_STOP=1 <<E
set synchronous_commit = local;
create role replicator replication login password '$password';
grant execute on function pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean),
    pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean) to replicator;
grant pg_checkpoint to replicator;
E
}

copy_database() {
    as_postgres "$programs/pg_basebackup" -h "$1" -U replicator -D "$data" -c fast
    [ "$agent" != pgsql ] || create_durably "$replicated"
    rm -f "$lock" "$rewinding"
}

# Returns whether PostgreSQL holds one of its lock files. After a power loss, the process id in the file
# may belong to another program.
is_held() {
    pid=$(head -n 1 "$1" 2>/dev/null) && [ "$(cat "/proc/$pid/comm" 2>/dev/null)" = postgres ]
}

is_running() {
    is_held "$data/postmaster.pid"
}

state() {
    as_postgres LC_ALL=C "$programs/pg_controldata" -D "$data" | sed -n 's/^Database cluster state: *//p'
}

# What the databases of the other nodes do: running, stopped, or unreachable if no node answers.
others() {
    found=unreachable
    for node in $nodes; do
        address=${node#*=}
        ! is_own "$address" || continue
        timeout 2 bash -c ": <>/dev/tcp/$address/5432" 2>/dev/null && answer=0 || answer=$?
        case $answer in
        0)
            found=running
            break
            ;;
        124) ;; # timeout
        *) found=stopped ;;
        esac
    done
    echo "$found"
}

# Prints the connection string of the active database. Two nodes replicate through their own addresses.
primary() {
    host=$active
    if [ "$agent" = pgsql ]; then
        for node in $nodes; do
            is_own "${node#*=}" || host=${node#*=}
        done
    fi
    echo "host=$host user=replicator dbname=postgres connect_timeout=2 target_session_attrs=read-write"
}

# pg_rewind needs to know the new timeline, which a checkpoint writes.
checkpoint_primary() {
    as_postgres "$programs/psql" "$(primary)" -qc checkpoint 2>/dev/null
}

# Returns 1 if no other node is going to promote its database.
wait_for_primary() {
    until checkpoint_primary; do
        case $(others) in
        stopped)
            echo "the whole cluster is starting: the database stays as it is"
            return 1
            ;;
        running) promotion_s=$((promotion_s - 1)) ;;
        # One of three nodes has no quorum, so its cluster can wait. One of two nodes must start its
        # cluster at some time, for an operator who continues without the other.
        unreachable) [ "$agent" != pgsql ] || promotion_s=$((promotion_s - 5)) ;;
        esac
        if [ "$promotion_s" -lt 0 ]; then
            echo "the other nodes have promoted no database: this one stays as it is"
            return 1
        fi
        sleep 1
    done
}

# Removes what only this node has, and was never acknowledged. Otherwise the agent would not start the
# database, or it would not replicate.
rewind() {
    # pg_rewind needs a database that was shut down. It would recover one by itself, but without fsync.
    case $(state) in
    "shut down"*) ;;
    "in archive recovery")
        as_postgres touch "$data/standby.signal"
        as_postgres "$programs/pg_ctl" -D "$data" -w start >/dev/null
        as_postgres "$programs/pg_ctl" -D "$data" -w stop >/dev/null
        ;;
    *)
        rm -f "$data/standby.signal"
        as_postgres "$programs/postgres" --single -D "$data" template1 </dev/null >/dev/null
        ;;
    esac
    create_durably "$rewinding"
    as_postgres "$programs/pg_rewind" -D "$data" --source-server="$(primary)"
    remove_durably "$rewinding"
}

require_usable_data() {
    [ ! -e "$rewinding" ] || fail "The data is unusable, because pg_rewind has not finished." \
        "Empty $data, and run: $0 standby ADDRESS-OF-THE-ACTIVE-NODE"
}

# A failure keeps the cluster from starting on this node.
rejoin_pgsqlms() {
    require_usable_data
    # A copy that has not been started yet needs no repair.
    if [ ! -e "$data/backup_label" ] && wait_for_primary; then rewind; fi
}

# A failure leaves the lock file, which keeps the database from starting.
rejoin_pgsql() {
    # Only a database that has been active can have records that the other one lacks.
    [ -e "$lock" ] || return 0
    require_usable_data
    if [ -e "$replicated" ]; then
        wait_for_primary || return 0
        empty_files_of_agent
        [ -e "$data/backup_label" ] || rewind
    elif checkpoint_primary; then
        fail "This database may have acknowledged commits that the active one lacks. Save $data," \
            "empty it, and run: $0 standby ADDRESS-OF-THE-ACTIVE-NODE"
    else
        echo "this database was active alone, so it has the latest data: it may start again"
    fi
    remove_durably "$lock"
}

rejoin() {
    [ -e "$data/PG_VERSION" ] || return 0
    if is_running; then
        echo "the database is running: it stays as it is"
        return
    fi
    # PostgreSQL would not start if any process of its user had the id in one of these files.
    for file in "$data/postmaster.pid" /tmp/.s.PGSQL.5432.lock; do
        is_held "$file" || rm -f "$file"
    done
    if [ "$agent" = pgsqlms ]; then
        rejoin_pgsqlms
        return
    fi
    # The cluster must start here in any case, because the other node may be waiting for this one. Within
    # a condition the shell would ignore errors, so the repair is a process of its own.
    check_agent || true
    rejoin_pgsql &
    wait $! || echo "the database is not repaired, and does not start on this node"
}

# Lets the cluster promote the database of this node.
resume() {
    [ "$agent" = pgsql ] || fail "resume is for agent=pgsql, not for agent=$agent"
    require_usable_data
    status=$(crm_mon --output-as=xml)
    case $status in
    *' role="Promoted"'*) fail "A database is active already. To make this one its standby, use rejoin." ;;
    esac
    complete=$(crm_attribute --lifetime reboot --name db-complete --query --quiet --default false)
    if [ -e "$replicated" ] && [ "$complete" != true ] && [ "$1" != --force ]; then
        fail "This database may lack commits that the other node has acknowledged. Start that node" \
            "and run resume there. If it is lost for good, accept the loss with: $0 resume --force"
    fi
    for node in $nodes; do
        if is_own "${node#*=}"; then value=LATEST; else value=DISCONNECT; fi
        crm_attribute --node "${node%%=*}" --name db-data-status --update "$value"
    done
    attrd_updater --name db-complete --update true
    remove_durably "$lock"
    crm_resource --resource db --cleanup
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
*)
    echo "usage: postgresql-node.sh first | standby ADDRESS | stop | rejoin | resume [--force]" >&2
    exit 2
    ;;
esac
