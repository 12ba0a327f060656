#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Makes the configuration of drbd-postgresql.xml with pcs. docs/sheets/drbd-postgresql.md has the
# reasons, and docs/drbd.md the steps. Run it once, on one node of a new cluster, after the database
# has been created. It needs drbd.sh in the same directory.
# Change first: the address, and the paths of PostgreSQL.
#
# drbd-postgresql.xml と同じ設定を pcs で作成する。
# 設定理由は docs/ja/sheets/drbd-postgresql.md に、手順は docs/ja/drbd.md にある。
# データベースの作成後、新しいクラスターの 1 つのノードで 1 回だけ実行する。
# 同じディレクトリに drbd.sh が必要である。
# 要変更: アドレス、PostgreSQL のパス。
set -eu

name=db
# shellcheck source=xml/scenarios/drbd.sh
. "$(dirname "$0")/drbd.sh"

change resource create postgres ocf:heartbeat:pgsql \
    pgctl=/usr/lib/postgresql/15/bin/pg_ctl psql=/usr/lib/postgresql/15/bin/psql \
    pgdata=/srv/db/postgresql socketdir=/tmp logfile=/var/log/postgresql/db.log \
    op start timeout=600s op stop timeout=120s op monitor interval=10s timeout=60s \
    --no-default-ops --group db
change resource create vip ocf:aws:route-table-vip ip=10.1.0.10 disable_source_dest_check=true \
    op monitor interval=10s timeout=30s --group db

change resource meta postgres failure-timeout=5min
change constraint location postgres rule score=5000 not_defined 'fail-count-postgres#monitor_10000' \
    or 'fail-count-postgres#monitor_10000' lt 3

pcs cluster cib-push "$cib" diff-against="$cib.before"
