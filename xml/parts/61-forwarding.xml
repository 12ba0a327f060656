<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="routes" en="NAT and VPN gateways" ja="NAT ゲートウェイと VPN ゲートウェイ">
  <option name="forwarded_ports" kind="ports" argument="PORT,..." en="The ports that may pass. Default: all but those of ssh and the cluster." ja="通過させるポート。既定値は、ssh とクラスターのポート以外のすべて。"/>
  <!-- A security group cannot tell packets through a node from those to it. The gaps are ssh, pcsd, DRBD, csync2 and Corosync. -->
  <set name="usual_ports" value="1-21 23-2223 2225-7788 7797-30864 30866-65535 udp/1-5403 udp/5413-65535"/>
  <set name="usual_ports" value="1-21 23-2223 2225-30864 30866-65535 udp/1-5403 udp/5413-65535" if="vpn_connection"/>
  <set name="forwarded_ports" value="{usual_ports}"/>
  <add name="forwarded_list" each="p in forwarded_ports" value="{p}" join=","/>
  <add name="local_list" each="c in vpn_local_networks" value="{c}" join=","/>
  <add name="gateway_rules" value="in:{forwarded_list},icmp={client_list}" if="!vpn_connection"/>
  <add name="gateway_rules" value="out:{forwarded_list},icmp={routes}" if="!vpn_connection opens_outbound"/>
  <add name="gateway_rules" value="in:{forwarded_list},icmp={local_list}" if="vpn_connection"/>
  <add name="gateway_rules" value="out:{forwarded_list},icmp={local_list}" if="vpn_connection opens_outbound"/>
  <notice en="The gateways forward the ports {forwarded_list}, which are then open on the gateways too; --forwarded-ports names others."
    ja="ゲートウェイはポート {forwarded_list} を転送します。これらはゲートウェイ自体にも開放されます。--forwarded-ports で変更できます。"/>
  <add name="routed" value="{routes}"/>
  <resource id="{prefix}routes" agent="ocf:aws:route-table-vip" like="aws" group="{routes_group}" rank="35"
    en="The routes that lead to the gateway. They have no address of their own." ja="ゲートウェイに向けるルート。独自のアドレスは持たない。">
    <param name="cidr_routes" value="{routes}" own="yes" en="The networks behind the gateway." ja="ゲートウェイの先にあるネットワーク。"/>
    <param name="route_tables" value="{route_tables}" if="route_tables" en="Only these tables are changed." ja="変更するルートテーブルを限定する。"/>
    <op name="monitor" interval="10s" timeout="30s"
      en="Each monitor reads the routes. An outage of the AWS API does not stop the resource."
      ja="監視のたびにルートを読み取る。AWS の API の障害では、リソースを停止しない。"/>
  </resource>
  <step of="node" file="forwarding.sh" rank="50" uses="gateways" en="gateways forward packets" ja="ゲートウェイでのパケット転送の有効化"/>
</part>
