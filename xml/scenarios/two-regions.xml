<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later

     One cluster with a node in each of two regions.
     2 つのリージョンに 1 ノードずつ置く、1 つのクラスター。

     docs/regions.md has the steps before and after, and docs/sheets/two-regions.md all settings as
     a table. Change what is marked "own", and load this file into a new cluster:
     前後の手順は docs/ja/regions.md に、全設定の一覧は docs/ja/sheets/two-regions.md にある。
     「要変更」の箇所を変更し、新しいクラスターで次のように読み込む。

         pcs cluster cib-push two-regions.xml scope=configuration -->
<cib crm_feature_set="3.1.0" validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <!-- Each of two nodes has quorum alone, so fencing decides which one goes on. A node that
             is only cut off keeps its service: confirm its fencing only when you know that it is
             off.
             2 ノードはどちらも単独でクォーラムを満たすため、継続する側はフェンシングで決まる。
             通信が切れただけのノードはサービスを止めないため、フェンシングの手動確認は停止を確かめてから行う。 -->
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
      <!-- own: The names and numbers of the nodes, as in corosync.conf, and their regions for the
           rules.
           要変更: corosync.conf と同じノード名とノード ID、およびルールが参照するリージョン。 -->
      <node id="1" uname="n1">
        <instance_attributes id="n1-attributes">
          <nvpair id="n1-region" name="region" value="ap-northeast-1"/>
        </instance_attributes>
      </node>
      <node id="2" uname="n2">
        <instance_attributes id="n2-attributes">
          <nvpair id="n2-region" name="region" value="ap-northeast-3"/>
        </instance_attributes>
      </node>
    </nodes>

    <resources>
      <!-- Each region has a device, because a device calls the API of one region.
           デバイスは 1 つのリージョンの API だけを呼び出すため、リージョンごとに作成する。 -->
      <primitive id="fence-tokyo" class="stonith" type="fence_ec2_instance">
        <instance_attributes id="fence-tokyo-attributes">
          <!-- own: The region, and the instances of its nodes. Update the map when you replace an
               instance.
               要変更: リージョンと、そのリージョンのノードのインスタンス。
               インスタンスを置き換えたら、対応表も更新する。 -->
          <nvpair id="fence-tokyo-region" name="region" value="ap-northeast-1"/>
          <nvpair id="fence-tokyo-map" name="pcmk_host_map" value="n1:i-0a000000000000001"/>
          <!-- The agent waits until EC2 says that the instance has stopped, which may take minutes.
               エージェントは、EC2 がインスタンスの停止を報告するまで待つ。
               数分かかることがある。 -->
          <nvpair id="fence-tokyo-timeout" name="pcmk_reboot_timeout" value="180s"/>
        </instance_attributes>
        <meta_attributes id="fence-tokyo-meta">
          <!-- The device of a region whose API is silent fails, and is tried again after this time.
               It can fence meanwhile.
               API が応答しないリージョンのデバイスは失敗し、この時間の後に再試行される。
               その間もフェンシングはできる。 -->
          <nvpair id="fence-tokyo-failure" name="failure-timeout" value="10min"/>
        </meta_attributes>
        <operations>
          <!-- The timeout is short, because the cluster decides nothing else while a start hangs.
               起動が終わるまでクラスターは他の処理を始めないため、タイムアウトを短くする。 -->
          <op id="fence-tokyo-start" name="start" interval="0s" timeout="30s"/>
          <!-- The monitor shows a device that no longer works before it is needed.
               デバイスが使えなくなったことを、フェンシングが必要になる前に検出する。 -->
          <op id="fence-tokyo-monitor" name="monitor" interval="60s" timeout="30s"/>
        </operations>
      </primitive>
      <primitive id="fence-osaka" class="stonith" type="fence_ec2_instance">
        <instance_attributes id="fence-osaka-attributes">
          <!-- own: The region, and the instances of its nodes. Update the map when you replace an
               instance.
               要変更: リージョンと、そのリージョンのノードのインスタンス。
               インスタンスを置き換えたら、対応表も更新する。 -->
          <nvpair id="fence-osaka-region" name="region" value="ap-northeast-3"/>
          <nvpair id="fence-osaka-map" name="pcmk_host_map" value="n2:i-0a000000000000002"/>
          <nvpair id="fence-osaka-timeout" name="pcmk_reboot_timeout" value="180s"/>
        </instance_attributes>
        <meta_attributes id="fence-osaka-meta">
          <nvpair id="fence-osaka-failure" name="failure-timeout" value="10min"/>
        </meta_attributes>
        <operations>
          <op id="fence-osaka-start" name="start" interval="0s" timeout="30s"/>
          <op id="fence-osaka-monitor" name="monitor" interval="60s" timeout="30s"/>
        </operations>
      </primitive>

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
            <!-- The monitor also writes the routes of a region that comes back, within one
                 interval.
                 監視は、復旧したリージョンのルートも 1 間隔以内に書き換える。 -->
            <op id="vip-monitor" name="monitor" interval="5s" timeout="30s"/>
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
      <!-- own: The region of the device. A device is monitored from the other region, so that it
           already runs when its own region is lost.
           要変更: デバイスが担当するリージョン。
           担当リージョンが失われた時に起動済みであるよう、もう一方のリージョンでデバイスを監視する。 -->
      <rsc_location id="fence-tokyo-elsewhere" rsc="fence-tokyo">
        <rule id="fence-tokyo-rule" score="200">
          <expression id="fence-tokyo-where" attribute="region" operation="ne"
                      value="ap-northeast-1"/>
        </rule>
      </rsc_location>
      <rsc_location id="fence-osaka-elsewhere" rsc="fence-osaka">
        <rule id="fence-osaka-rule" score="200">
          <expression id="fence-osaka-where" attribute="region" operation="ne"
                      value="ap-northeast-3"/>
        </rule>
      </rsc_location>
      <!-- own: The region in which the service starts, and in which a lost node is replaced. The
           score is below the stickiness, so the service does not return by itself.
           要変更: 通常サービスを動かすリージョンで、ノード障害もこの中で引き継ぐ。
           スコアはスティッキネスより小さいため、サービスが自動で戻ることはない。 -->
      <rsc_location id="web-home" rsc="web">
        <rule id="web-home-rule" score="500">
          <expression id="web-home-where" attribute="region" operation="eq"
                      value="ap-northeast-1"/>
        </rule>
      </rsc_location>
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
