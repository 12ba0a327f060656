#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Makes the configuration of confirm-failover-tokyo.xml or confirm-failover-osaka.xml with pcs.
# docs/sheets/confirm-failover-tokyo.md has the reasons, and docs/regions.md the steps. Run it once
# in each region, on one node of a new cluster. It also creates booth.conf if that is missing.
# Change first: addresses, and the service.
#
# confirm-failover-tokyo.xml または confirm-failover-osaka.xml と同じ設定を pcs で作成する。
# 設定理由は docs/ja/sheets/confirm-failover-tokyo.md に、手順は docs/ja/regions.md にある。
# リージョンごとに、新しいクラスターの 1 つのノードで 1 回だけ実行する。
# booth.conf がなければ作成する。
# 要変更: アドレス、サービス。
#
#   confirm-failover.sh tokyo|osaka
set -eu

tokyo_site=10.1.1.10 osaka_site=10.1.2.10 arbitrator=10.4.2.200
case ${1-} in
tokyo)
    site=$tokyo_site
    ;;
osaka)
    site=$osaka_site
    ;;
*)
    echo "usage: confirm-failover.sh tokyo|osaka" >&2
    exit 2
    ;;
esac

if [ ! -e /etc/booth/booth.conf ]; then
    pcs booth setup sites "$tokyo_site" "$osaka_site" arbitrators "$arbitrator"
    pcs booth ticket add web mode=manual
fi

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

change stonith create fence fence_ec2_instance pcmk_reboot_timeout=180s \
    op start timeout=60s op monitor interval=60s timeout=60s meta failure-timeout=60s

change resource create booth-ip ocf:aws:route-table-vip ip="$site" \
    disable_source_dest_check=true op monitor interval=10s timeout=30s --group booth
change resource create booth-site ocf:pacemaker:booth-site config=/etc/booth/booth.conf \
    op monitor interval=10s timeout=20s --group booth

change resource create vip ocf:aws:transit-gateway-vip ip="10.1.0.10 2001:db8:200::10" \
    disable_source_dest_check=true op monitor interval=5s timeout=30s on-fail=stop \
    meta failure-timeout=0 --group web
change resource create service ocf:heartbeat:nginx configfile=/srv/nginx.conf \
    op monitor interval=5s timeout=30s --group web
change resource meta web priority=10
change constraint ticket add web web loss-policy=stop id=web-needs-ticket

change resource meta service failure-timeout=5min
change constraint location service rule score=5000 not_defined 'fail-count-service#monitor_5000' \
    or 'fail-count-service#monitor_5000' lt 3 or defined unknown-vip

change property set node-health-strategy=migrate-on-red
change resource create health ocf:aws:instance-health clone
change resource meta health-clone allow-unhealthy-nodes=true

pcs cluster cib-push "$cib" diff-against="$cib.before"
