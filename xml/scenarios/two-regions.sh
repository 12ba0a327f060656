#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Makes the configuration of two-regions.xml with pcs. docs/sheets/two-regions.md has the reasons,
# and docs/regions.md the steps. Run it once, on one node of a new cluster.
# Change first: names of nodes, regions, ids of instances, addresses, and the service.
#
# two-regions.xml と同じ設定を pcs で作成する。
# 設定理由は docs/ja/sheets/two-regions.md に、手順は docs/ja/regions.md にある。
# 新しいクラスターの 1 つのノードで 1 回だけ実行する。
# 要変更: ノード名、リージョン、インスタンス ID、アドレス、サービス。
set -eu

cib=$(mktemp)
trap 'rm -f "$cib" "$cib.before"' EXIT
pcs cluster cib "$cib"
cp "$cib" "$cib.before"

change() {
    pcs -f "$cib" "$@"
}

change property set stonith-enabled=true priority-fencing-delay=5s \
    stonith-max-attempts=INFINITY
change resource defaults update resource-stickiness=1000 failure-timeout=60s

change node attribute n1 region=ap-northeast-1
change node attribute n2 region=ap-northeast-3

change stonith create fence-tokyo fence_ec2_instance region=ap-northeast-1 \
    pcmk_host_map="n1:i-0a000000000000001" \
    pcmk_reboot_timeout=180s \
    op start timeout=30s op monitor interval=60s timeout=30s meta failure-timeout=10min
change constraint location fence-tokyo rule score=200 region ne ap-northeast-1
change stonith create fence-osaka fence_ec2_instance region=ap-northeast-3 \
    pcmk_host_map="n2:i-0a000000000000002" \
    pcmk_reboot_timeout=180s \
    op start timeout=30s op monitor interval=60s timeout=30s meta failure-timeout=10min
change constraint location fence-osaka rule score=200 region ne ap-northeast-3

change resource create vip ocf:aws:transit-gateway-vip ip="10.1.0.10 2001:db8:200::10" \
    disable_source_dest_check=true op monitor interval=5s timeout=30s --group web
change resource create service ocf:heartbeat:nginx configfile=/srv/nginx.conf \
    op monitor interval=5s timeout=30s --group web
change resource meta web priority=10
change constraint location web rule score=500 region eq ap-northeast-1

change resource meta service failure-timeout=5min
change constraint location service rule score=5000 not_defined 'fail-count-service#monitor_5000' \
    or 'fail-count-service#monitor_5000' lt 3 or defined unknown-vip

change property set node-health-strategy=migrate-on-red
change resource create health ocf:aws:instance-health clone
change resource meta health-clone allow-unhealthy-nodes=true

pcs cluster cib-push "$cib" diff-against="$cib.before"
