<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later

     One cluster over two regions with a quorum device, and a name that leads to the active region.
     2 つのリージョンとクォーラムデバイスによる 1 つのクラスターと、稼働中のリージョンを指すホスト名。

     docs/regions.md has the steps before and after, and docs/sheets/two-regions-dns.md all settings
     as a table. Change what is marked "own", and load this file into a new cluster:
     前後の手順は docs/ja/regions.md に、全設定の一覧は docs/ja/sheets/two-regions-dns.md にある。
     「要変更」の箇所を変更し、新しいクラスターで次のように読み込む。

         pcs cluster cib-push two-regions-dns.xml scope=configuration -->
<cib crm_feature_set="3.1.0" validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <!-- The side without the vote of the quorum device stops the service. That takes up to a
             minute: the token, the `sync_timeout` of the device (30 s), and the shutdown of the
             service.
             クォーラムデバイスの票を得られなかった側は、サービスを停止する。
             token、デバイスの `sync_timeout` (30 秒)、サービスの停止処理を合わせて、最長で約 1 分かかる。 -->
        <nvpair id="options-quorum" name="no-quorum-policy" value="stop"/>
        <!-- Another node takes over only after the lost one is fenced, so the service never runs
             twice.
             応答しないノードをフェンシングしてから引き継ぎ、サービスの二重起動を防ぐ。 -->
        <nvpair id="options-fencing" name="stonith-enabled" value="true"/>
        <!-- Fencing never gives up. By default the cluster waits a quarter of an hour after ten
             failed attempts.
             フェンシングを成功するまで続ける。
             既定値では、10 回失敗すると 15 分間中断する。 -->
        <nvpair id="options-attempts" name="stonith-max-attempts" value="INFINITY"/>
        <!-- Both nodes of a lost region are fenced at the same time. Pacemaker 3 does so by
             default.
             失われたリージョンの 2 ノードを同時にフェンシングする。
             Pacemaker 3 では既定の動作である。 -->
        <nvpair id="options-concurrent" name="concurrent-fencing" value="true"/>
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
      <node id="3" uname="n3">
        <instance_attributes id="n3-attributes">
          <nvpair id="n3-region" name="region" value="ap-northeast-1"/>
        </instance_attributes>
      </node>
      <node id="4" uname="n4">
        <instance_attributes id="n4-attributes">
          <nvpair id="n4-region" name="region" value="ap-northeast-3"/>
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
          <nvpair id="fence-tokyo-map" name="pcmk_host_map"
                  value="n1:i-0a000000000000001;n3:i-0a000000000000003"/>
          <!-- The agent waits until EC2 says that the instance has stopped, which may take minutes.
               エージェントは、EC2 がインスタンスの停止を報告するまで待つ。
               数分かかることがある。 -->
          <nvpair id="fence-tokyo-timeout" name="pcmk_reboot_timeout" value="180s"/>
          <!-- Without a limit, the device fences both nodes of its region at the same time.
               同時実行数を制限せず、リージョンの 2 ノードを同時にフェンシングする。 -->
          <nvpair id="fence-tokyo-limit" name="pcmk_action_limit" value="-1"/>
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
          <nvpair id="fence-osaka-map" name="pcmk_host_map"
                  value="n2:i-0a000000000000002;n4:i-0a000000000000004"/>
          <nvpair id="fence-osaka-timeout" name="pcmk_reboot_timeout" value="180s"/>
          <nvpair id="fence-osaka-limit" name="pcmk_action_limit" value="-1"/>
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
            <nvpair id="vip-ip" name="ip" value="10.1.1.10"/>
            <!-- The agent turns the source/destination check off. While it is on, AWS drops all
                 packets to the address.
                 エージェントが送信元/送信先チェックを無効にする。
                 有効な間は、このアドレス宛のパケットを AWS がすべて破棄する。 -->
            <nvpair id="vip-check" name="disable_source_dest_check" value="true"/>
          </instance_attributes>
          <instance_attributes id="vip-osaka" score="1">
            <rule id="vip-osaka-rule" score="INFINITY">
              <expression id="vip-osaka-where" attribute="region" operation="eq"
                          value="ap-northeast-3"/>
            </rule>
            <!-- own: Each region has an address of its own, outside the networks of all VPCs. Only
                 the routes in the VPC of that region change; those of other regions lead there for
                 good.
                 要変更: リージョンごとのアドレスで、どの VPC のネットワークにも含まれないものにする。
                 切り替えるのはそのリージョンの VPC のルートだけで、他のリージョンからのルートは固定する。 -->
            <nvpair id="vip-osaka-ip" name="ip" value="10.1.2.10"/>
          </instance_attributes>
          <operations>
            <!-- The timeout that the agent recommends.
                 エージェントが推奨するタイムアウト。 -->
            <op id="vip-start" name="start" interval="0s" timeout="180s"/>
            <op id="vip-stop" name="stop" interval="0s" timeout="30s"/>
            <!-- Each monitor reads the routes. An outage of the AWS API does not stop the resource.
                 監視のたびにルートを読み取る。
                 AWS の API の障害では、リソースを停止しない。 -->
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
        <!-- The record is the last of the group, so the name leads to a region once the service
             runs there. A move inside a region does not change it.
             サービスの起動後に名前が切り替わるよう、グループの最後に置く。
             リージョン内の切り替えでは、レコードは変わらない。 -->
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
            <nvpair id="name-value" name="value" value="10.1.1.10"/>
          </instance_attributes>
          <instance_attributes id="name-osaka" score="1">
            <rule id="name-osaka-rule" score="INFINITY">
              <expression id="name-osaka-where" attribute="region" operation="eq"
                          value="ap-northeast-3"/>
            </rule>
            <nvpair id="name-osaka-value" name="value" value="10.1.2.10"/>
          </instance_attributes>
          <operations>
            <op id="name-start" name="start" interval="0s" timeout="180s"/>
            <op id="name-stop" name="stop" interval="0s" timeout="30s"/>
            <!-- Route 53 limits the requests of the whole account, so the interval is long.
                 Route 53 のリクエスト数の上限はアカウント全体で共有するため、監視間隔を長くする。 -->
            <op id="name-monitor" name="monitor" interval="60s" timeout="30s"/>
            <op id="name-reload" name="reload-agent" interval="0s" timeout="60s"/>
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
