#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Makes the configuration of sap-hana.xml with pcs. docs/sheets/sap-hana.md has the reasons, and
# docs/sap-hana.md the steps. Run it once, on one node of a new cluster of RHEL, while HANA runs and
# replicates on both nodes.
# Change first: the address, SID, InstanceNumber, and the mount points of the data and log volumes.
#
# sap-hana.xml と同じ設定を pcs で作成する。
# 設定理由は docs/ja/sheets/sap-hana.md に、手順は docs/ja/sap-hana.md にある。
# 両ノードで HANA がレプリケーションしている状態で、RHEL の新しいクラスターの 1 つのノードで 1 回だけ実行する。
# 要変更: アドレス、SID、InstanceNumber、データボリュームとログボリュームのマウントポイント。
set -eu

cib=$(mktemp)
trap 'rm -f "$cib" "$cib.before"' EXIT
pcs cluster cib "$cib"
cp "$cib" "$cib.before"

change() {
    pcs -f "$cib" "$@"
}

change property set stonith-enabled=true stonith-max-attempts=INFINITY \
    priority-fencing-delay=5s
change resource defaults update resource-stickiness=1000 migration-threshold=5000

change stonith create fence fence_ec2_instance pcmk_reboot_timeout=180s \
    op start timeout=60s op monitor interval=60s timeout=60s meta failure-timeout=60s

change resource create topology ocf:heartbeat:SAPHanaTopology SID=HA1 InstanceNumber=00 \
    op start timeout=600s op stop timeout=300s op monitor interval=10s timeout=600s clone
change resource meta topology-clone interleave=true

change resource create hana ocf:heartbeat:SAPHana SID=HA1 InstanceNumber=00 \
    PREFER_SITE_TAKEOVER=true AUTOMATED_REGISTER=true DUPLICATE_PRIMARY_TIMEOUT=7200 \
    op start timeout=3600s op stop timeout=3600s op promote timeout=3600s op demote timeout=320s \
    op monitor interval=60s timeout=700s role=Promoted \
    op monitor interval=61s timeout=700s role=Unpromoted \
    meta priority=100 promotable
change resource meta hana-clone interleave=true maintenance=true

change resource create vip ocf:aws:route-table-vip ip=10.1.0.10 disable_source_dest_check=true \
    op monitor interval=10s timeout=30s meta failure-timeout=60s

for volume in data log; do
    change resource create "$volume-check" ocf:heartbeat:Filesystem device="/hana/$volume" \
        directory="/run/$volume-check" fstype=none options=bind force_unmount=safe \
        op start timeout=60s op stop timeout=60s \
        op monitor interval=5s timeout=40s on-fail=fence OCF_CHECK_LEVEL=20 clone --no-default-ops
done

change constraint order start topology-clone "then" start hana-clone symmetrical=false
change constraint colocation add vip with Promoted hana-clone score=2000

change property set node-health-strategy=migrate-on-red
change resource create health ocf:aws:instance-health clone
change resource meta health-clone allow-unhealthy-nodes=true failure-timeout=60s

pcs cluster cib-push "$cib" diff-against="$cib.before"
