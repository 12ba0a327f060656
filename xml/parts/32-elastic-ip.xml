<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="elastic_ip" en="Clients on the internet" ja="インターネット上のクライアント">
  <option name="elastic_ip" kind="address" argument="ADDRESS" en="An Elastic IP that you have allocated. Needs --clients, such as 0.0.0.0/0." ja="割り当て済みの Elastic IP。--clients (0.0.0.0/0 など) も必要。"/>
  <refuse if="regions" en="An Elastic IP cannot leave its region; take --dns-name." ja="Elastic IP はリージョンをまたいで移動できません。--dns-name を指定してください。"/>
  <notice en="A node without the Elastic IP needs its own way to the API of EC2, such as a VPC endpoint; see docs/set-up/aws.md."
    ja="Elastic IP のないノードにも、VPC エンドポイントなど EC2 API への経路が必要です。docs/ja/set-up/aws.md を参照してください。"/>
  <set name="clients" value=""/>
  <set name="calls_aws" value="yes"/>
  <add name="ways" value="{prefix}eip"/>
  <resource id="{prefix}eip" agent="ocf:aws:elastic-ip" like="aws" group="{address_group}" rank="75"
    en="The public address comes after the service. A node without it needs its own way to the API of EC2."
    ja="パブリックアドレスは、サービスの起動後に移動する。このアドレスのないノードにも、EC2 API への経路が必要である。">
    <param name="public_ip" value="{elastic_ip}" own="yes" en="The Elastic IP." ja="Elastic IP のアドレス。"/>
    <op name="monitor" interval="10s" timeout="30s"/>
  </resource>
</part>
