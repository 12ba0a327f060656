<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="probe_port" en="Clients of a Network Load Balancer" ja="Network Load Balancer のクライアント">
  <option name="probe_port" kind="port" argument="PORT" en="A free port for the health checks by HTTP, such as 3998." ja="HTTP ヘルスチェック用の空きポート (3998 など)。"/>
  <option name="target_group" kind="word" argument="ARN" en="Register the nodes in this target group, and set its health check." ja="このターゲットグループにノードを登録し、ヘルスチェックを設定する。"/>
  <refuse if="probe_port@ports" en="--probe-port {probe_port} is a port of the service; the health checks need their own."
    ja="--probe-port {probe_port} はサービスのポートです。ヘルスチェックには別のポートを指定してください。"/>
  <notice if="!target_group" en="The target group must have all nodes, and check port {probe_port} by HTTP. With --target-group, aws.sh sees to that, and admits the load balancer instead of the whole VPC."
    ja="ターゲットグループに全ノードを登録し、ポート {probe_port} を HTTP で確認するよう設定してください。--target-group を指定すると aws.sh が設定し、VPC 全体ではなくロードバランサーだけに通信を許可します。"/>
  <set name="checks_targets" value="yes" if="target_group calls_aws !regions"/>
  <notice if="checks_targets" en="To check the targets, the nodes must reach the API of Elastic Load Balancing. A failover does not need it."
    ja="ターゲットの確認のため、ノードから Elastic Load Balancing の API に到達できる必要があります。フェイルオーバーには不要です。"/>
  <add name="ways" value="{prefix}probe"/>
  <!-- Without the target group, the addresses of the load balancer are unknown. -->
  <set name="balancer" value="vpc"/>
  <set name="balancer" value="load-balancer" if="target_group"/>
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
