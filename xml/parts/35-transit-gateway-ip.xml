<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="transit_gateway_ip" en="One address in several regions" ja="複数リージョンで共通のアドレス">
  <option name="transit_gateway_ip" kind="address" argument="ADDRESS,..." en="An unused address outside all VPCs." ja="すべての VPC の範囲外の未使用アドレス。"/>
  <option name="transit_gateways" kind="transit-gateway" keys="region" argument="REGION=ID,..." en="The peered Transit Gateways of nodes and clients." ja="ノードとクライアントの各リージョンの、ピアリング済み Transit Gateway。"/>
  <option name="transit_gateway_role_arn" kind="word" argument="ARN" en="A role in the account that owns them, if they are shared." ja="共有されている場合の、所有者アカウントのロール。"/>
  <require name="transit_gateways" if="!example"/>
  <refuse each="a in transit_gateway_ip" if="a@vpc_networks"
    en="--transit-gateway-ip {a} is inside the VPC ({vpc_networks}); choose an address outside all VPCs."
    ja="--transit-gateway-ip {a} は VPC ({vpc_networks}) の範囲内です。すべての VPC の範囲外のアドレスを指定してください。"/>
  <refuse each="a in transit_gateway_ip" if="ip.{a}" en="{a} is given as --ip and as --transit-gateway-ip; one agent must own it."
    ja="{a} が --ip と --transit-gateway-ip の両方に指定されています。どちらか一方にしてください。"/>
  <set name="global_vip" value="{prefix}vip"/>
  <set name="global_vip" value="{prefix}global-vip" if="ip"/>
  <add name="ways" value="{global_vip}"/>
  <add name="assigners" value="{global_vip}"/>
  <add name="ahead" value="{global_vip}" if="address_rank=30"/>
  <add name="addresses" value="{transit_gateway_ip}"/>
  <resource id="{global_vip}" agent="ocf:aws:transit-gateway-vip" like="aws" group="{address_group}" rank="{address_rank}"
    en="The virtual IP address. The agent leads the routes of all regions to the active node."
    ja="仮想 IP アドレス。全リージョンのルートを稼働系ノードに向ける。">
    <param name="ip" value="{transit_gateway_ip}" own="yes"
      en="The addresses, the same in all regions. They lie outside the networks of all VPCs."
      ja="全リージョンで共通のアドレス。どの VPC のネットワークにも含まれないものにする。"/>
    <param name="disable_source_dest_check" value="true"
      en="The agent turns the source/destination check off. While it is on, AWS drops all packets to the address."
      ja="エージェントが送信元/送信先チェックを無効にする。有効な間は、このアドレス宛のパケットを AWS がすべて破棄する。"/>
    <param name="transit_gateway_role_arn" value="{transit_gateway_role_arn}" if="transit_gateway_role_arn"
      en="Only the owner of a Transit Gateway may change its routes." ja="Transit Gateway のルートは、所有者だけが変更できる。"/>
    <op name="monitor" interval="{interval}s" timeout="30s"
      en="The monitor also writes the routes of a region that comes back, within one interval."
      ja="監視は、復旧したリージョンのルートも 1 間隔以内に書き換える。"/>
  </resource>
</part>
