<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later

     A virtual IP address on two nodes that the distribution's `fence_aws` fences.
     ディストリビューションの `fence_aws` でフェンシングする、2 ノードの仮想 IP アドレス。

     docs/support.md has the steps before and after, and docs/sheets/fence-aws.md all settings as a
     table. Change what is marked "own", and load this file into a new cluster:
     前後の手順は docs/ja/support.md に、全設定の一覧は docs/ja/sheets/fence-aws.md にある。
     「要変更」の箇所を変更し、新しいクラスターで次のように読み込む。

         pcs cluster cib-push fence-aws.xml scope=configuration -->
<cib crm_feature_set="3.1.0" validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <!-- Another node takes over only after the lost one is fenced, so the service never runs
             twice.
             応答しないノードをフェンシングしてから引き継ぎ、サービスの二重起動を防ぐ。 -->
        <nvpair id="options-fencing" name="stonith-enabled" value="true"/>
        <!-- `fence_aws` fails at once while an instance is stopping, which can last minutes.
             インスタンスが停止処理中の間 (数分かかることがある)、`fence_aws` はすぐに失敗するため、再試行を続ける。 -->
        <nvpair id="options-attempts" name="stonith-max-attempts" value="INFINITY"/>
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
      <!-- The distribution's fence agent stops the instance of a lost node.
           ディストリビューションのフェンスエージェントで、応答しないノードのインスタンスを停止する。 -->
      <primitive id="fence" class="stonith" type="fence_aws">
        <instance_attributes id="fence-attributes">
          <!-- own: The region, and the instances of its nodes. Update the map when you replace an
               instance.
               要変更: リージョンと、そのリージョンのノードのインスタンス。
               インスタンスを置き換えたら、対応表も更新する。 -->
          <nvpair id="fence-region" name="region" value="ap-northeast-1"/>
          <nvpair id="fence-map" name="pcmk_host_map" value="n1:i-0a000000000000001;n2:i-0a000000000000002"/>
          <!-- `fence_aws` waits `power_timeout` for the stop, and again for the start. Both waits
               must fit into `pcmk_reboot_timeout`, or a node that starts slowly is fenced again.
               `fence_aws` は、停止と起動をそれぞれ `power_timeout` まで待つ。
               合計が `pcmk_reboot_timeout` に収まらないと、起動の遅いノードが再びフェンシングされる。 -->
          <nvpair id="fence-power" name="power_timeout" value="25"/>
          <nvpair id="fence-timeout" name="pcmk_reboot_timeout" value="180s"/>
          <!-- own: When the nodes lose each other, n1 survives. The delay must be longer than n2
               needs to shut down, because n2 can still fence n1 in that time.
               要変更: ノード間の通信断では n1 を残す。
               n2 はシャットダウン中も n1 をフェンシングできるため、遅延はシャットダウンの所要時間より長くする。 -->
          <nvpair id="fence-delay" name="pcmk_delay_base" value="n1:10s;n2:0s"/>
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

      <!-- The members start in this order on one node, and stop in reverse.
           メンバーは同じノードでこの順に起動し、逆の順に停止する。 -->
      <group id="web">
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
            <!-- The agent turns the source/destination check off. While it is on, AWS drops all
                 packets to the address.
                 エージェントが送信元/送信先チェックを無効にする。
                 有効な間は、このアドレス宛のパケットを AWS がすべて破棄する。 -->
            <nvpair id="vip-check" name="disable_source_dest_check" value="true"/>
          </instance_attributes>
          <operations>
            <!-- The timeout that the agent recommends.
                 エージェントが推奨するタイムアウト。 -->
            <op id="vip-start" name="start" interval="0s" timeout="180s"/>
            <op id="vip-stop" name="stop" interval="0s" timeout="30s"/>
            <!-- Each monitor reads the routes. An outage of the AWS API does not stop the resource.
                 監視のたびにルートを読み取る。
                 AWS の API の障害では、リソースを停止しない。 -->
            <op id="vip-monitor" name="monitor" interval="10s" timeout="30s"/>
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
            <!-- A failure is noticed within one interval. The timeout is the one that the agent
                 recommends.
                 障害を 1 間隔以内に検知する。
                 タイムアウトはエージェントの推奨値。 -->
            <op id="service-monitor" name="monitor" interval="10s" timeout="30s"/>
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
      <!-- The third failure on a node moves the service, if another node can take it. The number in
           the name of the fail count must be the interval of the monitor in milliseconds.
           同じノードで 3 回故障すると、引き継げるノードがあればサービスを移動させる。
           失敗回数の属性名にある数値は、監視間隔 (ミリ秒) と一致させる。 -->
      <rsc_location id="service-leaves-failing-node" rsc="service">
        <rule id="service-failures-rule" score="5000" boolean-op="or">
          <expression id="service-never-failed" attribute="fail-count-service#monitor_10000"
                      operation="not_defined"/>
          <expression id="service-seldom-failed" attribute="fail-count-service#monitor_10000"
                      operation="lt" value="3"/>
          <expression id="service-unknown-vip" attribute="unknown-vip" operation="defined"/>
        </rule>
      </rsc_location>
    </constraints>

    <rsc_defaults>
      <meta_attributes id="defaults">
        <!-- A healthy service stays where it is when a node comes back or a fence device fails.
             ノードの復帰やフェンスデバイスの失敗では、正常なサービスを移動させない。 -->
        <nvpair id="defaults-stickiness" name="resource-stickiness" value="100"/>
        <!-- After this time the cluster tries again what has failed, for example in an outage of
             the AWS API.
             AWS の API の障害などで失敗した操作を、この時間の後に再試行する。 -->
        <nvpair id="defaults-failure" name="failure-timeout" value="60s"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
