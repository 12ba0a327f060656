#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Makes the configuration of vpn-tokyo.xml or vpn-osaka.xml with pcs. docs/sheets/vpn-tokyo.md has
# the reasons, and docs/regions.md the steps. Run it once in each region, on one node of a new
# cluster.
# Change first: names of nodes, addresses, networks and the service.
#
# vpn-tokyo.xml または vpn-osaka.xml と同じ設定を pcs で作成する。
# 設定理由は docs/ja/sheets/vpn-tokyo.md に、手順は docs/ja/regions.md にある。
# リージョンごとに、新しいクラスターの 1 つのノードで 1 回だけ実行する。
# 要変更: ノード名、アドレス、ネットワーク、サービス。
#
#   vpn.sh tokyo|osaka
set -eu

tokyo_networks="10.0.0.0/16 10.1.1.0/24" osaka_networks="10.2.0.0/16 10.1.2.0/24"
case ${1-} in
tokyo)
    peer=osaka address=10.1.1.10 networks=$osaka_networks
    source=10.1.1.250 target=10.1.2.250
    ;;
osaka)
    peer=tokyo address=10.1.2.10 networks=$tokyo_networks
    source=10.1.2.250 target=10.1.1.250
    ;;
*)
    echo "usage: vpn.sh tokyo|osaka" >&2
    exit 2
    ;;
esac

cib=$(mktemp)
trap 'rm -f "$cib" "$cib.before"' EXIT
pcs cluster cib "$cib"
cp "$cib" "$cib.before"

change() {
    pcs -f "$cib" "$@"
}

change property set stonith-enabled=true stonith-max-attempts=INFINITY
change resource defaults update resource-stickiness=1000 failure-timeout=60s
change node attribute "$1-gw1" role=gateway
change node attribute "$1-gw2" role=gateway

change stonith create fence fence_ec2_instance pcmk_reboot_timeout=180s \
    op start timeout=60s op monitor interval=60s timeout=60s meta failure-timeout=60s

change resource create tunnel ocf:aws:ipsec-tunnel connection="$peer" \
    ping_target="$target" ping_source="$source" \
    op monitor interval=15s timeout=60s clone
change constraint location tunnel-clone rule score=-INFINITY role ne gateway

change resource create routes ocf:aws:route-table-vip cidr_routes="$networks" \
    op monitor interval=10s timeout=30s
change constraint location routes rule score=-INFINITY role ne gateway
change constraint location routes rule score=1500 "vpn-$peer" eq 1
change constraint location routes rule score=700 "vpn-$peer" eq repairing

change resource create name ocf:aws:route53-record \
    name=db.corp.example zone=corp.example zone_visibility=private value="$address" \
    op monitor interval=30s timeout=30s on-fail=stop meta failure-timeout=0 --group web
change resource create vip ocf:aws:route-table-vip ip="$address" \
    disable_source_dest_check=true \
    op monitor interval=5s timeout=30s --group web
change resource create service ocf:heartbeat:nginx configfile=/srv/nginx.conf \
    op monitor interval=5s timeout=30s --group web
change constraint location web rule score=-INFINITY role eq gateway
change constraint ticket add web web loss-policy=stop id=web-needs-ticket

change resource meta service failure-timeout=5min
change constraint location service rule score=5000 not_defined 'fail-count-service#monitor_5000' \
    or 'fail-count-service#monitor_5000' lt 3 or defined unknown-vip or defined unknown-name

change property set node-health-strategy=migrate-on-red
change resource create health ocf:aws:instance-health clone
change resource meta health-clone allow-unhealthy-nodes=true

pcs cluster cib-push "$cib" diff-against="$cib.before"
