<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="ip" en="Clients in the VPC, or behind a Transit Gateway" ja="VPC 内、または Transit Gateway 経由のクライアント">
  <option name="ip" kind="address" argument="ADDRESS,..." en="An unused address outside the VPC, which route tables lead to the active node." ja="VPC の範囲外の未使用アドレス。ルートテーブルで稼働系ノードに向ける。"/>
  <option name="transit_gateway" kind="transit-gateway" argument="ID" en="Also route it in this gateway, and in the VPCs of --clients." ja="この Transit Gateway と、--clients の VPC にもルートを作成する。"/>
  <refuse each="a in ip" if="a@vpc_networks"
    en="--ip {a} is inside the VPC ({vpc_networks}), where a route cannot move it. Choose an address outside, or take --secondary-ip for nodes in one subnet."
    ja="--ip {a} は VPC ({vpc_networks}) の範囲内にあり、ルートでは移動できません。範囲外のアドレスを選ぶか、ノードが同じサブネットにあれば --secondary-ip を指定してください。"/>
  <refuse each="c in clients" if="vpc_networks !c@vpc_networks !c=0.0.0.0/0 !transit_gateway !routes !regions !dns_name !elastic_ip !probe_port !secondary_ip !transit_gateway_ip !c@ipv6"
    en="The clients in {c} are outside the VPC, and neither peering nor a virtual private gateway carries --ip. Give --transit-gateway if they come through one, or else take --dns-name instead of --ip."
    ja="{c} のクライアントは VPC の外にありますが、VPC ピアリングや仮想プライベートゲートウェイは --ip のアドレスを転送しません。Transit Gateway 経由なら --transit-gateway を、それ以外は --ip の代わりに --dns-name を指定してください。"/>
  <refuse each="n,a in nodes" if="vpc_networks !a@vpc_networks !a@ipv6 !regions"
    en="The node {n} is in another VPC, and peering does not carry --ip. Take --dns-name, or --transit-gateway-ip."
    ja="ノード {n} は別の VPC にあり、VPC ピアリングは --ip のアドレスを転送しません。--dns-name または --transit-gateway-ip を指定してください。"/>
  <set name="vip" value="{prefix}vip"/>
  <add name="ways" value="{vip}"/>
  <add name="assigners" value="{vip}"/>
  <add name="ahead" value="{vip}" if="address_rank=30"/>
  <add name="addresses" value="{ip}"/>
  <add name="routed" value="{ip}"/>
  <resource id="{vip}" agent="ocf:aws:route-table-vip" like="aws" group="{address_group}" rank="{address_rank}"
    en="The virtual IP address. The agent leads the routes of the VPC to the node that has it."
    ja="仮想 IP アドレス。VPC のルートを、このリソースのあるノードに向ける。">
    <param name="ip" value="{ip}" own="yes"
      en="An address outside the networks of the VPC, for which the route tables have a route."
      ja="VPC のネットワークに含まれないアドレス。ルートテーブルに、このアドレスへのルートを作成しておく。"/>
    <param name="route_tables" value="{route_tables}" if="route_tables" en="Only these tables are changed." ja="変更するルートテーブルを限定する。"/>
    <param name="disable_source_dest_check" value="true"
      en="The agent turns the source/destination check off. While it is on, AWS drops all packets to the address."
      ja="エージェントが送信元/送信先チェックを無効にする。有効な間は、このアドレス宛のパケットを AWS がすべて破棄する。"/>
    <op name="monitor" interval="{interval}s" timeout="30s"
      en="Each monitor reads the routes. An outage of the AWS API does not stop the resource."
      ja="監視のたびにルートを読み取る。AWS の API の障害では、リソースを停止しない。"/>
  </resource>
</part>
