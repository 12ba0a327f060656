#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# The part that nfs.sh and drbd-postgresql.sh have in common: fencing, the check of the volumes, the
# replicated disk, and a group that begins with its file system.
#
# These scripts read this file from their own directory. They set $name, add their service and its
# address to the group of that name with change(), and load the result.
#
# nfs.sh と drbd-postgresql.sh の共通部分 (フェンシング、ボリュームの監視、ディスク、ファイルシステム)。
# 両スクリプトが同じディレクトリから読み込むため、直接は実行しない。
set -eu

: "${name:?"do not run this file; run nfs.sh or drbd-postgresql.sh"}"

cib=$(mktemp)
trap 'rm -f "$cib" "$cib.before"' EXIT
pcs cluster cib "$cib"
cp "$cib" "$cib.before"

change() {
    pcs -f "$cib" "$@"
}

change property set stonith-enabled=true stonith-max-attempts=INFINITY \
    priority-fencing-delay=5s
change resource defaults update resource-stickiness=100 failure-timeout=60s

change stonith create fence fence_ec2_instance pcmk_reboot_timeout=180s \
    op start timeout=60s op monitor interval=60s timeout=60s

change resource create volume ocf:heartbeat:Filesystem \
    device=/dev/disk/by-partlabel/check directory=/run/volume-check fstype=ext4 force_clones=true \
    op start timeout=60s op stop timeout=60s \
    op monitor interval=5s timeout=40s OCF_CHECK_LEVEL=20 on-fail=fence \
    clone

change resource create drbd ocf:linbit:drbd drbd_resource="$name" \
    op start timeout=240s op stop timeout=100s op promote timeout=90s op demote timeout=90s \
    op notify timeout=90s op reload timeout=30s \
    op monitor interval=10s timeout=20s role=Promoted \
    op monitor interval=20s timeout=20s role=Unpromoted \
    promotable
change resource meta drbd-clone notify=true

change resource create filesystem ocf:heartbeat:Filesystem \
    device=/dev/drbd0 directory="/srv/$name" fstype=ext4 \
    op start timeout=60s op stop timeout=60s op monitor interval=20s timeout=40s --group "$name"
change resource meta "$name" priority=10

change constraint colocation add "$name" with Promoted drbd-clone
change constraint order promote drbd-clone "then" start "$name"

change property set node-health-strategy=migrate-on-red
change resource create health ocf:aws:instance-health clone
change resource meta health-clone allow-unhealthy-nodes=true
