<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later

     A service behind a Network Load Balancer, with fencing by EC2 first and by a watchdog second.
     EC2、ウォッチドッグの順にフェンシングする、Network Load Balancer の背後のサービス。

     Merge this file; do not replace the configuration, as `pcs cluster cib-push` does. That deletes
     the properties which Pacemaker writes itself. A node that is cut off would write them again,
     its CIB would count as the newer one, and its return would undo the changes that the cluster
     has made meanwhile.
     このファイルはマージで読み込み、`pcs cluster cib-push` のように設定全体を置き換えてはならない。
     置き換えると、Pacemaker 自身が書き込むプロパティが消える。
     孤立したノードがそれを書き直すとその CIB の方が新しいとみなされ、復帰時に、その間のクラスターの変更が取り消される。

     docs/watchdog.md has the steps before and after, and docs/sheets/watchdog-ec2.md all settings
     as a table. Change what is marked "own", and load this file into a new cluster:
     前後の手順は docs/ja/watchdog.md に、全設定の一覧は docs/ja/sheets/watchdog-ec2.md にある。
     「要変更」の箇所を変更し、新しいクラスターで次のように読み込む。

         cibadmin -M -c -o configuration -x watchdog-ec2.xml -->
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
      <!-- Stops the instance of a lost node. One device fences all nodes of the VPC.
           応答しないノードのインスタンスを停止する。
           1 つのデバイスで、VPC 内の全ノードをフェンシングする。 -->
      <primitive id="fence" class="stonith" type="fence_ec2_instance">
        <instance_attributes id="fence-attributes">
          <!-- own: The time that EC2 gets, as given to `watchdog-node.sh`. A stop that EC2 has
               accepted goes on after it, and the agent then starts the instance.
               要変更: EC2 による停止を待つ時間で、`watchdog-node.sh` に指定した値と同じにする。
               EC2 が受け付けた停止はその後も続き、完了するとエージェントがインスタンスを起動する。 -->
          <nvpair id="fence-next" name="next_level_after" value="10s"/>
          <!-- Before 2.1.6, Pacemaker derives the time limit of both levels from this value.
               2.1.6 より前の Pacemaker は、両レベルを合わせた制限時間をこの値から求める。 -->
          <nvpair id="fence-timeout" name="pcmk_reboot_timeout" value="180s"/>
          <!-- By default Pacemaker runs a failed agent twice before it tries the next level.
               既定値では、Pacemaker は失敗したエージェントを 2 回実行してから次のレベルに進む。 -->
          <nvpair id="fence-retries" name="pcmk_reboot_retries" value="1"/>
          <!-- By default fencing waits for a start or monitor of the device, which a silent EC2
               delays.
               既定値では、フェンシングはデバイスの起動や監視の完了を待つ。
               EC2 が応答しないと、その分だけ遅れる。 -->
          <nvpair id="fence-actions" name="pcmk_action_limit" value="-1"/>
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

      <!-- The second fencing level. Pacemaker knows this device by its id, which must be
           `watchdog`.
           2 番目のフェンシングレベル。
           Pacemaker は ID でこのデバイスを識別するため、ID は `watchdog` にする。 -->
      <primitive id="watchdog" class="stonith" type="fence_watchdog">
        <operations>
          <!-- Nothing depends on a quick result of this monitor.
               この監視の結果は急がないため、間隔を長くする。 -->
          <op id="watchdog-monitor" name="monitor" interval="60s" timeout="60s"/>
        </operations>
      </primitive>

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
      <!-- own: The group of your service. A device that ran on the lost node starts on another one,
           and a silent EC2 delays that. The service must not wait for it. The device fences without
           being started.
           要変更: サービスのグループ名。
           失われたノードにあったデバイスは別のノードで起動し直すが、EC2 が応答しないと時間がかかるため、サービスを先に起動する。
           デバイスは起動前でもフェンシングできる。 -->
      <rsc_order id="fence-after-web" first="web" first-action="start" then="fence" then-action="start"
                 kind="Optional" symmetrical="false"/>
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

    <fencing-topology>
      <!-- EC2 is the first level for all nodes, and the watchdog the second. Never reverse them:
           Pacemaker skips a watchdog on level 1 when the node is lost, and has nothing left when
           EC2 fails.
           全ノードで、レベル 1 を EC2、レベル 2 をウォッチドッグとする。
           逆にしてはならない。
           Pacemaker は、応答しないノードではレベル 1 のウォッチドッグを飛ばすため、EC2 が失敗すると手段がなくなる。 -->
      <fencing-level id="level-ec2" target-pattern=".*" index="1" devices="fence"/>
      <fencing-level id="level-watchdog" target-pattern=".*" index="2" devices="watchdog"/>
    </fencing-topology>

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
