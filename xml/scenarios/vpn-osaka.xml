<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later

     A cluster with two VPN gateways in each of two regions. The operator moves the service between
     them.
     VPN ゲートウェイ 2 台ずつで接続し、オペレーターがリージョンを切り替える、リージョンごとのクラスター。

     docs/regions.md has the steps before and after, and docs/sheets/vpn-osaka.md all settings as a
     table. Change what is marked "own", and load this file into a new cluster:
     前後の手順は docs/ja/regions.md に、全設定の一覧は docs/ja/sheets/vpn-osaka.md にある。
     「要変更」の箇所を変更し、新しいクラスターで次のように読み込む。

         pcs cluster cib-push vpn-osaka.xml scope=configuration -->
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
        <!-- Services leave a node before AWS stops its instance, if another node can take them.
             AWS がインスタンスを停止する前に、引き継げるノードがあればサービスを移動させる。 -->
        <nvpair id="options-health" name="node-health-strategy" value="migrate-on-red"/>
      </cluster_property_set>
    </crm_config>

    <nodes>
      <!-- own: The names and numbers of the nodes, as in corosync.conf. The attribute `role` marks
           the gateways.
           要変更: corosync.conf と同じノード名とノード ID。
           ゲートウェイは属性 `role` で区別する。 -->
      <node id="1" uname="n2"/>
      <node id="2" uname="n4"/>
      <node id="3" uname="osaka-gw1">
        <instance_attributes id="gw1-attributes">
          <nvpair id="gw1-role" name="role" value="gateway"/>
        </instance_attributes>
      </node>
      <node id="4" uname="osaka-gw2">
        <instance_attributes id="gw2-attributes">
          <nvpair id="gw2-role" name="role" value="gateway"/>
        </instance_attributes>
      </node>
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

      <!-- Both gateways keep their tunnel up all the time. The attribute `vpn-CONNECTION` of a
           gateway is 1 while its tunnel works.
           両方のゲートウェイが、常にトンネルを維持する。
           トンネルが使える間、ゲートウェイの属性 `vpn-コネクション名` は 1 になる。 -->
      <clone id="tunnel-clone">
        <primitive id="tunnel" class="ocf" provider="aws" type="ipsec-tunnel">
          <instance_attributes id="tunnel-attributes">
            <!-- The name of the connection in the configuration of strongSwan.
                 strongSwan の設定にあるコネクション名。 -->
            <nvpair id="tunnel-connection" name="connection" value="tokyo"/>
            <!-- own: The addresses on the loopback interfaces of the gateways: in the other region,
                 and in this one.
                 要変更: ゲートウェイのループバックインターフェイスのアドレス。
                 相手のリージョン、このリージョンの順。 -->
            <nvpair id="tunnel-target" name="ping_target" value="10.1.1.250"/>
            <nvpair id="tunnel-source" name="ping_source" value="10.1.2.250"/>
          </instance_attributes>
          <operations>
            <!-- The timeout that the agent recommends.
                 エージェントが推奨するタイムアウト。 -->
            <op id="tunnel-start" name="start" interval="0s" timeout="60s"/>
            <op id="tunnel-stop" name="stop" interval="0s" timeout="30s"/>
            <!-- Two intervals must be shorter than the agent's `repair_time`.
                 監視間隔の 2 倍が、エージェントの `repair_time` より短くなるようにする。 -->
            <op id="tunnel-monitor" name="monitor" interval="15s" timeout="60s"/>
            <op id="tunnel-reload" name="reload-agent" interval="0s" timeout="60s"/>
          </operations>
        </primitive>
      </clone>

      <!-- The routes of this region to the other one. They have no address of their own.
           このリージョンから相手のリージョンへのルート。
           アドレスは持たない。 -->
      <primitive id="routes" class="ocf" provider="aws" type="route-table-vip">
        <instance_attributes id="routes-attributes">
          <!-- own: The networks of the other region.
               要変更: 相手のリージョンのネットワーク。 -->
          <nvpair id="routes-networks" name="cidr_routes" value="10.0.0.0/16 10.1.1.0/24"/>
        </instance_attributes>
        <operations>
          <op id="routes-start" name="start" interval="0s" timeout="180s"/>
          <op id="routes-stop" name="stop" interval="0s" timeout="30s"/>
          <!-- Each monitor reads the routes. An outage of the AWS API does not stop the resource.
               監視のたびにルートを読み取る。
               AWS の API の障害では、リソースを停止しない。 -->
          <op id="routes-monitor" name="monitor" interval="10s" timeout="30s"/>
          <op id="routes-reload" name="reload-agent" interval="0s" timeout="60s"/>
        </operations>
      </primitive>

      <!-- The members start in this order on one node, and stop in reverse.
           メンバーは同じノードでこの順に起動し、逆の順に停止する。 -->
      <group id="web">
        <!-- The record is the first of the group. When it leads to the other region, everything
             after it stops here.
             グループの先頭に置く。
             レコードがもう一方のリージョンを指すと、このリージョンでは後続のリソースがすべて停止する。 -->
        <primitive id="name" class="ocf" provider="aws" type="route53-record">
          <instance_attributes id="name-attributes">
            <!-- own: The name of the service, in a private hosted zone that is associated with the
                 VPCs of all clients.
                 要変更: サービスのホスト名。
                 全クライアントの VPC に関連付けたプライベートホストゾーンに置く。 -->
            <nvpair id="name-name" name="name" value="db.corp.example"/>
            <nvpair id="name-zone" name="zone" value="corp.example"/>
            <nvpair id="name-visibility" name="zone_visibility" value="private"/>
            <!-- own: The address of the resource `vip` in each region.
                 要変更: 各リージョンのリソース `vip` のアドレス。 -->
            <nvpair id="name-value" name="value" value="10.1.2.10"/>
          </instance_attributes>
          <meta_attributes id="name-meta">
            <!-- If the record leads to the other region, the operator has moved the service while
                 this region was away. A restart would take it back, so the resource stops, and its
                 failure never expires. Route 53 limits the requests of the whole account, so the
                 interval is long.
                 レコードがもう一方のリージョンを指すのは、このリージョンの孤立中に、オペレーターがサービスを移した場合である。
                 再起動するとレコードを奪い返すため、リソースを停止し、失敗も自動では消去しない。
                 Route 53 のリクエスト数の上限はアカウント全体で共有するため、監視間隔を長くする。 -->
            <nvpair id="name-failure" name="failure-timeout" value="0"/>
          </meta_attributes>
          <operations>
            <op id="name-start" name="start" interval="0s" timeout="180s"/>
            <op id="name-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="name-monitor" name="monitor" interval="30s" timeout="30s" on-fail="stop"/>
            <op id="name-reload" name="reload-agent" interval="0s" timeout="60s"/>
          </operations>
        </primitive>
        <!-- The virtual IP address. The agent leads the routes of the VPC to the node that has it.
             仮想 IP アドレス。
             VPC のルートを、このリソースのあるノードに向ける。 -->
        <primitive id="vip" class="ocf" provider="aws" type="route-table-vip">
          <instance_attributes id="vip-attributes">
            <!-- own: Each region has an address of its own, outside the networks of all VPCs. Only
                 the routes in the VPC of that region change; those of other regions lead there for
                 good.
                 要変更: リージョンごとのアドレスで、どの VPC のネットワークにも含まれないものにする。
                 切り替えるのはそのリージョンの VPC のルートだけで、他のリージョンからのルートは固定する。 -->
            <nvpair id="vip-ip" name="ip" value="10.1.2.10"/>
            <!-- The agent turns the source/destination check off. While it is on, AWS drops all
                 packets to the address.
                 エージェントが送信元/送信先チェックを無効にする。
                 有効な間は、このアドレス宛のパケットを AWS がすべて破棄する。 -->
            <nvpair id="vip-check" name="disable_source_dest_check" value="true"/>
          </instance_attributes>
          <operations>
            <op id="vip-start" name="start" interval="0s" timeout="180s"/>
            <op id="vip-stop" name="stop" interval="0s" timeout="30s"/>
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
      <!-- Only the gateways have tunnels and routes, and only the other nodes run the service.
           トンネルとルートはゲートウェイだけに、サービスはそれ以外のノードだけに置く。 -->
      <rsc_location id="tunnel-on-gateways" rsc="tunnel-clone">
        <rule id="tunnel-rule" score="-INFINITY">
          <expression id="tunnel-where" attribute="role" operation="ne" value="gateway"/>
        </rule>
      </rsc_location>
      <rsc_location id="routes-on-gateways" rsc="routes">
        <rule id="routes-rule" score="-INFINITY">
          <expression id="routes-where" attribute="role" operation="ne" value="gateway"/>
        </rule>
      </rsc_location>
      <!-- The routes leave a gateway without a tunnel only if the other one has a tunnel. For that,
           one score is above the stickiness and one below.
           ルートは、もう一方のゲートウェイのトンネルが使える場合にだけ移す。
           そのため、一方のスコアはスティッキネスより大きく、もう一方は小さくする。 -->
      <rsc_location id="routes-by-tunnel" rsc="routes">
        <rule id="routes-tunnel-rule" score="1500">
          <expression id="routes-tunnel" attribute="vpn-tokyo" operation="eq" value="1"/>
        </rule>
      </rsc_location>
      <rsc_location id="routes-while-repairing" rsc="routes">
        <rule id="routes-repairing-rule" score="700">
          <expression id="routes-repairing" attribute="vpn-tokyo" operation="eq" value="repairing"/>
        </rule>
      </rsc_location>
      <rsc_location id="web-not-on-gateways" rsc="web">
        <rule id="web-rule" score="-INFINITY">
          <expression id="web-where" attribute="role" operation="eq" value="gateway"/>
        </rule>
      </rsc_location>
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
          <expression id="service-unknown-name" attribute="unknown-name" operation="defined"/>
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
