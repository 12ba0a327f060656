#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Makes the configuration of sap-ascs-ers.xml with pcs. docs/sheets/sap-ascs-ers.md has the reasons,
# and docs/sap-ascs-ers.md the steps. Run it once, on one node of a new cluster of RHEL, when both
# instances are installed.
# Change first: the addresses, and SID, instance numbers and virtual host names in the instances'
# names.
#
# sap-ascs-ers.xml と同じ設定を pcs で作成する。
# 設定理由は docs/ja/sheets/sap-ascs-ers.md に、手順は docs/ja/sap-ascs-ers.md にある。
# 両インスタンスのインストール後、RHEL の新しいクラスターの 1 つのノードで 1 回だけ実行する。
# 要変更: アドレス、インスタンス名に含まれる SID、インスタンス番号、仮想ホスト名。
set -eu

cib=$(mktemp)
trap 'rm -f "$cib" "$cib.before"' EXIT
pcs cluster cib "$cib"
cp "$cib" "$cib.before"

change() {
    pcs -f "$cib" "$@"
}

# Create the group $1 for the instance $2 with the address $3.
# インスタンス $2 とアドレス $3 のグループ $1 を作成する。
create_group() {
    change resource create "$1-vip" ocf:aws:route-table-vip ip="$3" disable_source_dest_check=true \
        op monitor interval=10s timeout=30s meta failure-timeout=60s
    # pcs adds a monitor to a resource that has none, so this one is disabled instead.
    # 監視のないリソースには pcs が監視を追加するため、無効にした監視を設定する。
    change resource create "$1-sapstartsrv" ocf:heartbeat:SAPStartSrv InstanceName="$2" \
        op start timeout=60s op stop timeout=60s op monitor interval=0s timeout=20s enabled=false \
        --no-default-ops
    change resource create "$1-instance" ocf:heartbeat:SAPInstance InstanceName="$2" \
        START_PROFILE="/usr/sap/${2%%_*}/SYS/profile/$2" AUTOMATIC_RECOVER=false MINIMAL_PROBE=true \
        op start timeout=600s op stop timeout=240s \
        op monitor interval=11s timeout=60s on-fail=restart --no-default-ops
    change resource group add "$1" "$1-vip" "$1-sapstartsrv" "$1-instance"
}

change property set stonith-enabled=true stonith-max-attempts=INFINITY \
    priority-fencing-delay=5s
change resource defaults update resource-stickiness=1 migration-threshold=3 failure-timeout=600s

change stonith create fence fence_ec2_instance pcmk_reboot_timeout=180s \
    op start timeout=60s op monitor interval=60s timeout=60s meta failure-timeout=60s

create_group ascs HA1_ASCS00_sapascs 10.1.0.10
change resource meta ascs resource-stickiness=3000
change resource meta ascs-instance resource-stickiness=5000 priority=100

create_group ers HA1_ERS10_sapers 10.1.0.11
change resource update ers-instance IS_ERS=true

change constraint colocation add ers with ascs score=-5000
change constraint order start ascs-instance "then" stop ers-instance kind=Optional symmetrical=false

change property set node-health-strategy=migrate-on-red
change resource create health ocf:aws:instance-health clone
change resource meta health-clone allow-unhealthy-nodes=true

pcs cluster cib-push "$cib" diff-against="$cib.before"
