#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Makes the configuration of postgresql.xml with pcs. docs/sheets/postgresql.md has the reasons, and
# docs/postgresql.md the steps. Run it once, on one node of a new cluster, after postgresql-node.sh
# has prepared the databases.
# Change first: the address, and the paths of PostgreSQL.
#
# postgresql.xml と同じ設定を pcs で作成する。
# 設定理由は docs/ja/sheets/postgresql.md に、手順は docs/ja/postgresql.md にある。
# postgresql-node.sh でデータベースを準備した後、新しいクラスターの 1 つのノードで 1 回だけ実行する。
# 要変更: アドレス、PostgreSQL のパス。
set -eu

cib=$(mktemp)
trap 'rm -f "$cib" "$cib.before"' EXIT
pcs cluster cib "$cib"
cp "$cib" "$cib.before"

change() {
    pcs -f "$cib" "$@"
}

change property set stonith-enabled=true stonith-max-attempts=INFINITY
change resource defaults update resource-stickiness=100 failure-timeout=60s

change stonith create fence fence_ec2_instance pcmk_reboot_timeout=180s \
    op start timeout=60s op monitor interval=60s timeout=60s

change resource create volume ocf:heartbeat:Filesystem \
    device=/srv directory=/run/volume-check fstype=none options=bind force_unmount=safe \
    op start timeout=60s op stop timeout=60s \
    op monitor interval=5s timeout=40s on-fail=fence OCF_CHECK_LEVEL=20 \
    clone

change resource create db ocf:heartbeat:pgsqlms \
    bindir=/srv/postgresql-bin pgdata=/srv/postgresql pghost=/tmp \
    meta migration-threshold=3 \
    op start timeout=60s op stop timeout=60s op promote timeout=30s op demote timeout=120s \
    op notify timeout=60s \
    op monitor interval=5s timeout=30s role=Promoted \
    op monitor interval=6s timeout=30s role=Unpromoted \
    promotable
change resource meta db-clone notify=true
change resource create vip ocf:aws:route-table-vip ip=10.1.0.10 \
    disable_source_dest_check=true op monitor interval=10s timeout=30s

change constraint colocation add vip with Promoted db-clone
change constraint order promote db-clone "then" start vip symmetrical=false
change constraint order demote db-clone "then" stop vip symmetrical=false

change property set node-health-strategy=migrate-on-red
change resource create health ocf:aws:instance-health clone
change resource meta health-clone allow-unhealthy-nodes=true

pcs cluster cib-push "$cib" diff-against="$cib.before"
