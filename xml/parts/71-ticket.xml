<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="ticket" en="A cluster in each region" ja="リージョンごとのクラスター">
  <option name="ticket" kind="flag" en="The service runs only where the operator grants the ticket NAME." ja="オペレーターがチケット NAME を付与したリージョンでだけサービスを動かす。"/>
  <option name="booth_ip" kind="address" argument="ADDRESS" en="The address of this region's booth site, if booth keeps the ticket." ja="booth でチケットを管理する場合の、このリージョンのサイトのアドレス。"/>
  <option name="booth_peers" kind="address" argument="ADDRESS,..." en="The other site, its nodes, and the arbitrator." ja="もう一方のサイトとそのノード、およびアービトレーター。"/>
  <!-- pcs and booth allow no underscore in the name of a ticket. -->
  <set name="ticket_name" with-dashes="{name}"/>
  <notice if="!remote_nodes" en="The service starts when the ticket {ticket_name} is granted; see docs/set-up/regions.md." ja="サービスは、チケット {ticket_name} を付与すると起動します。docs/ja/set-up/regions.md を参照してください。"/>
  <set name="has_sites" value="yes"/>
  <set name="interval" value="5"/>
  <add name="routed" value="{booth_ip}"/>
  <add name="node_ports" value="tcp/9929 udp/9929" if="booth_ip"/>
  <add name="booth_list" value="{booth_ip}"/>
  <add name="booth_list" each="a in booth_peers" value="{a}" join=","/>
  <add name="service_rules" value="in:9929,udp/9929={booth_list}" if="booth_ip booth_peers"/>
  <add name="service_rules" value="out:9929,udp/9929={booth_list}" if="booth_ip booth_peers opens_outbound"/>
  <notice if="booth_ip !booth_peers" en="aws.sh opens booth's port only between these nodes; give --booth-peers for the other machines."
    ja="aws.sh は booth のポートを、このクラスターのノード間でのみ開放します。他のマシンは --booth-peers で指定してください。"/>
  <add name="ahead" value="{prefix}name" if="dns_name"/>
  <default name="resource-stickiness" value="1000"/>
  <resource id="fence">
    <meta name="failure-timeout" value="{failure_timeout}"
      en="The resource is tried again soon after an outage of the AWS API."
      ja="AWS の API の障害が終わると、間もなく自動で再試行する。"/>
  </resource>
  <ticket id="{name}-needs-ticket" resource="{anchor}" ticket="{ticket_name}" loss-policy="stop"
    en="The service runs only in the region with the ticket. Only the operator revokes a ticket, so its loss stops the service in good order and fences nobody."
    ja="サービスは、チケットのあるリージョンだけで動かす。チケットを取り消すのはオペレーターだけなので、その際はフェンシングせず、正常に停止する。"/>
  <resource id="{global_vip}" if="transit_gateway_ip">
    <meta name="failure-timeout" value="0"
      en="If the routes lead elsewhere, the operator has granted the ticket to the other region while this one was away. A restart would take them back, so the resource stops, and its failure never expires. The monitor also writes the routes of a region that comes back."
      ja="ルートが別の場所を指すのは、このリージョンの孤立中に、オペレーターがもう一方にチケットを付与した場合である。再起動するとルートを奪い返すため、リソースを停止し、失敗も自動では消去しない。監視は、復旧したリージョンのルートも書き換える。"/>
    <op name="monitor" on-fail="stop"
      en="If the routes lead elsewhere, the operator has granted the ticket to the other region while this one was away. A restart would take them back, so the resource stops, and its failure never expires. The monitor also writes the routes of a region that comes back."
      ja="ルートが別の場所を指すのは、このリージョンの孤立中に、オペレーターがもう一方にチケットを付与した場合である。再起動するとルートを奪い返すため、リソースを停止し、失敗も自動では消去しない。監視は、復旧したリージョンのルートも書き換える。"/>
  </resource>
  <resource id="{prefix}name" rank="15" if="group"
    en="The record is the first of the group. When it leads to the other region, everything after it stops here."
    ja="グループの先頭に置く。レコードがもう一方のリージョンを指すと、このリージョンでは後続のリソースがすべて停止する。"/>
  <resource id="{prefix}name">
    <meta name="failure-timeout" value="0"
      en="If the record leads to the other region, the operator has moved the service while this region was away. A restart would take it back, so the resource stops, and its failure never expires. Route 53 limits the requests of the whole account, so the interval is long."
      ja="レコードがもう一方のリージョンを指すのは、このリージョンの孤立中に、オペレーターがサービスを移した場合である。再起動するとレコードを奪い返すため、リソースを停止し、失敗も自動では消去しない。Route 53 のリクエスト数の上限はアカウント全体で共有するため、監視間隔を長くする。"/>
    <op name="monitor" interval="30s" on-fail="stop"
      en="If the record leads to the other region, the operator has moved the service while this region was away. A restart would take it back, so the resource stops, and its failure never expires. Route 53 limits the requests of the whole account, so the interval is long."
      ja="レコードがもう一方のリージョンを指すのは、このリージョンの孤立中に、オペレーターがサービスを移した場合である。再起動するとレコードを奪い返すため、リソースを停止し、失敗も自動では消去しない。Route 53 のリクエスト数の上限はアカウント全体で共有するため、監視間隔を長くする。"/>
  </resource>
  <group id="booth" rank="40"
    en="The booth site of this region moves between its nodes, with an address. Static routes of the Transit Gateways lead there from other regions."
    ja="このリージョンの booth サイトは、アドレスと共にノード間を移動する。他のリージョンからは、Transit Gateway の静的ルートで接続する。"/>
  <resource id="booth-ip" agent="ocf:aws:route-table-vip" like="aws" group="booth" if="booth_ip"
    en="The booth site of this region moves between its nodes, with an address. Static routes of the Transit Gateways lead there from other regions."
    ja="このリージョンの booth サイトは、アドレスと共にノード間を移動する。他のリージョンからは、Transit Gateway の静的ルートで接続する。">
    <param name="ip" value="{booth_ip}" own="yes"
      en="The address of this site in booth.conf, outside the networks of all VPCs."
      ja="booth.conf に書いた、このサイトのアドレス。どの VPC のネットワークにも含まれないものにする。"/>
    <param name="disable_source_dest_check" value="true"
      en="The agent turns the source/destination check off. While it is on, AWS drops all packets to the address."
      ja="エージェントが送信元/送信先チェックを無効にする。有効な間は、このアドレス宛のパケットを AWS がすべて破棄する。"/>
    <op name="monitor" interval="10s" timeout="30s"
      en="Each monitor reads the routes. An outage of the AWS API does not stop the resource."
      ja="監視のたびにルートを読み取る。AWS の API の障害では、リソースを停止しない。"/>
  </resource>
  <resource id="booth-site" agent="ocf:pacemaker:booth-site" group="booth" if="booth_ip"
    en="The booth site of this region moves between its nodes, with an address. Static routes of the Transit Gateways lead there from other regions."
    ja="このリージョンの booth サイトは、アドレスと共にノード間を移動する。他のリージョンからは、Transit Gateway の静的ルートで接続する。">
    <param name="config" value="/etc/booth/booth.conf"/>
    <op name="start" timeout="20"/>
    <op name="stop" timeout="20"/>
    <op name="monitor" interval="10s" timeout="20s"/>
    <op name="reload" timeout="20"/>
    <op name="restart" timeout="20"/>
  </resource>
</part>
