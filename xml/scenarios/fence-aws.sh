#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Makes the configuration of fence-aws.xml with pcs. docs/sheets/fence-aws.md has the reasons, and
# docs/support.md the steps. Run it once, on one node of a new cluster.
# Change first: names of nodes, region, ids of instances, the address, and the service.
#
# fence-aws.xml と同じ設定を pcs で作成する。
# 設定理由は docs/ja/sheets/fence-aws.md に、手順は docs/ja/support.md にある。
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

change property set stonith-enabled=true stonith-max-attempts=INFINITY
change resource defaults update resource-stickiness=100 failure-timeout=60s

change stonith create fence fence_aws region=ap-northeast-1 \
    pcmk_host_map="n1:i-0a000000000000001;n2:i-0a000000000000002" \
    power_timeout=25 pcmk_reboot_timeout=180s pcmk_delay_base="n1:10s;n2:0s" \
    op start timeout=60s op monitor interval=60s timeout=60s

change resource create vip ocf:aws:route-table-vip ip=10.1.0.10 disable_source_dest_check=true \
    op monitor interval=10s timeout=30s --group web
change resource create service ocf:heartbeat:nginx configfile=/srv/nginx.conf \
    op monitor interval=10s timeout=30s --group web

change resource meta service failure-timeout=5min
change constraint location service rule score=5000 not_defined 'fail-count-service#monitor_10000' \
    or 'fail-count-service#monitor_10000' lt 3 or defined unknown-vip

change property set node-health-strategy=migrate-on-red
change resource create health ocf:aws:instance-health clone
change resource meta health-clone allow-unhealthy-nodes=true

pcs cluster cib-push "$cib" diff-against="$cib.before"
