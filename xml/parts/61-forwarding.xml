<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="routes">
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
