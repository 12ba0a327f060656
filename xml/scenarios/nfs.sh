#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Makes the configuration of nfs.xml with pcs. docs/sheets/nfs.md has the reasons, and docs/nfs.md
# the steps. Run it once, on one node of a new cluster, after the file system has been created. It
# needs drbd.sh in the same directory.
# Change first: the address in all three places, and the clients' network.
#
# nfs.xml と同じ設定を pcs で作成する。
# 設定理由は docs/ja/sheets/nfs.md に、手順は docs/ja/nfs.md にある。
# ファイルシステムの作成後、新しいクラスターの 1 つのノードで 1 回だけ実行する。
# 同じディレクトリに drbd.sh が必要である。
# 要変更: アドレス (3 か所)、クライアントのネットワーク。
set -eu

name=nfs
# shellcheck source=xml/scenarios/drbd.sh
. "$(dirname "$0")/drbd.sh"

change resource create vip ocf:aws:route-table-vip ip=10.1.0.10 assign_address=false \
    disable_source_dest_check=true op monitor interval=10s timeout=30s --group nfs
change resource create server ocf:heartbeat:nfsserver \
    nfs_shared_infodir=/srv/nfs/state nfs_server_scope=10.1.0.10 nfs_no_notify=true \
    op start timeout=40s op stop timeout=20s op monitor interval=10s timeout=20s --group nfs
change resource create export ocf:heartbeat:exportfs \
    directory=/srv/nfs/data clientspec=10.0.0.0/16 options=rw fsid=1 rmtab_backup=none \
    op start timeout=40s op stop timeout=120s op monitor interval=10s timeout=20s --group nfs
change resource create address ocf:heartbeat:IPaddr2 ip=10.1.0.10 cidr_netmask=32 nic=lo \
    op start timeout=20s op stop timeout=20s op monitor interval=10s timeout=20s --group nfs

change resource meta server failure-timeout=5min
change constraint location server rule score=5000 not_defined 'fail-count-server#monitor_10000' \
    or 'fail-count-server#monitor_10000' lt 3 or defined unknown-vip
change resource meta export failure-timeout=5min
change constraint location export rule score=5000 not_defined 'fail-count-export#monitor_10000' \
    or 'fail-count-export#monitor_10000' lt 3 or defined unknown-vip

pcs cluster cib-push "$cib" diff-against="$cib.before"
