#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Makes the configuration of watchdog.xml with pcs. docs/sheets/watchdog.md has the reasons, and
# docs/watchdog.md the steps. Run it once, on one node of a new cluster in which sbd runs on all
# nodes. Keep watchdog-node.sh in the same directory, and give both the same settings.
# Change first: the service, and the port of the health check.
#
# watchdog.xml と同じ設定を pcs で作成する。
# 設定理由は docs/ja/sheets/watchdog.md に、手順は docs/ja/watchdog.md にある。
# 全ノードで sbd が動いている新しいクラスターの 1 つのノードで 1 回だけ実行する。
# 同じディレクトリに watchdog-node.sh を置き、両方に同じ設定値を指定する。
# 要変更: サービス、ヘルスチェックのポート。
#
#   watchdog.sh token=3000 nodes=2
set -eu

values=$("$(dirname "$0")/watchdog-node.sh" values "$@")
eval "$values"

cib=$(mktemp)
trap 'rm -f "$cib" "$cib.before"' EXIT
pcs cluster cib "$cib"
cp "$cib" "$cib.before"

change() {
    pcs -f "$cib" "$@"
}

change property set stonith-enabled=true no-quorum-policy="${no_quorum_policy:?}" \
    stonith-max-attempts=INFINITY \
    stonith-watchdog-timeout="${stonith_watchdog_timeout:?}" stonith-timeout="${stonith_timeout:?}"
change resource defaults update resource-stickiness=100 failure-timeout=60s

change resource create active ocf:heartbeat:Dummy state=/run/active-node \
    op monitor interval=60s timeout=60s --group web
change resource create service ocf:heartbeat:nginx configfile=/srv/nginx.conf \
    op monitor interval=10s timeout=30s --group web
change resource create probe ocf:aws:nlb-health-probe port=3998 protocol=http \
    op monitor interval=10s timeout=30s --group web

change resource meta service failure-timeout=5min
change constraint location service rule score=5000 not_defined 'fail-count-service#monitor_10000' \
    or 'fail-count-service#monitor_10000' lt 3

change property set node-health-strategy=migrate-on-red
change resource create health ocf:aws:instance-health clone
change resource meta health-clone allow-unhealthy-nodes=true

pcs cluster cib-push "$cib" diff-against="$cib.before"
