<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="dns_name" en="Clients behind peering, a VPN or Direct Connect" ja="VPC ピアリング、VPN、Direct Connect 経由のクライアント">
  <option name="dns_name" kind="host" argument="HOST" en="A name in a private zone of Route 53 for the active node, or for --ip." ja="稼働系ノード (または --ip) を指す、Route 53 プライベートホストゾーンの名前。"/>
  <option name="dns_zone" kind="host" argument="DOMAIN" en="Its hosted zone. Default: the name without its first part." ja="そのホストゾーン。既定値は、名前の先頭のラベルを除いたもの。"/>
  <set name="dns_zone" value="{dns_name_domain}"/>
  <set name="calls_aws" value="yes"/>
  <add name="ways" value="{prefix}name"/>
  <add name="ipv6_clients" each="c in clients" value="{c}" if="c@ipv6"/>
  <resource id="{prefix}name" agent="ocf:aws:route53-record" like="aws" group="{group}" rank="80"
    en="The record comes after the service, so that the name leads to a node on which it runs."
    ja="サービスが起動したノードに名前を向けるため、サービスの後に起動する。">
    <param name="name" value="{dns_name}" own="yes"
      en="The name of the service, in a private hosted zone that is associated with the VPCs of all clients."
      ja="サービスのホスト名。全クライアントの VPC に関連付けたプライベートホストゾーンに置く。"/>
    <param name="zone" value="{dns_zone}" own="yes"/>
    <param name="zone_visibility" value="private"/>
    <param name="value" value="{ip}" if="ip" own="yes" en="The virtual IP address." ja="仮想 IP アドレス。"/>
    <param name="create_aaaa" value="true" if="ipv6_clients !ip" en="Some clients use IPv6." ja="IPv6 を使うクライアントがある。"/>
    <op name="monitor" interval="60s" timeout="30s"
      en="Route 53 limits the requests of the whole account, so the interval is long."
      ja="Route 53 のリクエスト数の上限はアカウント全体で共有するため、監視間隔を長くする。"/>
  </resource>
</part>
