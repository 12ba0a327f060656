<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part en="Roles and security groups" ja="ロールとセキュリティグループ">
  <option name="role" kind="iam-name" argument="NAME" en="The nodes' role. Default: the one they have, or a new one." ja="ノードのロール。既定値は現在のロール (なければ新規作成)。"/>
  <option name="permissions_boundary" kind="policy-arn" argument="ARN" en="The boundary of a new role." ja="新規作成するロールのアクセス許可の境界。"/>
  <option name="security_group" kind="security-group" argument="ID,..." en="The group for the rules, one for each VPC. Default: a new one." ja="ルールを追加するグループ (VPC ごとに 1 つ)。既定では新規作成する。"/>
  <option name="no_outbound_rules" kind="flag" en="Leave outbound traffic to your own rules." ja="アウトバウンドルールを追加しない。"/>
  <header of="aws" en="Prepares AWS for {name}. Run it as an administrator; --dry-run shows the plan, and --help all options."
    ja="{name} 用に AWS を設定する。管理者権限で実行する。--dry-run で変更計画を、--help で全オプションを表示する。"/>
  <set name="node_role" value="{role}"/>

  <!-- aws.sh and the sheet read the same rules. A rule is in|out:PORT,...=PEER,... -->
  <set name="opens_outbound" value="yes" if="!no_outbound_rules"/>
  <add name="port_list" each="p in ports" value="{p}" join=","/>
  <add name="client_list" each="c in clients" value="{c}" join=","/>
  <add name="node_port_list" each="p in node_ports" value="{p}" join=","/>
  <add name="node_list" each="n,a in nodes" value="{a}" join=","/>
  <add name="node_list" each="a in remote_nodes" value="{a}" join=","/>
  <add name="address_list" each="a in addresses" value="{a}" join=","/>
  <add name="service_rules" value="in:{port_list}={client_list}" if="ports clients"/>
  <!-- The group of the new node has not tracked the connections that it resets. NFS clients use privileged ports. -->
  <set name="client_ports" value="1024-65535"/>
  <set name="client_ports" value="665-65535" if="service=nfs"/>
  <set name="resets" value="{addresses}{elastic_ip}" if="ports clients opens_outbound"/>
  <add name="service_rules" value="out:{client_ports}={client_list}" if="resets"/>
  <add name="node_rules" value="in:{node_port_list}={node_list}" if="node_ports"/>
  <add name="node_rules" value="out:{node_port_list}={node_list}" if="node_ports opens_outbound"/>
  <add name="node_rules" value="out:{node_port_list}={address_list}" if="data=replication node_ports addresses opens_outbound"/>
  <!-- Each node asks the service at the address of the clients, and tries its port on the other nodes. -->
  <set name="asked_port" value="{port}" if="port@tcp_ports"/>
  <set name="asked_port" value="{port_start}" if="port_start"/>
  <add name="asked_addresses" each="a in addresses" value="{a}" if="!a={ers_ip}"/>
  <add name="asked_addresses" each="r,a in region_ips" value="{a}"/>
  <add name="askers" each="n,a in nodes" value="{a}" join=","/>
  <add name="asked_list" each="a in asked_addresses" value="{a}" join=","/>
  <add name="asked_list" value="{askers}" join=","/>
  <add name="asking_rules" value="in:{asked_port}={askers}" if="asked_port"/>
  <add name="asking_rules" value="out:{asked_port}={asked_list}" if="asked_port opens_outbound"/>
  <aws each="r,peers in service_rules" id="service {r} {peers}" name="{r}" value="{peers}"
    en="Security group rules for clients: direction, ports (TCP unless named) and peers. An outbound rule lets the new node reset open connections."
    ja="クライアント用のセキュリティグループルール (方向、ポート、相手。記載がなければ TCP)。アウトバウンドは、引き継いだノードが既存の接続をリセットするために使う。"/>
  <aws each="r,peers in node_rules" id="node {r} {peers}" name="{r}" value="{peers}"
    en="Security group rules between the nodes, on the interface of Corosync. The cluster's own ports must be open already."
    ja="ノード間のセキュリティグループルール。Corosync のインターフェイスに適用する。クラスター自体のポートは、事前に開放しておく。"/>
  <aws each="r,peers in asking_rules" id="asking {r} {peers}" name="{r}" value="{peers}"
    en="Security group rules by which the nodes check that the service answers, unless another rule covers them. If Corosync has an interface of its own, the first interface needs them too, with its addresses."
    ja="サービスの応答をノードが確認するためのセキュリティグループのルール。他のルールに含まれる場合は作成しない。Corosync に専用のインターフェイスがある場合は、プライマリインターフェイスにも、そのアドレスで同じルールが必要。"/>
  <aws each="r,peers in gateway_rules" id="gateway {r} {peers}" name="{r}" value="{peers}"
    en="Security group rules of the gateways. A port that they forward is also open on the gateways themselves."
    ja="ゲートウェイのセキュリティグループルール。転送するポートは、ゲートウェイ自体に対しても開放される。"/>
  <aws name="policy" value="policy.json" if="calls_aws" en="`aws.sh --dry-run` writes the nodes' permissions to this file." ja="`aws.sh --dry-run` が、ノードの権限をこのファイルに出力する。"/>
  <notice if="!ports !routes" en="aws.sh opens no port for clients; give --port if it should." ja="aws.sh はクライアント用のポートを開放しません。必要なら --port を指定してください。"/>
  <notice each="c in clients" if="resets c=0.0.0.0/0|::/0"
    en="To reset open connections, aws.sh allows outbound TCP {client_ports} to {c}; --no-outbound-rules leaves that out."
    ja="既存の接続をリセットするため、aws.sh は {c} への TCP {client_ports} の送信を許可します。不要なら --no-outbound-rules を指定してください。"/>

  <!-- Each service gets all files, because it may have to take away what its former options needed. Only main.sh acts. -->
  <step of="aws" file="tables.sh" rank="1"/>
  <step of="aws" file="networks.sh" rank="2"/>
  <step of="aws" file="plan.sh" rank="3" uses="region"/>
  <step of="aws" file="marks.sh" rank="4"/>
  <step of="aws" file="nodes.sh" rank="5" uses="name cluster_name nodes all_instances regions vpc vpc_networks gateways"/>
  <step of="aws" file="instances.sh" rank="6"/>
  <step of="aws" file="policies.sh" rank="10" uses="stops_instances"/>
  <step of="aws" file="roles.sh" rank="11" uses="node_role permissions_boundary"/>
  <step of="aws" file="groups.sh" rank="20" uses="ports security_group service_rules node_rules gateway_rules asked_port asked_addresses opens_outbound"/>
  <step of="aws" file="routes.sh" rank="30" uses="clients routed routes route_tables region_ips remote_nodes ticket booth_ip role_arn"/>
  <step of="aws" file="transit-gateways.sh" rank="31" uses="ip transit_gateway transit_gateway_ip transit_gateways transit_gateway_role_arn"/>
  <step of="aws" file="addresses.sh" rank="40" uses="elastic_ip secondary_ip"/>
  <step of="aws" file="records.sh" rank="41" uses="dns_name dns_zone"/>
  <step of="aws" file="target-groups.sh" rank="42" uses="checks_targets target_group probe_port"/>
  <step of="aws" file="topic.sh" rank="43" uses="notify_topic"/>
  <step of="aws" file="in-use.sh" rank="50"/>
  <step of="aws" file="terraform.sh" rank="80"/>
  <step of="aws" file="main.sh" rank="90" uses="calls_aws secrets" en="the permissions, ports and routes that the service needs; --terraform writes them as Terraform"
    ja="サービスに必要な権限、ポート、ルート (--terraform で Terraform 形式を出力)"/>
</part>
