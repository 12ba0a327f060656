<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later

     A service behind a Network Load Balancer, with fencing by a watchdog alone.
     ウォッチドッグだけでフェンシングする、Network Load Balancer の背後のサービス。

     Merge this file; do not replace the configuration, as `pcs cluster cib-push` does. That deletes
     the properties which Pacemaker writes itself. A node that is cut off would write them again,
     its CIB would count as the newer one, and its return would undo the changes that the cluster
     has made meanwhile.
     このファイルはマージで読み込み、`pcs cluster cib-push` のように設定全体を置き換えてはならない。
     置き換えると、Pacemaker 自身が書き込むプロパティが消える。
     孤立したノードがそれを書き直すとその CIB の方が新しいとみなされ、復帰時に、その間のクラスターの変更が取り消される。

     docs/watchdog.md has the steps before and after, and docs/sheets/watchdog.md all settings as a
     table. Change what is marked "own", and load this file into a new cluster:
     前後の手順は docs/ja/watchdog.md に、全設定の一覧は docs/ja/sheets/watchdog.md にある。
     「要変更」の箇所を変更し、新しいクラスターで次のように読み込む。

         cibadmin -M -c -o configuration -x watchdog.xml -->
<cib crm_feature_set="3.1.0" validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <!-- Another node takes over only after the lost one is fenced, so the service never runs
             twice.
             応答しないノードをフェンシングしてから引き継ぎ、サービスの二重起動を防ぐ。 -->
        <nvpair id="options-fencing" name="stonith-enabled" value="true"/>
        <!-- own: With three nodes or more, set `suicide`, or the service can run on two nodes. With
             two nodes and a quorum device, a node without quorum gets some seconds to end the
             service before it is reset.
             要変更: 3 ノード以上では、サービスの二重起動を防ぐために `suicide` にする。
             2 ノードとクォーラムデバイスの構成では、クォーラムを失ったノードは、リセットまでの数秒間にサービスを停止する。 -->
        <nvpair id="options-quorum" name="no-quorum-policy" value="stop"/>
        <!-- Fencing never gives up. By default the cluster waits a quarter of an hour after ten
             failed attempts.
             フェンシングを成功するまで続ける。
             既定値では、10 回失敗すると 15 分間中断する。 -->
        <nvpair id="options-attempts" name="stonith-max-attempts" value="INFINITY"/>
        <!-- own: A lost node counts as reset after this time. With less, the service can run on two
             nodes. For a token other than 3000, take the value from `watchdog-node.sh values`.
             要変更: 応答しないノードは、この時間の後にリセット済みとみなす。
             短くすると、サービスが二重に起動するおそれがある。
             token が 3000 以外の場合は、`watchdog-node.sh values` の値にする。 -->
        <nvpair id="options-watchdog" name="stonith-watchdog-timeout" value="15"/>
        <!-- own: Each fencing level must end within this time. For a token other than 3000, take
             the value from `watchdog-node.sh values`.
             要変更: 各フェンシングレベルの制限時間。
             token が 3000 以外の場合は、`watchdog-node.sh values` の値にする。 -->
        <nvpair id="options-timeout" name="stonith-timeout" value="60"/>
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
      <!-- The members start in this order on one node, and stop in reverse.
           メンバーは同じノードでこの順に起動し、逆の順に停止する。 -->
      <group id="web">
        <!-- Creates the file by which the quorum device prefers the node with the service. It is
             the first of the group, so the file also exists while the service starts or stops.
             Three nodes do not need it.
             クォーラムデバイスがサービスのあるノードを優先するためのファイルを作成する。
             サービスの起動中と停止中にもファイルがあるよう、グループの先頭に置く。
             3 ノードでは不要。 -->
        <primitive id="active" class="ocf" provider="heartbeat" type="Dummy">
          <instance_attributes id="active-attributes">
            <nvpair id="active-state" name="state" value="/run/active-node"/>
          </instance_attributes>
          <operations>
            <!-- The timeout that the agent recommends.
                 エージェントが推奨するタイムアウト。 -->
            <op id="active-start" name="start" interval="0s" timeout="20s"/>
            <op id="active-stop" name="stop" interval="0s" timeout="20s"/>
            <!-- Nothing depends on a quick result of this monitor.
                 この監視の結果は急がないため、間隔を長くする。 -->
            <op id="active-monitor" name="monitor" interval="60s" timeout="60s"/>
            <op id="active-reload" name="reload" interval="0s" timeout="20s"/>
            <op id="active-to" name="migrate_to" interval="0s" timeout="20s"/>
            <op id="active-from" name="migrate_from" interval="0s" timeout="20s"/>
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
        <!-- Answers the health checks. It is the last of the group, so that the load balancer sends
             clients to a running service.
             ヘルスチェックに応答する。
             起動済みのサービスに振り分けられるよう、グループの最後に置く。 -->
        <primitive id="probe" class="ocf" provider="aws" type="nlb-health-probe">
          <instance_attributes id="probe-attributes">
            <!-- own: The health check of the target group.
                 要変更: ターゲットグループのヘルスチェックと同じ値にする。 -->
            <nvpair id="probe-port" name="port" value="3998"/>
            <nvpair id="probe-protocol" name="protocol" value="http"/>
          </instance_attributes>
          <operations>
            <op id="probe-start" name="start" interval="0s" timeout="180s"/>
            <op id="probe-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="probe-monitor" name="monitor" interval="10s" timeout="30s"/>
            <op id="probe-reload" name="reload-agent" interval="0s" timeout="60s"/>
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
