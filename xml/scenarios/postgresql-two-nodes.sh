#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Makes the configuration of postgresql-two-nodes.xml with pcs. docs/sheets/postgresql-two-nodes.md
# has the reasons, and docs/postgresql-two-nodes.md the steps. Run it once, on one node of a new
# cluster, after postgresql-node.sh has prepared the databases.
# Change first: names and addresses of nodes, the address, and the paths of PostgreSQL.
#
# postgresql-two-nodes.xml と同じ設定を pcs で作成する。
# 設定理由は docs/ja/sheets/postgresql-two-nodes.md に、手順は docs/ja/postgresql-two-nodes.md にある。
# postgresql-node.sh でデータベースを準備した後、新しいクラスターの 1 つのノードで 1 回だけ実行する。
# 要変更: ノード名と各ノードのアドレス、仮想 IP アドレス、PostgreSQL のパス。
set -eu

cib=$(mktemp)
trap 'rm -f "$cib" "$cib.before"' EXIT
pcs cluster cib "$cib"
cp "$cib" "$cib.before"

change() {
    pcs -f "$cib" "$@"
}

change property set stonith-enabled=true stonith-max-attempts=INFINITY priority-fencing-delay=5s
change resource defaults update resource-stickiness=100 failure-timeout=60s

change stonith create fence fence_ec2_instance pcmk_reboot_timeout=180s \
    op start timeout=60s op monitor interval=60s timeout=60s

change resource create volume ocf:heartbeat:Filesystem \
    device=/srv directory=/run/volume-check fstype=none options=bind force_unmount=safe \
    op start timeout=60s op stop timeout=60s \
    op monitor interval=5s timeout=40s on-fail=fence OCF_CHECK_LEVEL=20 \
    clone

change resource create db ocf:ocf-aws:pgsql \
    pgctl=/usr/lib/postgresql/15/bin/pg_ctl psql=/usr/libexec/ocf-aws/postgresql-psql \
    pgdata=/srv/postgresql socketdir=/tmp tmpdir=/srv/postgresql-node \
    rep_mode=sync node_list="n1 n2" master_ip=10.0.2.10,10.0.4.10 repuser=replicator \
    primary_conninfo_opt="passfile=/srv/postgresql-node/pgpass target_session_attrs=read-write tcp_user_timeout=2000 keepalives_idle=1 keepalives_interval=1" \
    recovery_end_command="rm -f /srv/postgresql-state/replicated; sync /srv/postgresql-state /srv/postgresql-node" \
    stop_escalate_in_slave=10 \
    op start timeout=120s op stop timeout=30s op promote timeout=120s op demote timeout=120s \
    op notify timeout=60s \
    op monitor interval=3s timeout=60s role=Promoted \
    op monitor interval=4s timeout=60s role=Unpromoted \
    promotable
change resource meta db-clone notify=true priority=10
change resource create vip ocf:aws:route-table-vip ip=10.1.0.10 \
    disable_source_dest_check=true op monitor interval=10s timeout=30s

change constraint colocation add vip with Promoted db-clone
change constraint order promote db-clone "then" start vip
change constraint location db-clone rule role=Promoted score=-INFINITY \
    not_defined db-complete and master-db ne 100 and db-status ne PRI

change alert create id=db-alert path=/usr/libexec/ocf-aws/postgresql-alert

change property set node-health-strategy=migrate-on-red
change resource create health ocf:aws:instance-health clone
change resource meta health-clone allow-unhealthy-nodes=true

pcs cluster cib-push "$cib" diff-against="$cib.before"
