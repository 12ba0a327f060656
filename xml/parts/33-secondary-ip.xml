<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="secondary_ip" en="Nodes in one subnet" ja="ノードが同じサブネットにある場合">
  <option name="secondary_ip" kind="address" argument="ADDRESS,..." en="An unused address of that subnet." ja="そのサブネットの未使用アドレス。"/>
  <refuse each="a in secondary_ip" if="vpc_networks !a@vpc_networks !a@ipv6"
    en="--secondary-ip {a} is outside the VPC ({vpc_networks}). Choose an address of the nodes' subnet, or take --ip."
    ja="--secondary-ip {a} は VPC ({vpc_networks}) の範囲外です。ノードのサブネットのアドレスを選ぶか、--ip を指定してください。"/>
  <refuse if="regions" en="A secondary address cannot leave its subnet; take --dns-name." ja="セカンダリアドレスはサブネットをまたいで移動できません。--dns-name を指定してください。"/>
  <set name="calls_aws" value="yes"/>
  <add name="ways" value="{prefix}sip"/>
  <add name="assigners" value="{prefix}sip"/>
  <add name="ahead" value="{prefix}sip" if="address_rank=30"/>
  <add name="addresses" value="{secondary_ip}"/>
  <resource id="{prefix}sip" agent="ocf:aws:secondary-ip" like="aws" group="{address_group}" rank="{address_rank}"
    en="The agent assigns the address to the interface of the active node." ja="稼働系ノードのインターフェイスにアドレスを割り当てる。">
    <param name="ip" value="{secondary_ip}" own="yes" en="An address of the nodes' subnet." ja="ノードのサブネットのアドレス。"/>
    <op name="monitor" interval="10s" timeout="30s"/>
  </resource>
</part>
