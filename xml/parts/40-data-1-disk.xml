<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="data" value="disk" en="A disk that DRBD replicates between two nodes (default for databases and files)" ja="DRBD で 2 ノード間に複製するディスク (データベースとファイルの既定値)">
  <option name="disk" kind="volume" keys="node" argument="NODE=VOLUME,..." en="An empty volume of the same size on each node: its id, or its device." ja="各ノードの同じサイズの空ボリューム (ID またはデバイス)。"/>
  <option name="directory" kind="path" argument="PATH" en="Where the active node mounts it. Default: /srv/NAME" ja="稼働系ノードでのマウント先。既定値は /srv/NAME。"/>
  <option name="drbd_minor" kind="count" argument="NUMBER" en="0 to 7, for /dev/drbdN and TCP 7789 + N. Default: the lowest free one." ja="0〜7。/dev/drbdN と TCP 7789 + N を使う。既定値は未使用の最小の番号。"/>
  <require name="disk" if="node_count=2 !refuses_disk"/>
  <refuse if="refuses_disk" en="--service {service} cannot use a replicated disk; leave out --data and --disk." ja="--service {service} ではミラーディスクを使えません。--data と --disk を外してください。"/>
  <refuse if="!node_count=2"
    en="A replicated disk is for two nodes, but there are {node_count}. Use a quorum device as the third vote; PostgreSQL can take --data replication."
    ja="ミラーディスクは 2 ノード用ですが、ノードが {node_count} 台あります。3 票目にはクォーラムデバイスを使ってください。PostgreSQL では --data replication も使えます。"/>
  <refuse each="n,v in disk" if="!nodes.{n}" en="--disk: {n} is no node; the nodes are {nodes}." ja="--disk: {n} というノードはありません。ノード: {nodes}"/>
  <refuse each="n,a in nodes" if="!disk.{n}" en="--disk lacks the node {n}." ja="--disk にノード {n} がありません。"/>
  <refuse if="ticket" en="The disk is replicated inside one cluster, so the other region would lack the data; leave out --ticket."
    ja="ディスクは 1 つのクラスター内でだけ複製され、他のリージョンにはデータがありません。--ticket を外してください。"/>
  <add name="packages" value="drbd kmod-drbd kernel"/>
  <set name="directory" value="/srv/{name}"/>
  <!-- The lowest number that no other disk has, with its port. node.sh looks for disks that the cluster does not show. -->
  <set name="minors" value="7=7796 6=7795 5=7794 4=7793 3=7792 2=7791 1=7790 0=7789"/>
  <set name="used_devices" cib="resources//primitive[@id!='{prefix}filesystem']//nvpair[@name='device']"/>
  <set name="minor" each="m,p in minors" value="{m}" if="!used_devices./dev/drbd{m}"/>
  <set name="minor" value="{drbd_minor}" if="drbd_minor"/>
  <set name="own_device" cib="resources//primitive[@id='{prefix}filesystem']//nvpair[@name='device']"/>
  <set name="minor" each="m,p in minors" value="{m}" if="own_device=/dev/drbd{m}"/>
  <add name="fixed" value="drbd_minor"/>
  <refuse if="drbd_minor !minors.{drbd_minor}" en="--drbd-minor {drbd_minor}: allowed are 0 to 7." ja="--drbd-minor {drbd_minor}: 0〜7 を指定してください。"/>
  <refuse if="drbd_minor used_devices./dev/drbd{drbd_minor}" en="--drbd-minor {drbd_minor}: another resource mounts /dev/drbd{drbd_minor}; choose another number."
    ja="--drbd-minor {drbd_minor}: /dev/drbd{drbd_minor} は別のリソースがマウントしています。別の番号を指定してください。"/>
  <refuse if="!minor" en="The cluster has eight replicated disks already." ja="クラスターには、すでに 8 つのミラーディスクがあります。"/>
  <add name="node_ports" value="tcp/{minors.{minor}}"/>
  <set name="former_port" value="{was.port}"/>
  <set name="drbd_files" value="9=drbd.conf 8=drbd-8.4.conf"/>
  <set name="handler" value="9=.9"/>
  <set name="drbd_id" value="1"/>
  <set name="drbd_id" value="0" if="n={first_node}"/>
  <set name="drbd_address" value="{a}"/>
  <set name="drbd_address" value="ipv6 [{a}]" if="a@ipv6"/>

  <resource id="{prefix}volume" agent="ocf:heartbeat:Filesystem" like="volume-check" clone="yes" rank="20"
    en="Fences a node whose volume hangs. It writes beside DRBD, whose own writes also wait for the other node."
    ja="ボリュームが応答しないノードをフェンシングする。DRBD への書き込みは相手ノードも待つため、DRBD の外に書き込む。">
    <param name="device" value="/dev/disk/by-partlabel/{prefix}check"
      en="The check mounts a small partition on the same volume as DRBD."
      ja="DRBD と同じボリュームにある小さなパーティションをマウントする。"/>
    <param name="directory" value="/run/{prefix}volume-check"/>
    <param name="fstype" value="ext4"/>
    <param name="force_clones" value="true"
      en="Each node mounts its own partition."
      ja="各ノードが自分のパーティションをマウントする。"/>
  </resource>
  <resource id="{prefix}drbd" agent="ocf:ocf-aws:drbd" clone="yes" rank="30"
    en="This is `ocf:linbit:drbd`, but does not start on a volume that was restored from a snapshot."
    ja="`ocf:linbit:drbd` と同じだが、スナップショットから復元したボリュームでは起動しない。">
    <param name="drbd_resource" value="{name}"
      en="The disk of `drbd.conf` and its file system, as the set-up has created them."
      ja="構築手順で作成した、`drbd.conf` のディスクとそのファイルシステム。"/>
    <clone-meta name="promotable" value="true"
      en="DRBD runs on both nodes, and the cluster promotes the disk of the active one."
      ja="両ノードで DRBD を動かし、稼働系ノードのディスクをクラスターが昇格させる。"/>
    <clone-meta name="notify" value="true"
      en="The agent of DRBD needs notifications."
      ja="DRBD のエージェントには通知が必要である。"/>
    <op name="start" timeout="240s"/>
    <op name="stop" timeout="100s"/>
    <op name="promote" timeout="90s"/>
    <op name="demote" timeout="90s"/>
    <op name="notify" timeout="90s"/>
    <op name="reload" timeout="30s"/>
    <op name="monitor" interval="10s" timeout="20s" role="Promoted"/>
    <op name="monitor" interval="20s" timeout="20s" role="Unpromoted"/>
  </resource>
  <resource id="{prefix}filesystem" agent="ocf:heartbeat:Filesystem" group="{group}" rank="20"
    en="The cluster mounts the disk on the active node."
    ja="稼働系ノードでディスクをマウントする。">
    <param name="device" value="/dev/drbd{minor}"
      en="The disk of `drbd.conf` and its file system, as the set-up has created them."
      ja="構築手順で作成した、`drbd.conf` のディスクとそのファイルシステム。"/>
    <param name="directory" value="{directory}"/>
    <param name="fstype" value="ext4"/>
    <op name="start" timeout="60s"/>
    <op name="stop" timeout="60s"/>
    <op name="monitor" interval="20s" timeout="40s"
      en="This monitor must not write. Writes to DRBD wait for the fencing of the other node, so it would fail on the only healthy node."
      ja="この監視では書き込まない。DRBD への書き込みは相手ノードのフェンシングを待つため、唯一の正常なノードで監視が失敗してしまう。"/>
  </resource>
  <colocation id="{name}-with-primary" resource="{group}" with="{prefix}drbd-clone" with-role="Promoted" score="INFINITY"
    en="The service starts on the node whose disk is promoted, after the promotion."
    ja="サービスは、ディスクが昇格したノードで、昇格の後に起動する。"/>
  <order id="promote-then-{name}" first="{prefix}drbd-clone" first-action="promote" then="{group}" then-action="start"/>

  <file each="version,file in drbd_files" name="{file}">
    <line text="resource {name} {"/>
    <line text="    device /dev/drbd{minor};"/>
    <line text="    disk /dev/disk/by-partlabel/{prefix}drbd;"
      en="The large partition of the volume. The small one is for the resource `volume`."
      ja="ボリュームの大きい方のパーティション。小さい方はリソース `volume` が使う。"/>
    <line text="    meta-disk internal;"/>
    <line text="    disk {" if="version=8"/>
    <line text="    net {" if="version=9"/>
    <line text="        fencing resource-and-stonith;" if="!asynchronous"
      en="When the replication ends, writes wait until a constraint keeps the other node from being promoted. If that node has left the cluster, they wait until it is fenced."
      ja="レプリケーションが途絶えると、相手ノードの昇格を禁止する制約ができるまで書き込みを止める。相手ノードがクラスターから離脱した場合は、フェンシングの完了まで止める。"/>
    <line text="        c-min-rate 20M;" if="version=8"
      en="With the defaults a resync may stay at 250 KiB/s, even on an idle disk. No failover is possible until it has ended."
      ja="既定値では、ディスクに負荷がなくても再同期が 250 KiB/s にとどまることがある。再同期が終わるまではフェイルオーバーできない。"/>
    <line text="        c-fill-target 1M;" if="version=8"/>
    <line text="    }" if="version=8"/>
    <line text="    net {" if="version=8"/>
    <line text="        protocol C;" if="!asynchronous"
      en="A write is complete once it is on both volumes."
      ja="両方のボリュームに書き込んだ時点で、書き込みを完了する。"/>
    <line text="        protocol A;" if="asynchronous"
      en="A write is complete once it is on the local volume and in the send buffer. Writes go on without the other node."
      ja="ローカルのボリュームと送信バッファーに書き込んだ時点で、書き込みを完了する。相手ノードが停止しても書き込みを続ける。"/>
    <line text="        sndbuf-size 10M;" if="asynchronous"/>
    <line text="        ko-count 3;"
      en="DRBD gives up a standby that has not written a block after 3 x 6 s, instead of 42 s. Times are in tenths of a second."
      ja="待機系が 3 x 6 秒 (既定では 42 秒) 以内にブロックを書き込めなければ、待機系を切り離す。時間の単位は 0.1 秒。"/>
    <line text="        timeout 60;"/>
    <line text="        ping-timeout 20;"
      en="A node may pause for 2 s, instead of 0.5 s, before it loses the connection."
      ja="ノードが一時的に応答しなくても、2 秒 (既定では 0.5 秒) までは接続を維持する。"/>
    <line text="    }" if="!asynchronous"/>
    <line text="    handlers {" if="!asynchronous"/>
    <line text='        fence-peer "/usr/libexec/ocf-aws/drbd-fence-peer /usr/lib/drbd/crm-fence-peer{handler.{version}}.sh --timeout=2000000000 --dc-timeout=2000000000";' if="!asynchronous"
      en="The handler waits for the fencing without a limit, because writes that go on without it are lost if the other node takes over. `drbd-fence-peer` enforces these timeouts, and lets an older handler read the node states of Pacemaker 2.1.7 and later."
      ja="フェンシングを待たずに再開した書き込みは、相手ノードが引き継ぐと失われるため、ハンドラーは無期限に待つ。`drbd-fence-peer` は、このタイムアウト値を強制し、古いハンドラーでも Pacemaker 2.1.7 以降のノード状態を読めるようにする。"/>
    <line text='        unfence-peer "/usr/lib/drbd/crm-unfence-peer{handler.{version}}.sh";' if="!asynchronous"
      en="Removes the constraint when both disks are up to date."
      ja="両方のディスクが最新になると、制約を削除する。"/>
    <line text="    }"/>
    <line each="n,a in nodes" if="version=9" text="    on {n} { node-id {drbd_id}; address {drbd_address}:{minors.{minor}}; }" own="yes"
      en="The address of the node. Its host name stands after `on`."
      ja="ノードのアドレス。`on` の後にはホスト名を書く。"/>
    <line each="n,a in nodes" if="version=8" text="    on {n} { address {drbd_address}:{minors.{minor}}; }" own="yes"
      en="The address of the node. Its host name stands after `on`."
      ja="ノードのアドレス。`on` の後にはホスト名を書く。"/>
    <line text="}"/>
  </file>

  <password name="drbd-secret"/>

  <step of="node" file="disk-facts.sh" rank="3" uses="name prefix minor directory"/>
  <step of="node" file="disk-stop.sh" rank="4" uses="name directory"/>
  <step of="node" file="port-on-disk.sh" rank="6" uses="directory port former_port"/>
  <step of="cluster" file="port-on-disk.sh" rank="10" uses="directory port former_port"/>
  <step of="node" file="disk-volume.sh" rank="40" uses="name prefix disk directory import" en="partitions and DRBD on the volume, only if it is empty" ja="空のボリュームへのパーティションと DRBD の作成"/>
  <step of="node" file="drbd-file.sh" rank="41" uses="name nodes minor minors"/>
  <step of="node" file="drbd-secret.sh" rank="42" uses="name"/>
  <step of="node" file="drbd-start.sh" rank="43" uses="name"/>
  <step of="node" file="disk-retry.sh" rank="90" uses="prefix anchor"/>
  <step of="cluster" file="disk-facts.sh" rank="10" uses="name prefix minor directory"/>
  <step of="cluster" file="disk-adoption.sh" rank="30" uses="name directory port"/>
  <step of="cluster" file="disk.sh" rank="30" uses="name disk directory import regions" en="the file system, only if the disk has none" ja="ファイルシステムの作成 (未作成の場合のみ)"/>
  <step of="cluster" file="drbd-secret.sh" rank="89" uses="name"/>
</part>
