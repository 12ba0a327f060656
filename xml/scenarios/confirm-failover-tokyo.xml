<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later

     A cluster in each of two regions. The operator moves the service between them with booth.
     オペレーターが booth でリージョンを切り替える、リージョンごとのクラスター。

     docs/regions.md has the steps before and after, and docs/sheets/confirm-failover-tokyo.md all
     settings as a table. Change what is marked "own", and load this file into a new cluster:
     前後の手順は docs/ja/regions.md に、全設定の一覧は docs/ja/sheets/confirm-failover-tokyo.md にある。
     「要変更」の箇所を変更し、新しいクラスターで次のように読み込む。

         pcs cluster cib-push confirm-failover-tokyo.xml scope=configuration -->
<cib crm_feature_set="3.1.0" validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <!-- Another node takes over only after the lost one is fenced, so the service never runs
             twice.
             応答しないノードをフェンシングしてから引き継ぎ、サービスの二重起動を防ぐ。 -->
        <nvpair id="options-fencing" name="stonith-enabled" value="true"/>
        <!-- Fencing never gives up. By default the cluster waits a quarter of an hour after ten
             failed attempts.
             フェンシングを成功するまで続ける。
             既定値では、10 回失敗すると 15 分間中断する。 -->
        <nvpair id="options-attempts" name="stonith-max-attempts" value="INFINITY"/>
        <!-- When the nodes lose each other, the node with the lower priority is fenced first. A
             takeover from the active node is delayed by as much, so 5 s is only a little more than
             the other node needs to request the stop from EC2.
             ノード間の通信断では、優先度の低いノードを先にフェンシングする。
             稼働系ノードの故障時は、引き継ぎがこの時間だけ遅れる。
             そのため、残る側が EC2 に停止を要求するまでの時間より少し長い 5 秒とする。 -->
        <nvpair id="options-delay" name="priority-fencing-delay" value="5s"/>
        <!-- Services leave a node before AWS stops its instance, if another node can take them.
             AWS がインスタンスを停止する前に、引き継げるノードがあればサービスを移動させる。 -->
        <nvpair id="options-health" name="node-health-strategy" value="migrate-on-red"/>
      </cluster_property_set>
    </crm_config>

    <nodes>
      <!-- own: The names and numbers of the nodes, as in corosync.conf.
           要変更: corosync.conf と同じノード名とノード ID。 -->
      <node id="1" uname="n1"/>
      <node id="2" uname="n3"/>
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
          <nvpair id="fence-timeout" name="pcmk_reboot_timeout" value="180s"/>
        </instance_attributes>
        <meta_attributes id="fence-meta">
          <!-- The resource is tried again soon after an outage of the AWS API.
               AWS の API の障害が終わると、間もなく自動で再試行する。 -->
          <nvpair id="fence-failure" name="failure-timeout" value="60s"/>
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

      <!-- The booth site of this region moves between its nodes, with an address. Static routes of
           the Transit Gateways lead there from other regions.
           このリージョンの booth サイトは、アドレスと共にノード間を移動する。
           他のリージョンからは、Transit Gateway の静的ルートで接続する。 -->
      <group id="booth">
        <primitive id="booth-ip" class="ocf" provider="aws" type="route-table-vip">
          <instance_attributes id="booth-ip-attributes">
            <!-- own: The address of this site in booth.conf, outside the networks of all VPCs.
                 要変更: booth.conf に書いた、このサイトのアドレス。
                 どの VPC のネットワークにも含まれないものにする。 -->
            <nvpair id="booth-ip-ip" name="ip" value="10.1.1.10"/>
            <!-- The agent turns the source/destination check off. While it is on, AWS drops all
                 packets to the address.
                 エージェントが送信元/送信先チェックを無効にする。
                 有効な間は、このアドレス宛のパケットを AWS がすべて破棄する。 -->
            <nvpair id="booth-ip-check" name="disable_source_dest_check" value="true"/>
          </instance_attributes>
          <operations>
            <!-- The timeout that the agent recommends.
                 エージェントが推奨するタイムアウト。 -->
            <op id="booth-ip-start" name="start" interval="0s" timeout="180s"/>
            <op id="booth-ip-stop" name="stop" interval="0s" timeout="30s"/>
            <!-- Each monitor reads the routes. An outage of the AWS API does not stop the resource.
                 監視のたびにルートを読み取る。
                 AWS の API の障害では、リソースを停止しない。 -->
            <op id="booth-ip-monitor" name="monitor" interval="10s" timeout="30s"/>
            <op id="booth-ip-reload" name="reload-agent" interval="0s" timeout="60s"/>
          </operations>
        </primitive>
        <primitive id="booth-site" class="ocf" provider="pacemaker" type="booth-site">
          <instance_attributes id="booth-site-attributes">
            <nvpair id="booth-site-config" name="config" value="/etc/booth/booth.conf"/>
          </instance_attributes>
          <operations>
            <op id="booth-site-start" name="start" interval="0s" timeout="20"/>
            <op id="booth-site-stop" name="stop" interval="0s" timeout="20"/>
            <!-- A failure is noticed within one interval. The timeout is the one that the agent
                 recommends.
                 障害を 1 間隔以内に検知する。
                 タイムアウトはエージェントの推奨値。 -->
            <op id="booth-site-monitor" name="monitor" interval="10s" timeout="20s"/>
            <op id="booth-site-reload" name="reload" interval="0s" timeout="20"/>
            <op id="booth-site-restart" name="restart" interval="0s" timeout="20"/>
          </operations>
        </primitive>
      </group>

      <!-- The members start in this order on one node, and stop in reverse.
           メンバーは同じノードでこの順に起動し、逆の順に停止する。 -->
      <group id="web">
        <meta_attributes id="web-meta">
          <!-- With `priority-fencing-delay`, the node that runs this group survives.
               `priority-fencing-delay` により、このグループのあるノードを残す。 -->
          <nvpair id="web-priority" name="priority" value="10"/>
        </meta_attributes>
        <!-- The virtual IP address. The agent leads the routes of all regions to the active node.
             仮想 IP アドレス。
             全リージョンのルートを稼働系ノードに向ける。 -->
        <primitive id="vip" class="ocf" provider="aws" type="transit-gateway-vip">
          <instance_attributes id="vip-attributes">
            <!-- own: The addresses, the same in all regions. They lie outside the networks of all
                 VPCs.
                 要変更: 全リージョンで共通のアドレス。
                 どの VPC のネットワークにも含まれないものにする。 -->
            <nvpair id="vip-ip" name="ip" value="10.1.0.10 2001:db8:200::10"/>
            <nvpair id="vip-check" name="disable_source_dest_check" value="true"/>
          </instance_attributes>
          <meta_attributes id="vip-meta">
            <!-- If the routes lead elsewhere, the operator has granted the ticket to the other
                 region while this one was away. A restart would take them back, so the resource
                 stops, and its failure never expires. The monitor also writes the routes of a
                 region that comes back.
                 ルートが別の場所を指すのは、このリージョンの孤立中に、オペレーターがもう一方にチケットを付与した場合である。
                 再起動するとルートを奪い返すため、リソースを停止し、失敗も自動では消去しない。
                 監視は、復旧したリージョンのルートも書き換える。 -->
            <nvpair id="vip-failure" name="failure-timeout" value="0"/>
          </meta_attributes>
          <operations>
            <op id="vip-start" name="start" interval="0s" timeout="180s"/>
            <op id="vip-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="vip-monitor" name="monitor" interval="5s" timeout="30s" on-fail="stop"/>
            <op id="vip-reload" name="reload-agent" interval="0s" timeout="60s"/>
          </operations>
        </primitive>
        <!-- own: Your service. nginx is an example.
             要変更: 保護するサービス。
             nginx は一例である。 -->
        <primitive id="service" class="ocf" provider="heartbeat" type="nginx">
          <instance_attributes id="service-attributes">
            <nvpair id="service-file" name="configfile" value="/srv/nginx.conf"/>
          </instance_attributes>
          <meta_attributes id="service-meta">
            <!-- Failures of the service are counted together if they are up to this far apart.
                 この時間以内の間隔で続いたサービスの故障は、通算して数える。 -->
            <nvpair id="service-failure" name="failure-timeout" value="5min"/>
          </meta_attributes>
          <operations>
            <op id="service-start" name="start" interval="0s" timeout="40s"/>
            <op id="service-stop" name="stop" interval="0s" timeout="60s"/>
            <op id="service-monitor" name="monitor" interval="5s" timeout="30s"/>
            <op id="service-reload" name="reload" interval="0s" timeout="40s"/>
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
      <!-- The service runs only in the region with the ticket. Only the operator revokes a ticket,
           so its loss stops the service in good order and fences nobody.
           サービスは、チケットのあるリージョンだけで動かす。
           チケットを取り消すのはオペレーターだけなので、その際はフェンシングせず、正常に停止する。 -->
      <rsc_ticket id="web-needs-ticket" rsc="web" ticket="web" loss-policy="stop"/>
      <!-- The third failure on a node moves the service, if another node can take it. The number in
           the name of the fail count must be the interval of the monitor in milliseconds.
           同じノードで 3 回故障すると、引き継げるノードがあればサービスを移動させる。
           失敗回数の属性名にある数値は、監視間隔 (ミリ秒) と一致させる。 -->
      <rsc_location id="service-leaves-failing-node" rsc="service">
        <rule id="service-failures-rule" score="5000" boolean-op="or">
          <expression id="service-never-failed" attribute="fail-count-service#monitor_5000"
                      operation="not_defined"/>
          <expression id="service-seldom-failed" attribute="fail-count-service#monitor_5000"
                      operation="lt" value="3"/>
          <expression id="service-unknown-vip" attribute="unknown-vip" operation="defined"/>
        </rule>
      </rsc_location>
    </constraints>

    <rsc_defaults>
      <meta_attributes id="defaults">
        <!-- A healthy service stays where it is when a node comes back or a fence device fails.
             ノードの復帰やフェンスデバイスの失敗では、正常なサービスを移動させない。 -->
        <nvpair id="defaults-stickiness" name="resource-stickiness" value="1000"/>
        <!-- After this time the cluster tries again what has failed, for example in an outage of
             the AWS API.
             AWS の API の障害などで失敗した操作を、この時間の後に再試行する。 -->
        <nvpair id="defaults-failure" name="failure-timeout" value="60s"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
