<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part en="All services" ja="共通">
  <engine gives="node_numbers node_count first_node recorded_instances vpc vpc_networks service_units service_user unit_owners
    service_argument check_url_port port_start clients_count dns_name_domain ascs_sid ers_sid secrets
    arguments typed changed installed has_no_memory wanted_options installed_options"
    reads="output example other_services own_resources property_set default_set
    recorded_options recorded_nodes names_of_nodes pinned port_property shared_resources health_options"/>
  <option name="name" kind="name" argument="NAME" en="A name for the service." ja="サービスに付ける名前。"/>
  <option name="service" kind="choice" argument="SERVICE" en="What to protect." ja="保護するサービス。"/>
  <option name="data" kind="choice" argument="DATA" en="How the data gets to the other nodes." ja="データを他のノードに引き継ぐ方法。"/>
  <option name="fencing" kind="choice" argument="FENCING" en="How a lost node is stopped." ja="応答しないノードを停止する方法。"/>
  <option name="clients" kind="network" argument="NETWORK,..." en="The networks of the clients. Default: the VPC, except for NFS." ja="クライアントのネットワーク。既定値は VPC (NFS を除く)。"/>
  <option name="port" kind="ports" argument="PORT" en="The port for clients, if it is not the usual or the checked one." ja="クライアントが接続するポート。既定値は標準のポートまたは監視するポート。"/>
  <option name="more_ports" kind="ports" argument="PORT,..." en="Further ports to open for clients, such as 443,7000-7010,udp/514." ja="クライアントに開放する追加のポート (例: 443,7000-7010,udp/514)。"/>
  <option name="without" kind="word" once="yes" argument="OPTION,..." en="Clear options of an earlier run, such as more-ports,dns-name." ja="以前に指定したオプションを解除する (例: more-ports,dns-name)。"/>
  <option name="output" kind="directory" once="yes" argument="DIRECTORY" en="Where to write. Default: ./NAME" ja="出力先。既定値は ./NAME。"/>
  <require name="region" if="nodes"/>
  <require name="name"/>
  <require name="service"/>
  <require name="ip" if="!ways !routes"
    en="Clients need a way to the active node: --ip, --dns-name, --elastic-ip, --secondary-ip, --probe-port or --transit-gateway-ip."
    ja="稼働系ノードへの接続方法として、--ip、--dns-name、--elastic-ip、--secondary-ip、--probe-port、--transit-gateway-ip のいずれかを指定してください。"/>
  <require name="clients" if="ports !example"/>
  <refuse if="node_count=1" en="The cluster has only one node; add a second one." ja="クラスターのノードが 1 台しかありません。ノードを追加してください。"/>
  <refuse if="name=fence|health|watchdog|active|with|then|meta|op|clone|rule|params|start|stop|master|slave|started|promoted"
    en="--name {name}: this word means something to the cluster or its tools; choose another name."
    ja="--name {name}: クラスターやそのツールが使用する語です。別の名前を指定してください。"/>
  <refuse if="service=postgresql|mariadb|samba|nfs !port@tcp_ports"
    en="--port {port}: {service} listens on one TCP port; give ranges and UDP by --more-ports."
    ja="--port {port}: {service} が待ち受けるのは 1 つの TCP ポートです。範囲や UDP は --more-ports で指定してください。"/>
  <refuse if="dns_name !dns_name@dns_zone"
    en="--dns-name {dns_name} is outside --dns-zone {dns_zone}; the name must end with the zone."
    ja="--dns-name {dns_name} は --dns-zone {dns_zone} に属していません。ゾーン名で終わる名前を指定してください。"/>

  <set name="output" value="{name}"/>
  <set name="prefix" value="{name}-" if="!example"/>
  <set name="data" value="none"/>
  <set name="data" value="disk" if="disk"/>
  <set name="present_fencing" value="ec2"/>
  <set name="present_fencing" value="watchdog" if="has_watchdog"/>
  <set name="present_fencing" value="ec2+watchdog" if="has_watchdog has_device"/>
  <set name="fencing" value="{present_fencing}"/>
  <!-- NFS asks for no password, so the VPC is no safe default for it. -->
  <set name="clients" value="{vpc_networks}" if="!service=nfs"/>
  <add name="ports" value="{port}"/>
  <add name="ports" each="p in more_ports" value="{p}"/>
  <!-- The resources that lead clients here are in this group. Without one they follow `promoted`. -->
  <set name="group" value="{name}"/>
  <set name="promoted" value="{promotable}-clone" if="promotable"/>
  <set name="anchor" value="{group}"/>
  <set name="anchor" value="{promoted}" if="promoted"/>
  <add name="followers" value="{ways}"/>
  <!-- An address starts before the service, which may listen on it. -->
  <set name="address_rank" value="30"/>
  <set name="address_group" value="{group}"/>
  <set name="one_address" each="a in addresses" value="{a}"/>
  <set name="interval" value="10"/>
  <set name="tcp_ports" value="1-65535"/>
  <set name="ipv6" value="::/0"/>
  <set name="notifies" value="{notify_topic}{notify_command}"/>
  <set name="has_routes" value="{routed}{transit_gateway_ip}"/>
  <add name="all_instances" each="n,a in nodes" value="{n}={instances.{n}}" if="instances.{n}"/>
  <add name="all_instances" each="n,i in recorded_instances" value="{n}={i}" if="!instances.{n}"/>

  <set name="own_resources" cib="resources//*[@id='{anchor}']"/>
  <set name="other_services" cib="resources//primitive[not(@class='stonith' or @type='instance-health')]"/>
  <set name="has_health" cib="resources//primitive[@type='instance-health']"/>
  <set name="has_device" cib="resources//primitive[@class='stonith'][@type!='fence_watchdog']"/>
  <!-- The name of Pacemaker 3.0.2 takes precedence. A time that is not zero has another digit than 0. -->
  <set name="has_watchdog" cib="crm_config//nvpair[translate(@value, '123456789', '') != @value][@name='fencing-watchdog-timeout' or
    (@name='stonith-watchdog-timeout' and not(//crm_config//nvpair[@name='fencing-watchdog-timeout']))]"/>
  <set name="found_property_set" cib="crm_config/cluster_property_set[not(rule)][1]"/>
  <set name="property_set" value="cib-bootstrap-options"/>
  <set name="property_set" value="{found_property_set}" if="found_property_set"/>
  <set name="found_default_set" cib="rsc_defaults/meta_attributes[not(rule)][1]"/>
  <set name="default_set" value="rsc-options"/>
  <set name="default_set" value="{found_default_set}" if="found_default_set"/>

  <header of="sheet" en="Parameter sheet: {name}" ja="パラメーターシート: {name}"/>
  <header of="sheet" en="    ocf-aws setup {arguments}" ja="    ocf-aws setup {arguments}"/>
  <header of="pcs" if="!example" en="The configuration of {name} for pcs. cluster.sh runs it." ja="{name} の設定 (pcs 用)。cluster.sh から実行される。"/>
  <header of="crm" if="!example" en="The configuration of {name} for crmsh. cluster.sh loads it."/>
  <header of="xml" if="!example" en="The configuration of {name}. cluster.sh merges it into that of the cluster." ja="{name} の設定。cluster.sh がクラスターの設定にマージする。"/>

  <template name="aws">
    <op name="start" timeout="{start_timeout}"/>
    <op name="stop" timeout="30s"/>
    <op name="reload-agent" timeout="60s"/>
  </template>
  <template name="volume-check">
    <op name="start" timeout="60s"/>
    <op name="stop" timeout="60s"/>
    <op name="monitor" interval="5s" timeout="40s" on-fail="fence" level="20"
      en="Level 20 writes a file. Even a busy volume must answer within the timeout. The node is fenced at once, because a stop of the service would hang."
      ja="レベル 20 の監視はファイルを書き込む。タイムアウトは、高負荷のボリュームでも応答できる長さにする。サービスの停止処理は終わらないため、失敗したら直ちにフェンシングする。"/>
  </template>
  <template name="remote-copy">
    <op name="start" timeout="60s"/>
    <op name="stop" timeout="120s"/>
    <op name="monitor" interval="5s" timeout="60s"
      en="The active node writes its time into the data this often, and the copy reads it."
      ja="稼働系ノードがこの間隔でデータに時刻を書き込み、複製先がそれを読み取る。"/>
  </template>
  <template name="bind-mount">
    <param name="fstype" value="none"
      en="The check writes through a bind mount, so the cluster never unmounts the volume itself."
      ja="バインドマウントを通して書き込むため、クラスターがボリューム自体をアンマウントすることはない。"/>
    <param name="options" value="bind"/>
    <param name="force_unmount" value="safe"
      en="Otherwise a stop could kill all processes that use the volume."
      ja="指定しないと、停止時にボリュームを使うすべてのプロセスを強制終了するおそれがある。"/>
  </template>

  <property name="stonith-enabled" value="true" required="yes"
    en="Another node takes over only after the lost one is fenced, so the service never runs twice."
    ja="応答しないノードをフェンシングしてから引き継ぎ、サービスの二重起動を防ぐ。"/>
  <property name="stonith-max-attempts" value="{stonith_max_attempts}" optional="{has_device}"
    en="Fencing never gives up. By default the cluster waits a quarter of an hour after ten failed attempts."
    ja="フェンシングを成功するまで続ける。既定値では、10 回失敗すると 15 分間中断する。"/>
  <property name="node-health-strategy" value="{node_health_strategy}" optional="yes"
    en="Services leave a node before AWS stops its instance, if another node can take them."
    ja="AWS がインスタンスを停止する前に、引き継げるノードがあればサービスを移動させる。"/>
  <default name="resource-stickiness" value="{stickiness}"
    en="A healthy service stays where it is when a node comes back or a fence device fails."
    ja="ノードの復帰やフェンスデバイスの失敗では、正常なサービスを移動させない。"/>
  <default name="failure-timeout" value="{failure_timeout}" if="!keeps_failures"
    en="After this time the cluster tries again what has failed, for example in an outage of the AWS API."
    ja="AWS の API の障害などで失敗した操作を、この時間の後に再試行する。"/>
  <node each="n,i in node_numbers" name="{n}" number="{i}" own="yes"
    en="The names and numbers of the nodes, as in corosync.conf."
    ja="corosync.conf と同じノード名とノード ID。"/>
  <group id="{group}" if="group"
    en="The members start in this order on one node, and stop in reverse."
    ja="メンバーは同じノードでこの順に起動し、逆の順に停止する。">
    <meta name="priority" value="{priority}" if="priority"
      en="With `priority-fencing-delay`, the node that runs this group survives."
      ja="`priority-fencing-delay` により、このグループのあるノードを残す。"/>
  </group>
  <resource id="health" agent="ocf:aws:instance-health" clone="yes" rank="95" if="!has_health"
    en="Each node checks for `ocf-aws status` whether it could take over, and watches the events that AWS announces."
    ja="各ノードが、引き継げる状態かどうかを `ocf-aws status` のために確認し、AWS が予告するイベントを監視する。">
    <clone-meta name="allow-unhealthy-nodes" value="true" after-crmsh="yes"
      en="The resource stays on a node with an event, so that it notices when the event is over."
      ja="イベントの終了を検知できるように、イベントのあるノードでもこのリソースは停止しない。"/>
    <op name="start" timeout="60s"/>
    <op name="stop" timeout="30s"/>
    <op name="monitor" interval="10s" timeout="30s"
      en="The first monitor follows events and changes. The second one repeats all checks at AWS."
      ja="1 つ目の監視はイベントと変更を検知する。2 つ目の監視は、AWS に対するすべての確認をやり直す。"/>
    <op name="monitor" interval="600s" timeout="120s" level="10"
      en="The first monitor follows events and changes. The second one repeats all checks at AWS."
      ja="1 つ目の監視はイベントと変更を検知する。2 つ目の監視は、AWS に対するすべての確認をやり直す。"/>
    <op name="reload-agent" timeout="60s"/>
  </resource>

  <!-- `restarted` has the services whose agents have no opinion on where they run. -->
  <resource each="s in restarted" id="{s}">
    <meta name="failure-timeout" value="{service_failure_timeout}"
      en="Failures of the service are counted together if they are up to this far apart."
      ja="この時間以内の間隔で続いたサービスの故障は、通算して数える。"/>
  </resource>
  <location each="s in restarted" id="{s}-leaves-failing-node" resource="{s}" score="5000" join="or"
    en="The third failure on a node moves the service, if another node can take it. The number in the name of the fail count must be the interval of the monitor in milliseconds."
    ja="同じノードで 3 回故障すると、引き継げるノードがあればサービスを移動させる。失敗回数の属性名にある数値は、監視間隔 (ミリ秒) と一致させる。">
    <when attribute="fail-count-{s}#monitor_{interval}000" is="not_defined"/>
    <when attribute="fail-count-{s}#monitor_{interval}000" is="lt" value="3"/>
    <when each="w in ahead" attribute="unknown-{w}" is="defined"/>
  </location>
</part>
