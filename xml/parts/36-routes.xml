<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="has_routes" en="Routes" ja="ルート">
  <option name="route_tables" kind="route-table" argument="ID,..." en="The tables of the nodes' VPC that get routes. Default: those of --clients and nodes." ja="ルートを作成する、ノードの VPC のルートテーブル。既定値は --clients とノードが使うもの。"/>
  <option name="role_arn" kind="word" argument="ARN" en="A role in the account that owns the VPC, if it is shared." ja="共有 VPC の場合の、所有者アカウントのロール。"/>
  <set name="calls_aws" value="yes"/>
  <aws name="routes" value="{routed}" if="routed" en="The route tables lead these destinations to the active node." ja="ルートテーブルで稼働系ノードに向ける宛先。"/>
  <set name="route_movers" value="{vip} {global_vip} {prefix}routes {prefix}ers-vip booth-ip" if="role_arn"/>
  <resource each="w in route_movers" id="{w}">
    <param name="role_arn" value="{role_arn}" en="Only the owner of a VPC may change its routes." ja="VPC のルートは、所有者だけが変更できる。"/>
  </resource>
  <!-- aws.sh routes the tables of all clients, unless the user has chosen tables. The agents take up to 32 networks. -->
  <set name="allowed_counts" value="1-32"/>
  <set name="routed_clients" value="{clients}" if="!route_tables !example"/>
  <set name="routed_clients" value="" if="clients_count !clients_count@allowed_counts"/>
  <set name="address_movers" value="{vip} {global_vip} {prefix}ers-vip" if="routed_clients"/>
  <resource each="w in address_movers" id="{w}">
    <param name="clients" value="{routed_clients}"
      en="The checks report a subnet with such clients whose route table lacks the route."
      ja="このクライアントのあるサブネットのルートテーブルにルートがなければ、チェックで報告する。"/>
  </resource>
</part>
