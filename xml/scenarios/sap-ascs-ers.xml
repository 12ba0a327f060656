<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later

     SAP ASCS and ERS on two nodes: ENSA2 with simple mount.
     2 ノードの SAP ASCS と ERS (ENSA2、シンプルマウント)。

     docs/sap-ascs-ers.md has the steps before and after, and docs/sheets/sap-ascs-ers.md all
     settings as a table. Change what is marked "own", and load this file into a new cluster:
     前後の手順は docs/ja/sap-ascs-ers.md に、全設定の一覧は docs/ja/sheets/sap-ascs-ers.md にある。
     「要変更」の箇所を変更し、新しいクラスターで次のように読み込む。

         cibadmin -R -o configuration -x sap-ascs-ers.xml -->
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
        <!-- When the nodes lose each other, the node with the lower priority is fenced first. A
             takeover from the active node is delayed by as much, so 5 s is only a little more than
             the other node needs to request the stop from EC2.
             ノード間の通信断では、優先度の低いノードを先にフェンシングする。
             稼働系ノードの故障時は、引き継ぎがこの時間だけ遅れる。
             そのため、残る側が EC2 に停止を要求するまでの時間より少し長い 5 秒とする。 -->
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

      <!-- The address comes first, because the instance listens on its virtual host name.
           インスタンスは仮想ホスト名で待ち受けるため、アドレスを先頭に置く。 -->
      <group id="ascs">
        <meta_attributes id="ascs-meta">
          <!-- ASCS stays where it is, and ERS gives way.
               ASCS は移動させず、ERS の方を移動させる。 -->
          <nvpair id="ascs-meta-resource-stickiness" name="resource-stickiness" value="3000"/>
        </meta_attributes>
        <!-- The virtual IP address. The agent leads the routes of the VPC to the node that has it.
             仮想 IP アドレス。
             VPC のルートを、このリソースのあるノードに向ける。 -->
        <primitive id="ascs-vip" class="ocf" provider="aws" type="route-table-vip">
          <instance_attributes id="ascs-vip-attributes">
            <!-- own: An address outside the networks of the VPC, for which the route tables have a
                 route.
                 要変更: VPC のネットワークに含まれないアドレス。
                 ルートテーブルに、このアドレスへのルートを作成しておく。 -->
            <nvpair id="ascs-vip-attributes-ip" name="ip" value="10.1.0.10"/>
            <!-- The agent turns the source/destination check off. While it is on, AWS drops all
                 packets to the address.
                 エージェントが送信元/送信先チェックを無効にする。
                 有効な間は、このアドレス宛のパケットを AWS がすべて破棄する。 -->
            <nvpair id="ascs-vip-attributes-disable_source_dest_check" name="disable_source_dest_check"
                    value="true"/>
          </instance_attributes>
          <meta_attributes id="ascs-vip-meta">
            <nvpair id="ascs-vip-meta-failure-timeout" name="failure-timeout" value="60s"/>
          </meta_attributes>
          <operations>
            <!-- The timeout that the agent recommends.
                 エージェントが推奨するタイムアウト。 -->
            <op id="ascs-vip-start" name="start" interval="0s" timeout="180s"/>
            <op id="ascs-vip-stop" name="stop" interval="0s" timeout="30s"/>
            <!-- Each monitor reads the routes. An outage of the AWS API does not stop the resource.
                 監視のたびにルートを読み取る。
                 AWS の API の障害では、リソースを停止しない。 -->
            <op id="ascs-vip-monitor" name="monitor" interval="10s" timeout="30s"/>
            <op id="ascs-vip-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
          </operations>
        </primitive>
        <!-- own: Starts `sapstartsrv` on the node of the instance. On SLES the provider is `suse`.
             要変更: インスタンスのあるノードで `sapstartsrv` を起動する。
             SLES では、プロバイダーは `suse` である。 -->
        <primitive id="ascs-sapstartsrv" class="ocf" provider="heartbeat" type="SAPStartSrv">
          <instance_attributes id="ascs-sapstartsrv-attributes">
            <!-- own: SID, instance number and virtual host name.
                 要変更: SID、インスタンス番号、仮想ホスト名。 -->
            <nvpair id="ascs-sapstartsrv-attributes-InstanceName" name="InstanceName"
                    value="HA1_ASCS00_sapascs"/>
          </instance_attributes>
          <operations>
            <!-- The agent starts or stops only `sapstartsrv`.
                 起動と停止の対象は `sapstartsrv` だけである。 -->
            <op id="ascs-sapstartsrv-start" name="start" interval="0s" timeout="60s"/>
            <op id="ascs-sapstartsrv-stop" name="stop" interval="0s" timeout="60s"/>
            <!-- There is no monitor, because its failure would restart a healthy instance.
                 監視が失敗すると正常なインスタンスまで再起動されるため、監視しない。 -->
            <op id="ascs-sapstartsrv-monitor" name="monitor" interval="0s" timeout="20s"
                enabled="false"/>
          </operations>
        </primitive>
        <!-- Starts, monitors and stops the instance.
             インスタンスを起動、監視、停止する。 -->
        <primitive id="ascs-instance" class="ocf" provider="heartbeat" type="SAPInstance">
          <instance_attributes id="ascs-instance-attributes">
            <!-- own: SID, instance number and virtual host name.
                 要変更: SID、インスタンス番号、仮想ホスト名。 -->
            <nvpair id="ascs-instance-attributes-InstanceName" name="InstanceName"
                    value="HA1_ASCS00_sapascs"/>
            <nvpair id="ascs-instance-attributes-START_PROFILE" name="START_PROFILE"
                    value="/usr/sap/HA1/SYS/profile/HA1_ASCS00_sapascs"/>
            <!-- The cluster recovers an instance that fails to start, not the agent.
                 起動に失敗したインスタンスの復旧は、エージェントではなくクラスターが行う。 -->
            <nvpair id="ascs-instance-attributes-AUTOMATIC_RECOVER" name="AUTOMATIC_RECOVER"
                    value="false"/>
            <!-- Both nodes see the files of both instances. A full probe would start `sapstartsrv`
                 on the wrong node.
                 両ノードから両インスタンスのファイルが見えるため、通常のプローブでは、インスタンスのないノードでも `sapstartsrv` が起動してしまう。 -->
            <nvpair id="ascs-instance-attributes-MINIMAL_PROBE" name="MINIMAL_PROBE" value="true"/>
          </instance_attributes>
          <meta_attributes id="ascs-instance-meta">
            <nvpair id="ascs-instance-meta-resource-stickiness" name="resource-stickiness"
                    value="5000"/>
            <!-- With `priority-fencing-delay`, the node of ASCS survives.
                 `priority-fencing-delay` により、ASCS のノードを残す。 -->
            <nvpair id="ascs-instance-meta-priority" name="priority" value="100"/>
          </meta_attributes>
          <operations>
            <!-- A start may take longer than the 180 s that the agent recommends.
                 エージェントの推奨値の 180 秒より、起動に時間がかかる場合に備える。 -->
            <op id="ascs-instance-start" name="start" interval="0s" timeout="600s"/>
            <op id="ascs-instance-stop" name="stop" interval="0s" timeout="240s"/>
            <!-- The interval is short, so that an enqueue server that has ended is restarted soon.
                 異常終了したエンキューサーバーを、短時間で検知して再起動する。 -->
            <op id="ascs-instance-monitor" name="monitor" interval="11s" timeout="60s"
                on-fail="restart"/>
          </operations>
        </primitive>
      </group>

      <group id="ers">
        <primitive id="ers-vip" class="ocf" provider="aws" type="route-table-vip">
          <instance_attributes id="ers-vip-attributes">
            <!-- own: An address outside the networks of the VPC, for which the route tables have a
                 route.
                 要変更: VPC のネットワークに含まれないアドレス。
                 ルートテーブルに、このアドレスへのルートを作成しておく。 -->
            <nvpair id="ers-vip-attributes-ip" name="ip" value="10.1.0.11"/>
            <nvpair id="ers-vip-attributes-disable_source_dest_check" name="disable_source_dest_check"
                    value="true"/>
          </instance_attributes>
          <meta_attributes id="ers-vip-meta">
            <nvpair id="ers-vip-meta-failure-timeout" name="failure-timeout" value="60s"/>
          </meta_attributes>
          <operations>
            <op id="ers-vip-start" name="start" interval="0s" timeout="180s"/>
            <op id="ers-vip-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="ers-vip-monitor" name="monitor" interval="10s" timeout="30s"/>
            <op id="ers-vip-reload-agent" name="reload-agent" interval="0s" timeout="60s"/>
          </operations>
        </primitive>
        <!-- own: Starts `sapstartsrv` on the node of the instance. On SLES the provider is `suse`.
             要変更: インスタンスのあるノードで `sapstartsrv` を起動する。
             SLES では、プロバイダーは `suse` である。 -->
        <primitive id="ers-sapstartsrv" class="ocf" provider="heartbeat" type="SAPStartSrv">
          <instance_attributes id="ers-sapstartsrv-attributes">
            <!-- own: SID, instance number and virtual host name.
                 要変更: SID、インスタンス番号、仮想ホスト名。 -->
            <nvpair id="ers-sapstartsrv-attributes-InstanceName" name="InstanceName"
                    value="HA1_ERS10_sapers"/>
          </instance_attributes>
          <operations>
            <op id="ers-sapstartsrv-start" name="start" interval="0s" timeout="60s"/>
            <op id="ers-sapstartsrv-stop" name="stop" interval="0s" timeout="60s"/>
            <op id="ers-sapstartsrv-monitor" name="monitor" interval="0s" timeout="20s"
                enabled="false"/>
          </operations>
        </primitive>
        <primitive id="ers-instance" class="ocf" provider="heartbeat" type="SAPInstance">
          <instance_attributes id="ers-instance-attributes">
            <!-- own: SID, instance number and virtual host name.
                 要変更: SID、インスタンス番号、仮想ホスト名。 -->
            <nvpair id="ers-instance-attributes-InstanceName" name="InstanceName"
                    value="HA1_ERS10_sapers"/>
            <nvpair id="ers-instance-attributes-START_PROFILE" name="START_PROFILE"
                    value="/usr/sap/HA1/SYS/profile/HA1_ERS10_sapers"/>
            <nvpair id="ers-instance-attributes-AUTOMATIC_RECOVER" name="AUTOMATIC_RECOVER"
                    value="false"/>
            <nvpair id="ers-instance-attributes-MINIMAL_PROBE" name="MINIMAL_PROBE" value="true"/>
            <!-- Marks the instance that keeps the copy of the lock table.
                 ロックテーブルの複製を持つインスタンスであることを示す。 -->
            <nvpair id="ers-instance-attributes-IS_ERS" name="IS_ERS" value="true"/>
          </instance_attributes>
          <operations>
            <op id="ers-instance-start" name="start" interval="0s" timeout="600s"/>
            <op id="ers-instance-stop" name="stop" interval="0s" timeout="240s"/>
            <op id="ers-instance-monitor" name="monitor" interval="11s" timeout="60s"
                on-fail="restart"/>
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
      <!-- ERS avoids the node of ASCS, but runs there if no other node can run it.
           ERS は ASCS のノードを避けるが、他に動かせるノードがなければ同居する。 -->
      <rsc_colocation id="ers-apart-from-ascs" rsc="ers" with-rsc="ascs" score="-5000"/>
      <!-- ERS keeps the locks until ASCS has fetched them.
           ASCS がロックを取得するまで、ERS がロックを保持する。 -->
      <rsc_order id="ascs-starts-before-ers-stops" first="ascs-instance" first-action="start"
                 then="ers-instance" then-action="stop" kind="Optional" symmetrical="false"/>
    </constraints>

    <rsc_defaults>
      <meta_attributes id="defaults">
        <!-- ERS must give way to ASCS. With a total of 5000 or more for its group, it would stay
             beside ASCS.
             移動するのは常に ERS とする。
             ERS のグループの合計が 5000 以上になると、ASCS と同居したままになる。 -->
        <nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="1"/>
        <!-- ENSA2 fetches the locks over the network, so an instance can restart where it is. It
             moves after the third failure. Failures are forgotten after ten minutes without one.
             ENSA2 はネットワーク経由でロックを取得するため、インスタンスは同じノードで再起動できる。
             3 回目の障害で別のノードに移す。
             10 分間障害がなければ、失敗回数をリセットする。 -->
        <nvpair id="defaults-migration-threshold" name="migration-threshold" value="3"/>
        <nvpair id="defaults-failure-timeout" name="failure-timeout" value="600s"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
