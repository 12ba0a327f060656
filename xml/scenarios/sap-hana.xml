<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later

     SAP HANA on two nodes with system replication.
     システムレプリケーションを使う、2 ノードの SAP HANA。

     docs/sap-hana.md has the steps before and after, and docs/sheets/sap-hana.md all settings as a
     table. Change what is marked "own", and load this file into a new cluster:
     前後の手順は docs/ja/sap-hana.md に、全設定の一覧は docs/ja/sheets/sap-hana.md にある。
     「要変更」の箇所を変更し、新しいクラスターで次のように読み込む。

         cibadmin -R -o configuration -x sap-hana.xml -->
<cib crm_feature_set="3.1.0" validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <!-- Another node takes over only after the lost one is fenced, so the service never runs
             twice.
             応答しないノードをフェンシングしてから引き継ぎ、サービスの二重起動を防ぐ。 -->
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <!-- Fencing never gives up. By default the cluster waits a quarter of an hour after ten
             failed attempts.
             フェンシングを成功するまで続ける。
             既定値では、10 回失敗すると 15 分間中断する。 -->
        <nvpair id="cib-bootstrap-options-stonith-max-attempts" name="stonith-max-attempts"
                value="INFINITY"/>
        <!-- When the nodes lose each other, the node of the secondary is fenced first. SUSE's
             example has 30 s, which must exceed the delay of its SBD device; this fence device has
             no delay.
             ノード間の通信断では、セカンダリーのノードを先にフェンシングする。
             SUSE の設定例の 30 秒は SBD デバイスの遅延より長くするための値で、このフェンスデバイスには遅延がない。 -->
        <nvpair id="cib-bootstrap-options-priority-fencing-delay" name="priority-fencing-delay"
                value="5s"/>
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
          <nvpair id="fence-attributes-pcmk_reboot_timeout" name="pcmk_reboot_timeout" value="180s"/>
        </instance_attributes>
        <meta_attributes id="fence-meta">
          <!-- The resource is tried again soon after an outage of the AWS API.
               AWS の API の障害が終わると、間もなく自動で再試行する。 -->
          <nvpair id="fence-meta-failure-timeout" name="failure-timeout" value="60s"/>
        </meta_attributes>
        <operations>
          <!-- The start calls the API of EC2, and has time to retry.
               起動時に EC2 の API を呼び出すため、再試行の時間を見込む。 -->
          <op id="fence-start" name="start" interval="0s" timeout="60s"/>
          <!-- The monitor shows a device that no longer works before it is needed.
               デバイスが使えなくなったことを、フェンシングが必要になる前に検出する。 -->
          <op id="fence-monitor" name="monitor" interval="60s" timeout="60s"/>
        </operations>
      </primitive>

      <!-- Reports the state of HANA's replication on each node.
           各ノードで、HANA のレプリケーションの状態を収集する。 -->
      <clone id="topology-clone">
        <meta_attributes id="topology-clone-meta">
          <!-- An instance waits only for the other clone's instance on its own node.
               各インスタンスは、同じノードにある相手のクローンのインスタンスだけを待つ。 -->
          <nvpair id="topology-clone-meta-interleave" name="interleave" value="true"/>
        </meta_attributes>
        <primitive id="topology" class="ocf" provider="heartbeat" type="SAPHanaTopology">
          <instance_attributes id="topology-attributes">
            <!-- own: The SID and the instance number of HANA.
                 要変更: HANA の SID とインスタンス番号。 -->
            <nvpair id="topology-attributes-SID" name="SID" value="HA1"/>
            <nvpair id="topology-attributes-InstanceNumber" name="InstanceNumber" value="00"/>
          </instance_attributes>
          <operations>
            <!-- The values of the man page of SAPHanaSR. The example of SAPHanaSR-angi monitors
                 every 50 s, and gives the start 3600 s.
                 SAPHanaSR の man ページの値。
                 SAPHanaSR-angi の設定例では、監視間隔は 50 秒、起動のタイムアウトは 3600 秒である。 -->
            <op id="topology-start" name="start" interval="0s" timeout="600s"/>
            <op id="topology-stop" name="stop" interval="0s" timeout="300s"/>
            <op id="topology-monitor" name="monitor" interval="10s" timeout="600s"/>
          </operations>
        </primitive>
      </clone>

      <!-- The database runs on each node, and the cluster promotes one of them.
           全ノードでデータベースを動かし、そのうち 1 つをクラスターが昇格させる。 -->
      <clone id="hana-clone">
        <meta_attributes id="hana-clone-meta">
          <nvpair id="hana-clone-meta-promotable" name="promotable" value="true"/>
          <nvpair id="hana-clone-meta-interleave" name="interleave" value="true"/>
          <!-- The cluster takes over running databases without a restart. The set-up removes this
               attribute.
               稼働中のデータベースを、再起動せずにクラスターの管理下に入れる。
               この属性は構築手順の中で削除する。 -->
          <nvpair id="hana-clone-meta-maintenance" name="maintenance" value="true"/>
        </meta_attributes>
        <!-- own: On SLES the provider of the HANA agents is `suse`. In SAPHanaSR-angi and
             sap-hana-ha this agent is `SAPHanaController`.
             要変更: SLES では、HANA のエージェントのプロバイダーは `suse` である。
             SAPHanaSR-angi と sap-hana-ha では、このエージェントの名前は `SAPHanaController` である。 -->
        <primitive id="hana" class="ocf" provider="heartbeat" type="SAPHana">
          <instance_attributes id="hana-attributes">
            <!-- own: The SID and the instance number of HANA.
                 要変更: HANA の SID とインスタンス番号。 -->
            <nvpair id="hana-attributes-SID" name="SID" value="HA1"/>
            <nvpair id="hana-attributes-InstanceNumber" name="InstanceNumber" value="00"/>
            <!-- When the primary fails, the secondary takes over. A restart would take longer,
                 because HANA loads its data into memory.
                 プライマリーに障害が起きると、セカンダリーがテイクオーバーする。
                 再起動では、データをメモリーに読み込む分だけ時間がかかる。 -->
            <nvpair id="hana-attributes-PREFER_SITE_TAKEOVER" name="PREFER_SITE_TAKEOVER" value="true"/>
            <!-- The former primary becomes the secondary by itself, and its data is overwritten.
                 With `false` you register it with `hdbnsutil -sr_register`.
                 元のプライマリーが自動でセカンダリーになり、そのデータは上書きされる。
                 `false` の場合は、`hdbnsutil -sr_register` で手動登録する。 -->
            <nvpair id="hana-attributes-AUTOMATED_REGISTER" name="AUTOMATED_REGISTER" value="true"/>
            <!-- After the loss of the primary's node, its database becomes the secondary when two
                 hours have passed. Until then you can decide which data to keep. This is the
                 agent's default; the example of SAPHanaSR-angi has 600.
                 プライマリーのノードが失われた場合、そのデータベースは 2 時間後にセカンダリーとして登録される。
                 その間に、どちらのデータを残すか判断できる。
                 エージェントの既定値で、SAPHanaSR-angi の設定例では 600 である。 -->
            <nvpair id="hana-attributes-DUPLICATE_PRIMARY_TIMEOUT" name="DUPLICATE_PRIMARY_TIMEOUT"
                    value="7200"/>
          </instance_attributes>
          <meta_attributes id="hana-meta">
            <!-- `priority-fencing-delay` needs a priority. The promoted instance counts one more.
                 `priority-fencing-delay` に必要な優先度。
                 昇格したインスタンスには 1 が加算される。 -->
            <nvpair id="hana-meta-priority" name="priority" value="100"/>
          </meta_attributes>
          <operations>
            <!-- A large database takes long to start, to stop and to take over. The example of
                 SAPHanaSR-angi gives the promotion 900 s.
                 大きなデータベースは、起動、停止、テイクオーバーに時間がかかる。
                 SAPHanaSR-angi の設定例では、昇格のタイムアウトは 900 秒である。 -->
            <op id="hana-start" name="start" interval="0s" timeout="3600s"/>
            <op id="hana-stop" name="stop" interval="0s" timeout="3600s"/>
            <op id="hana-promote" name="promote" interval="0s" timeout="3600s"/>
            <op id="hana-demote" name="demote" interval="0s" timeout="320s"/>
            <!-- The values of SUSE's example. Pacemaker needs different intervals for the two
                 roles.
                 SUSE の設定例の値。
                 Pacemaker では、ロールごとに異なる監視間隔が必要である。 -->
            <op id="hana-monitor-promoted" name="monitor" interval="60s" timeout="700s"
                role="Promoted"/>
            <op id="hana-monitor-unpromoted" name="monitor" interval="61s" timeout="700s"
                role="Unpromoted"/>
          </operations>
        </primitive>
      </clone>

      <!-- The virtual IP address. The agent leads the routes of the VPC to the node that has it.
           仮想 IP アドレス。
           VPC のルートを、このリソースのあるノードに向ける。 -->
      <primitive id="vip" class="ocf" provider="aws" type="route-table-vip">
        <instance_attributes id="vip-attributes">
          <!-- own: An address outside the networks of the VPC, for which the route tables have a
               route.
               要変更: VPC のネットワークに含まれないアドレス。
               ルートテーブルに、このアドレスへのルートを作成しておく。 -->
          <nvpair id="vip-attributes-ip" name="ip" value="10.1.0.10"/>
          <!-- The agent turns the source/destination check off. While it is on, AWS drops all
               packets to the address.
               エージェントが送信元/送信先チェックを無効にする。
               有効な間は、このアドレス宛のパケットを AWS がすべて破棄する。 -->
          <nvpair id="vip-attributes-disable_source_dest_check" name="disable_source_dest_check"
                  value="true"/>
        </instance_attributes>
        <meta_attributes id="vip-meta">
          <nvpair id="vip-meta-failure-timeout" name="failure-timeout" value="60s"/>
        </meta_attributes>
        <operations>
          <!-- The timeout that the agent recommends.
               エージェントが推奨するタイムアウト。 -->
          <op id="vip-start" name="start" interval="0s" timeout="180s"/>
          <op id="vip-stop" name="stop" interval="0s" timeout="30s"/>
          <!-- Each monitor reads the routes. An outage of the AWS API does not stop the resource.
               監視のたびにルートを読み取る。
               AWS の API の障害では、リソースを停止しない。 -->
          <op id="vip-monitor" name="monitor" interval="10s" timeout="30s"/>
          <op id="vip-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
        </operations>
      </primitive>

      <!-- The check runs on each node.
           全ノードで監視する。 -->
      <clone id="data-check-clone">
        <!-- Fences a node whose volume hangs, which the monitor of the database notices late or
             never.
             ボリュームが応答しないノードをフェンシングする。
             データベースの監視では、検知できないか、検知が遅れる。 -->
        <primitive id="data-check" class="ocf" provider="heartbeat" type="Filesystem">
          <instance_attributes id="data-check-attributes">
            <!-- own: The mount point of the volume, which the operating system mounts.
                 要変更: OS がマウントするボリュームのマウントポイント。 -->
            <nvpair id="data-check-attributes-device" name="device" value="/hana/data"/>
            <!-- The check writes through a bind mount, so the cluster never unmounts the volume
                 itself.
                 バインドマウントを通して書き込むため、クラスターがボリューム自体をアンマウントすることはない。 -->
            <nvpair id="data-check-attributes-directory" name="directory" value="/run/data-check"/>
            <nvpair id="data-check-attributes-fstype" name="fstype" value="none"/>
            <nvpair id="data-check-attributes-options" name="options" value="bind"/>
            <!-- Otherwise a stop could kill all processes that use the volume.
                 指定しないと、停止時にボリュームを使うすべてのプロセスを強制終了するおそれがある。 -->
            <nvpair id="data-check-attributes-force_unmount" name="force_unmount" value="safe"/>
          </instance_attributes>
          <operations>
            <op id="data-check-start" name="start" interval="0s" timeout="60s"/>
            <op id="data-check-stop" name="stop" interval="0s" timeout="60s"/>
            <!-- Level 20 writes a file. Even a busy volume must answer within the timeout. The node
                 is fenced at once, because a stop of the service would hang.
                 レベル 20 の監視はファイルを書き込む。
                 タイムアウトは、高負荷のボリュームでも応答できる長さにする。
                 サービスの停止処理は終わらないため、失敗したら直ちにフェンシングする。 -->
            <op id="data-check-monitor" name="monitor" interval="5s" timeout="40s" on-fail="fence">
              <instance_attributes id="data-check-monitor-attributes">
                <nvpair id="data-check-monitor-attributes-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL"
                        value="20"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
      </clone>

      <clone id="log-check-clone">
        <primitive id="log-check" class="ocf" provider="heartbeat" type="Filesystem">
          <instance_attributes id="log-check-attributes">
            <!-- own: The mount point of the volume, which the operating system mounts.
                 要変更: OS がマウントするボリュームのマウントポイント。 -->
            <nvpair id="log-check-attributes-device" name="device" value="/hana/log"/>
            <nvpair id="log-check-attributes-directory" name="directory" value="/run/log-check"/>
            <nvpair id="log-check-attributes-fstype" name="fstype" value="none"/>
            <nvpair id="log-check-attributes-options" name="options" value="bind"/>
            <nvpair id="log-check-attributes-force_unmount" name="force_unmount" value="safe"/>
          </instance_attributes>
          <operations>
            <op id="log-check-start" name="start" interval="0s" timeout="60s"/>
            <op id="log-check-stop" name="stop" interval="0s" timeout="60s"/>
            <op id="log-check-monitor" name="monitor" interval="5s" timeout="40s" on-fail="fence">
              <instance_attributes id="log-check-monitor-attributes">
                <nvpair id="log-check-monitor-attributes-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL"
                        value="20"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
      </clone>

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
          <nvpair id="health-clone-failure" name="failure-timeout" value="60s"/>
        </meta_attributes>
      </clone>
    </resources>

    <constraints>
      <!-- The agent of the database needs what `SAPHanaTopology` reports. A stop of that clone does
           not stop HANA. SUSE's example has an optional order instead.
           データベースのエージェントは、`SAPHanaTopology` が収集した情報を使う。
           そのクローンを停止しても、HANA は停止しない。
           SUSE の設定例では、代わりに Optional の順序制約を使っている。 -->
      <rsc_order id="topology-then-hana" first="topology-clone" first-action="start"
                 then="hana-clone" then-action="start" symmetrical="false"/>
      <!-- The address follows the primary. Without a primary it stays on a node, where SAP's tools
           can reach it. There is no order: clients reconnect until the new primary answers.
           アドレスはプライマリーに追従する。
           プライマリーがない間もどちらかのノードに残り、SAP のツールから接続できる。
           順序の制約はなく、クライアントは新しいプライマリーが応答するまで再接続を繰り返す。 -->
      <rsc_colocation id="vip-with-primary" rsc="vip" rsc-role="Started"
                      with-rsc="hana-clone" with-rsc-role="Promoted" score="2000"/>
    </constraints>

    <rsc_defaults>
      <meta_attributes id="defaults">
        <!-- The agent decides which database is the primary, and failures that Pacemaker counts do
             not overrule it. There is no default `failure-timeout`: a database that failed to start
             waits for `pcs resource cleanup hana`.
             どちらをプライマリーにするかはエージェントが決め、Pacemaker が数える失敗回数では変えない。
             `failure-timeout` の既定値は設定しないため、起動に失敗したデータベースは `pcs resource cleanup hana` を実行するまで再試行しない。 -->
        <nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="1000"/>
        <nvpair id="defaults-migration-threshold" name="migration-threshold" value="5000"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
