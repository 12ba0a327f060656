<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later

     An NFS server on two nodes, on a disk that DRBD replicates.
     DRBD で複製するディスクを使う、2 ノードの NFS サーバー。

     docs/nfs.md has the steps before and after, and docs/sheets/nfs.md all settings as a table.
     Change what is marked "own", and load this file into a new cluster:
     前後の手順は docs/ja/nfs.md に、全設定の一覧は docs/ja/sheets/nfs.md にある。
     「要変更」の箇所を変更し、新しいクラスターで次のように読み込む。

         pcs cluster cib-push nfs.xml scope=configuration -->
<cib crm_feature_set="3.1.0" validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cluster-options">
        <!-- Another node takes over only after the lost one is fenced, so the service never runs
             twice.
             応答しないノードをフェンシングしてから引き継ぎ、サービスの二重起動を防ぐ。 -->
        <nvpair id="cluster-stonith-enabled" name="stonith-enabled" value="true"/>
        <!-- Fencing never gives up. By default the cluster waits a quarter of an hour after ten
             failed attempts.
             フェンシングを成功するまで続ける。
             既定値では、10 回失敗すると 15 分間中断する。 -->
        <nvpair id="cluster-stonith-max-attempts" name="stonith-max-attempts" value="INFINITY"/>
        <!-- When the nodes lose each other, the node with the lower priority is fenced first. A
             takeover from the active node is delayed by as much, so 5 s is only a little more than
             the other node needs to request the stop from EC2.
             ノード間の通信断では、優先度の低いノードを先にフェンシングする。
             稼働系ノードの故障時は、引き継ぎがこの時間だけ遅れる。
             そのため、残る側が EC2 に停止を要求するまでの時間より少し長い 5 秒とする。 -->
        <nvpair id="cluster-priority-fencing-delay" name="priority-fencing-delay" value="5s"/>
        <!-- Services leave a node before AWS stops its instance, if another node can take them.
             AWS がインスタンスを停止する前に、引き継げるノードがあればサービスを移動させる。 -->
        <nvpair id="options-health" name="node-health-strategy" value="migrate-on-red"/>
      </cluster_property_set>
    </crm_config>

    <nodes>
      <!-- own: The names and numbers of the nodes, as in corosync.conf.
           要変更: corosync.conf と同じノード名とノード ID。 -->
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>

    <resources>
      <!-- Stops the instance of a lost node. One device fences all nodes of the VPC.
           応答しないノードのインスタンスを停止する。
           1 つのデバイスで、VPC 内の全ノードをフェンシングする。 -->
      <primitive id="fence" class="stonith" type="fence_ec2_instance">
        <instance_attributes id="fence-attributes">
          <!-- The agent waits until EC2 says that the instance has stopped, which may take minutes.
               エージェントは、EC2 がインスタンスの停止を報告するまで待つ。
               数分かかることがある。 -->
          <nvpair id="fence-pcmk-reboot-timeout" name="pcmk_reboot_timeout" value="180s"/>
        </instance_attributes>
        <operations>
          <!-- The start calls the API of EC2, and has time to retry.
               起動時に EC2 の API を呼び出すため、再試行の時間を見込む。 -->
          <op id="fence-start" name="start" interval="0s" timeout="60s"/>
          <!-- The monitor shows a device that no longer works before it is needed.
               デバイスが使えなくなったことを、フェンシングが必要になる前に検出する。 -->
          <op id="fence-monitor" name="monitor" interval="60s" timeout="60s"/>
        </operations>
      </primitive>

      <!-- The check runs on each node.
           全ノードで監視する。 -->
      <clone id="volume-clone">
        <!-- Fences a node whose volume hangs. It writes beside DRBD, whose own writes also wait for
             the other node.
             ボリュームが応答しないノードをフェンシングする。
             DRBD への書き込みは相手ノードも待つため、DRBD の外に書き込む。 -->
        <primitive id="volume" class="ocf" provider="heartbeat" type="Filesystem">
          <instance_attributes id="volume-attributes">
            <!-- The check mounts a small partition on the same volume as DRBD.
                 DRBD と同じボリュームにある小さなパーティションをマウントする。 -->
            <nvpair id="volume-device" name="device" value="/dev/disk/by-partlabel/check"/>
            <nvpair id="volume-directory" name="directory" value="/run/volume-check"/>
            <nvpair id="volume-fstype" name="fstype" value="ext4"/>
            <!-- Each node mounts its own partition.
                 各ノードが自分のパーティションをマウントする。 -->
            <nvpair id="volume-force-clones" name="force_clones" value="true"/>
          </instance_attributes>
          <operations>
            <!-- The timeout that the agent recommends.
                 エージェントが推奨するタイムアウト。 -->
            <op id="volume-start" name="start" interval="0s" timeout="60s"/>
            <op id="volume-stop" name="stop" interval="0s" timeout="60s"/>
            <!-- Level 20 writes a file. Even a busy volume must answer within the timeout. The node
                 is fenced at once, because a stop of the service would hang.
                 レベル 20 の監視はファイルを書き込む。
                 タイムアウトは、高負荷のボリュームでも応答できる長さにする。
                 サービスの停止処理は終わらないため、失敗したら直ちにフェンシングする。 -->
            <op id="volume-monitor" name="monitor" interval="5s" timeout="40s" on-fail="fence">
              <instance_attributes id="volume-monitor-attributes">
                <nvpair id="volume-monitor-OCF-CHECK-LEVEL" name="OCF_CHECK_LEVEL" value="20"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
      </clone>

      <!-- DRBD runs on both nodes, and the cluster promotes the disk of the active one.
           両ノードで DRBD を動かし、稼働系ノードのディスクをクラスターが昇格させる。 -->
      <clone id="drbd-clone">
        <meta_attributes id="drbd-clone-meta">
          <nvpair id="drbd-clone-promotable" name="promotable" value="true"/>
          <!-- The agent of DRBD needs notifications.
               DRBD のエージェントには通知が必要である。 -->
          <nvpair id="drbd-clone-notify" name="notify" value="true"/>
        </meta_attributes>
        <primitive id="drbd" class="ocf" provider="linbit" type="drbd">
          <instance_attributes id="drbd-attributes">
            <!-- The disk of `drbd.conf` and its file system, as the set-up has created them.
                 構築手順で作成した、`drbd.conf` のディスクとそのファイルシステム。 -->
            <nvpair id="drbd-drbd-resource" name="drbd_resource" value="nfs"/>
          </instance_attributes>
          <operations>
            <op id="drbd-start" name="start" interval="0s" timeout="240s"/>
            <op id="drbd-stop" name="stop" interval="0s" timeout="100s"/>
            <op id="drbd-promote" name="promote" interval="0s" timeout="90s"/>
            <op id="drbd-demote" name="demote" interval="0s" timeout="90s"/>
            <op id="drbd-notify" name="notify" interval="0s" timeout="90s"/>
            <op id="drbd-reload" name="reload" interval="0s" timeout="30s"/>
            <!-- A failure is noticed within one interval. The timeout is the one that the agent
                 recommends.
                 障害を 1 間隔以内に検知する。
                 タイムアウトはエージェントの推奨値。 -->
            <op id="drbd-monitor-promoted" name="monitor" interval="10s" timeout="20s" role="Promoted"/>
            <op id="drbd-monitor-unpromoted" name="monitor" interval="20s" timeout="20s" role="Unpromoted"/>
          </operations>
        </primitive>
      </clone>

      <!-- The routes move first, because EC2 may take longer than the server's grace period, in
           which clients must claim their locks. The address comes last and leaves first: a client
           that reaches a server without the export gets an error (`ESTALE`) instead of waiting.
           ルートは最初に切り替える。
           クライアントがロックを取り戻せる猶予期間より、EC2 の応答が遅れることがあるためである。
           アドレスは最後に付け、最初に外す。
           エクスポートのないサーバーに接続したクライアントは、待機せずにエラー (`ESTALE`) になる。 -->
      <group id="nfs">
        <meta_attributes id="nfs-meta">
          <!-- With `priority-fencing-delay`, the node that runs this group survives.
               `priority-fencing-delay` により、このグループのあるノードを残す。 -->
          <nvpair id="nfs-priority" name="priority" value="10"/>
        </meta_attributes>
        <!-- The cluster mounts the disk on the active node.
             稼働系ノードでディスクをマウントする。 -->
        <primitive id="filesystem" class="ocf" provider="heartbeat" type="Filesystem">
          <instance_attributes id="filesystem-attributes">
            <nvpair id="filesystem-device" name="device" value="/dev/drbd0"/>
            <nvpair id="filesystem-directory" name="directory" value="/srv/nfs"/>
            <nvpair id="filesystem-fstype" name="fstype" value="ext4"/>
          </instance_attributes>
          <operations>
            <op id="filesystem-start" name="start" interval="0s" timeout="60s"/>
            <op id="filesystem-stop" name="stop" interval="0s" timeout="60s"/>
            <!-- This monitor must not write. Writes to DRBD wait for the fencing of the other node,
                 so it would fail on the only healthy node.
                 この監視では書き込まない。
                 DRBD への書き込みは相手ノードのフェンシングを待つため、唯一の正常なノードで監視が失敗してしまう。 -->
            <op id="filesystem-monitor" name="monitor" interval="20s" timeout="40s"/>
          </operations>
        </primitive>
        <!-- The virtual IP address. The agent leads the routes of the VPC to the node that has it.
             仮想 IP アドレス。
             VPC のルートを、このリソースのあるノードに向ける。 -->
        <primitive id="vip" class="ocf" provider="aws" type="route-table-vip">
          <instance_attributes id="vip-attributes">
            <!-- own: An address outside the networks of the VPC, for which the route tables have a
                 route.
                 要変更: VPC のネットワークに含まれないアドレス。
                 ルートテーブルに、このアドレスへのルートを作成しておく。 -->
            <nvpair id="vip-ip" name="ip" value="10.1.0.10"/>
            <!-- The resource `address` adds the address when the server is ready. On `lo` it needs
                 no name of an interface, and no network manager removes it.
                 アドレスは、サーバーの準備ができてからリソース `address` が付与する。
                 `lo` に付与すればインターフェイス名が不要で、ネットワーク管理サービスに削除されることもない。 -->
            <nvpair id="vip-assign-address" name="assign_address" value="false"/>
            <!-- The agent turns the source/destination check off. While it is on, AWS drops all
                 packets to the address.
                 エージェントが送信元/送信先チェックを無効にする。
                 有効な間は、このアドレス宛のパケットを AWS がすべて破棄する。 -->
            <nvpair id="vip-disable-source-dest-check" name="disable_source_dest_check" value="true"/>
          </instance_attributes>
          <operations>
            <op id="vip-start" name="start" interval="0s" timeout="180s"/>
            <op id="vip-stop" name="stop" interval="0s" timeout="30s"/>
            <!-- Each monitor reads the routes. An outage of the AWS API does not stop the resource.
                 監視のたびにルートを読み取る。
                 AWS の API の障害では、リソースを停止しない。 -->
            <op id="vip-monitor" name="monitor" interval="10s" timeout="30s"/>
            <op id="vip-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
          </operations>
        </primitive>
        <!-- The cluster starts the NFS server instead of systemd.
             NFS サーバーは、systemd ではなくクラスターが起動する。 -->
        <primitive id="server" class="ocf" provider="heartbeat" type="nfsserver">
          <instance_attributes id="server-attributes">
            <!-- The list of clients moves with the data. Without it they cannot claim their locks
                 on the other node.
                 クライアントの一覧をデータと一緒に移す。
                 これがないと、もう一方のノードでロックを取り戻せない。 -->
            <nvpair id="server-nfs-shared-infodir" name="nfs_shared_infodir" value="/srv/nfs/state"/>
            <!-- own: The virtual IP address, as the name by which clients recognize the server.
                 With a different name on each node they do not claim their locks.
                 要変更: クライアントがサーバーを識別する名前で、仮想 IP アドレスを使う。
                 ノードごとに異なると、クライアントはロックを取り戻そうとしない。 -->
            <nvpair id="server-nfs-server-scope" name="nfs_server_scope" value="10.1.0.10"/>
            <!-- Only clients of NFS 3 need notifications.
                 通知が必要なのは NFS 3 のクライアントだけである。 -->
            <nvpair id="server-nfs-no-notify" name="nfs_no_notify" value="true"/>
          </instance_attributes>
          <meta_attributes id="server-meta">
            <!-- Failures of the service are counted together if they are up to this far apart.
                 この時間以内の間隔で続いたサービスの故障は、通算して数える。 -->
            <nvpair id="server-failure" name="failure-timeout" value="5min"/>
          </meta_attributes>
          <operations>
            <op id="server-start" name="start" interval="0s" timeout="40s"/>
            <op id="server-stop" name="stop" interval="0s" timeout="20s"/>
            <op id="server-monitor" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <!-- Clients read and write this directory on the replicated disk.
             レプリケーションディスク上のこのディレクトリを、読み書き可能で公開する。 -->
        <primitive id="export" class="ocf" provider="heartbeat" type="exportfs">
          <instance_attributes id="export-attributes">
            <nvpair id="export-directory" name="directory" value="/srv/nfs/data"/>
            <!-- own: The network of the clients.
                 要変更: クライアントのネットワーク。 -->
            <nvpair id="export-clientspec" name="clientspec" value="10.0.0.0/16"/>
            <nvpair id="export-options" name="options" value="rw"/>
            <!-- Open files stay valid on the other node. Each export needs its own number.
                 開いているファイルを、もう一方のノードでも有効にする。
                 エクスポートごとに別の番号を付ける。 -->
            <nvpair id="export-fsid" name="fsid" value="1"/>
            <!-- Only NFS 3 needs this copy. Each monitor would write it to DRBD, and fail while
                 writes wait for the fencing of the other node.
                 このコピーが必要なのは NFS 3 だけである。
                 有効にすると監視のたびに DRBD に書き込むため、相手ノードのフェンシングを待つ間に監視が失敗する。 -->
            <nvpair id="export-rmtab-backup" name="rmtab_backup" value="none"/>
          </instance_attributes>
          <meta_attributes id="export-meta">
            <nvpair id="export-failure" name="failure-timeout" value="5min"/>
          </meta_attributes>
          <operations>
            <op id="export-start" name="start" interval="0s" timeout="40s"/>
            <op id="export-stop" name="stop" interval="0s" timeout="120s"/>
            <op id="export-monitor" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="address-attributes">
            <!-- own: The address of `vip`.
                 要変更: `vip` と同じアドレス。 -->
            <nvpair id="address-ip" name="ip" value="10.1.0.10"/>
            <nvpair id="address-cidr-netmask" name="cidr_netmask" value="32"/>
            <nvpair id="address-nic" name="nic" value="lo"/>
          </instance_attributes>
          <operations>
            <op id="address-start" name="start" interval="0s" timeout="20s"/>
            <op id="address-stop" name="stop" interval="0s" timeout="20s"/>
            <op id="address-monitor" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
      </group>

      <!-- Each node checks for `ocf-aws status` whether it could take over, and watches the events
           that AWS announces.
           各ノードが、引き継げる状態かどうかを `ocf-aws status` のために確認し、AWS が予告するイベントを監視する。 -->
      <clone id="health-clone">
        <primitive id="health" class="ocf" provider="aws" type="instance-health">
          <operations>
            <op id="health-start" name="start" interval="0s" timeout="60s"/>
            <op id="health-stop" name="stop" interval="0s" timeout="30s"/>
            <!-- The first monitor follows events and changes. The second one repeats all checks at
                 AWS.
                 1 つ目の監視はイベントと変更を検知する。
                 2 つ目の監視は、AWS に対するすべての確認をやり直す。 -->
            <op id="health-monitor" name="monitor" interval="10s" timeout="30s"/>
            <op id="health-deep" name="monitor" interval="600s" timeout="120s">
              <instance_attributes id="health-deep-attributes">
                <nvpair id="health-deep-level" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
            <op id="health-reload" name="reload-agent" interval="0s" timeout="60s"/>
          </operations>
        </primitive>
        <meta_attributes id="health-clone-meta">
          <!-- The resource stays on a node with an event, so that it notices when the event is
               over.
               イベントの終了を検知できるように、イベントのあるノードでもこのリソースは停止しない。 -->
          <nvpair id="health-clone-unhealthy" name="allow-unhealthy-nodes" value="true"/>
        </meta_attributes>
      </clone>
    </resources>

    <constraints>
      <!-- The service starts on the node whose disk is promoted, after the promotion.
           サービスは、ディスクが昇格したノードで、昇格の後に起動する。 -->
      <rsc_colocation id="nfs-with-primary" rsc="nfs" rsc-role="Started" with-rsc="drbd-clone"
                      with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_order id="promote-then-nfs" first="drbd-clone" first-action="promote" then="nfs"
                 then-action="start"/>
      <!-- The third failure on a node moves the service, if another node can take it. The number in
           the name of the fail count must be the interval of the monitor in milliseconds.
           同じノードで 3 回故障すると、引き継げるノードがあればサービスを移動させる。
           失敗回数の属性名にある数値は、監視間隔 (ミリ秒) と一致させる。 -->
      <rsc_location id="server-leaves-failing-node" rsc="server">
        <rule id="server-failures-rule" score="5000" boolean-op="or">
          <expression id="server-never-failed" attribute="fail-count-server#monitor_10000"
                      operation="not_defined"/>
          <expression id="server-seldom-failed" attribute="fail-count-server#monitor_10000"
                      operation="lt" value="3"/>
          <expression id="server-unknown-vip" attribute="unknown-vip" operation="defined"/>
        </rule>
      </rsc_location>
      <rsc_location id="export-leaves-failing-node" rsc="export">
        <rule id="export-failures-rule" score="5000" boolean-op="or">
          <expression id="export-never-failed" attribute="fail-count-export#monitor_10000"
                      operation="not_defined"/>
          <expression id="export-seldom-failed" attribute="fail-count-export#monitor_10000"
                      operation="lt" value="3"/>
          <expression id="export-unknown-vip" attribute="unknown-vip" operation="defined"/>
        </rule>
      </rsc_location>
    </constraints>

    <rsc_defaults>
      <meta_attributes id="defaults-meta">
        <!-- A healthy service stays where it is when a node comes back or a fence device fails.
             ノードの復帰やフェンスデバイスの失敗では、正常なサービスを移動させない。 -->
        <nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="100"/>
        <!-- After this time the cluster tries again what has failed, for example in an outage of
             the AWS API.
             AWS の API の障害などで失敗した操作を、この時間の後に再試行する。 -->
        <nvpair id="defaults-failure-timeout" name="failure-timeout" value="60s"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
