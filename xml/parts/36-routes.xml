<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="has_routes" en="Routes" ja="ルート">
  <option name="route_tables" kind="route-table" argument="ID,..." en="The tables of the nodes' VPC that get routes. Default: all." ja="ルートを作成する、ノードの VPC のルートテーブル。既定値はすべて。"/>
  <set name="calls_aws" value="yes"/>
  <aws name="routes" value="{routed}" if="routed" en="The route tables lead these destinations to the active node." ja="ルートテーブルで稼働系ノードに向ける宛先。"/>
  <step of="aws" file="routes.sh" rank="30" uses="routed route_tables region_ips transit_gateways transit_gateway ticket" en="routes, and no source/destination check" ja="ルートの作成と、送信元/送信先チェックの無効化"/>
  <step of="aws" file="routes-2.sh" rank="31" if="has_gateways"/>
</part>
