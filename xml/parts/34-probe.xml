<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="probe_port" en="Clients of a Network Load Balancer" ja="Network Load Balancer のクライアント">
  <option name="probe_port" kind="port" argument="PORT" en="A free port for the health checks by HTTP, such as 3998. Needs --target-group." ja="HTTP ヘルスチェック用の空きポート (3998 など)。--target-group も必要。"/>
  <option name="target_group" kind="word" argument="ARN" en="Register the nodes in this target group, and set its health check." ja="このターゲットグループにノードを登録し、ヘルスチェックを設定する。"/>
  <refuse if="probe_port@ports" en="--probe-port {probe_port} is a port of the service; the health checks need their own."
    ja="--probe-port {probe_port} はサービスのポートです。ヘルスチェックには別のポートを指定してください。"/>
  <!-- Version 0.4.0 has admitted the VPC instead. Such a service keeps that rule until its ports or clients change. -->
  <set name="access_options" value="probe_port port more_ports clients target_group"/>
  <add name="changed_access" each="o in access_options" value="{o}" if="!{o}={was.{o}}"/>
  <set name="keeps_open_rule" value="yes" if="installed !changed_access"/>
  <notice if="keeps_open_rule !target_group" en="The ports of {name} stay open to the whole VPC. To admit only the load balancer, give --target-group, and run aws.sh --revoke."
    ja="{name} のポートは VPC 全体に開放されたままです。ロードバランサーだけに許可するには、--target-group を指定し、aws.sh --revoke を実行してください。"/>
  <require name="target_group" if="!example !keeps_open_rule"
    en="Only the load balancer may reach the ports beside --clients, and aws.sh finds its addresses by the target group."
    ja="--clients 以外でポートに接続できるのはロードバランサーだけです。aws.sh は、そのアドレスをターゲットグループから調べます。"/>
  <set name="checks_targets" value="yes" if="target_group calls_aws !regions"/>
  <notice if="checks_targets" en="To check the targets, the nodes must reach the API of Elastic Load Balancing. A failover does not need it."
    ja="ターゲットの確認のため、ノードから Elastic Load Balancing の API に到達できる必要があります。フェイルオーバーには不要です。"/>
  <add name="ways" value="{prefix}probe"/>
  <set name="balancer" value="load-balancer"/>
  <set name="balancer" value="vpc" if="keeps_open_rule !target_group"/>
  <add name="service_rules" value="in:{probe_port}={balancer}"/>
  <add name="service_rules" value="in:{port_list}={balancer}" if="ports"/>
  <resource id="{prefix}probe" agent="ocf:aws:nlb-health-probe" like="aws" group="{group}" rank="85"
    en="Answers the health checks. It is the last of the group, so that the load balancer sends clients to a running service."
    ja="ヘルスチェックに応答する。起動済みのサービスに振り分けられるよう、グループの最後に置く。">
    <param name="port" value="{probe_port}" own="yes"
      en="The health check of the target group."
      ja="ターゲットグループのヘルスチェックと同じ値にする。"/>
    <param name="protocol" value="http"/>
    <param name="target_group_arn" value="{target_group}" if="checks_targets"
      en="The checks report a node that is missing in this group." ja="このグループに登録されていないノードを検出する。"/>
    <param name="probe_timeout" value="60s" if="target_group"
      en="The monitor warns if no health check arrives for so long." ja="この時間ヘルスチェックが届かない場合、監視が警告する。"/>
    <op name="monitor" interval="10s" timeout="30s"/>
  </resource>
</part>
