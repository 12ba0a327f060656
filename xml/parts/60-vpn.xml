<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="vpn_connection" en="VPN gateways in the cluster" ja="クラスター内の VPN ゲートウェイ">
  <option name="vpn_connection" kind="name" argument="NAME" en="A connection that strongSwan has on each gateway." ja="各ゲートウェイの strongSwan に設定済みの接続名。"/>
  <option name="vpn_networks" kind="network" argument="NETWORK,..." en="The networks at its other end." ja="接続先のネットワーク。"/>
  <option name="vpn_local_networks" kind="network" argument="NETWORK,..." en="The networks at this end. Default: the VPC and --ip." ja="接続元のネットワーク。既定値は VPC と --ip。"/>
  <option name="vpn_peers" kind="address" argument="ADDRESS,..." en="The public addresses of the other end's gateways." ja="接続先ゲートウェイのパブリックアドレス。"/>
  <option name="ping_target" kind="address" argument="ADDRESS" en="An address there that answers ping," ja="ping に応答する接続先のアドレス。"/>
  <option name="ping_source" kind="address" argument="ADDRESS" en="and one of the gateways that the tunnel carries." ja="トンネルを通る、ゲートウェイ側の送信元アドレス。"/>
  <option name="gateways" kind="node" argument="NODE,..." en="The nodes that are gateways, and run no service. Default: none is set apart." ja="ゲートウェイ専用のノード。省略すると全ノードが兼ねる。"/>
  <require name="vpn_networks"/>
  <require name="ping_target"/>
  <require name="ping_source"/>
  <refuse each="n in gateways" if="!nodes.{n}" en="--gateways: {n} is no node; the nodes are {nodes}." ja="--gateways: {n} というノードはありません。ノード: {nodes}"/>
  <refuse if="service=nat" en="--service nat and --vpn-connection need a set-up each." ja="--service nat と --vpn-connection は、別々にセットアップしてください。"/>
  <refuse if="gateways promoted" en="--gateways cannot keep {service} with its own replication off the gateways; give them a cluster of their own."
    ja="独自に複製する {service} と --gateways は併用できません。ゲートウェイは別のクラスターにしてください。"/>
  <add name="packages" value="strongswan charon libstrongswan libcharon libreswan ipsec"/>
  <set name="routes" value="{vpn_networks}"/>
  <set name="vpn_local_networks" value="vpc {addresses}"/>
  <!-- An Elastic IP is a NAT, so ESP travels in UDP. -->
  <add name="vpn_peer_list" each="a in vpn_peers" value="{a}" join=","/>
  <add name="gateway_rules" value="in:udp/500,udp/4500={vpn_peer_list}" if="vpn_peers"/>
  <add name="gateway_rules" value="out:udp/500,udp/4500={vpn_peer_list}" if="vpn_peers opens_outbound"/>
  <notice if="!vpn_peers" en="aws.sh does not open UDP 500 and 4500 for the tunnel; give --vpn-peers if it should."
    ja="aws.sh はトンネル用の UDP 500 と 4500 を開放しません。必要なら --vpn-peers を指定してください。"/>
  <default name="resource-stickiness" value="1000"/>
  <node each="n in gateways" name="{n}" own="yes"
    en="The names and numbers of the nodes, as in corosync.conf. The attribute `role` marks the gateways."
    ja="corosync.conf と同じノード名とノード ID。ゲートウェイは属性 `role` で区別する。">
    <attribute name="role" value="gateway"/>
  </node>
  <resource id="{prefix}tunnel" agent="ocf:aws:ipsec-tunnel" clone="yes" rank="30"
    en="Both gateways keep their tunnel up all the time. The attribute `vpn-CONNECTION` of a gateway is 1 while its tunnel works."
    ja="両方のゲートウェイが、常にトンネルを維持する。トンネルが使える間、ゲートウェイの属性 `vpn-コネクション名` は 1 になる。">
    <param name="connection" value="{vpn_connection}"
      en="The name of the connection in the configuration of strongSwan."
      ja="strongSwan の設定にあるコネクション名。"/>
    <param name="ping_target" value="{ping_target}" own="yes"
      en="The addresses on the loopback interfaces of the gateways: in the other region, and in this one."
      ja="ゲートウェイのループバックインターフェイスのアドレス。相手のリージョン、このリージョンの順。"/>
    <param name="ping_source" value="{ping_source}" own="yes"/>
    <op name="start" timeout="60s"/>
    <op name="stop" timeout="30s"/>
    <op name="monitor" interval="15s" timeout="60s"
      en="Two intervals must be shorter than the agent's `repair_time`."
      ja="監視間隔の 2 倍が、エージェントの `repair_time` より短くなるようにする。"/>
    <op name="reload-agent" timeout="60s"/>
  </resource>
  <set name="on_gateways" value="tunnel={prefix}tunnel-clone routes={prefix}routes" if="gateways"/>
  <location each="k,r in on_gateways" id="{prefix}{k}-on-gateways" resource="{r}" score="-INFINITY"
    en="Only the gateways have tunnels and routes, and only the other nodes run the service."
    ja="トンネルとルートはゲートウェイだけに、サービスはそれ以外のノードだけに置く。">
    <when attribute="role" is="ne" value="gateway"/>
  </location>
  <location id="{name}-not-on-gateways" resource="{group}" score="-INFINITY" if="gateways !service=vpn"
    en="Only the gateways have tunnels and routes, and only the other nodes run the service."
    ja="トンネルとルートはゲートウェイだけに、サービスはそれ以外のノードだけに置く。">
    <when attribute="role" is="eq" value="gateway"/>
  </location>
  <location id="{prefix}routes-by-tunnel" resource="{prefix}routes" score="1500"
    en="The routes leave a gateway without a tunnel only if the other one has a tunnel. For that, one score is above the stickiness and one below."
    ja="ルートは、もう一方のゲートウェイのトンネルが使える場合にだけ移す。そのため、一方のスコアはスティッキネスより大きく、もう一方は小さくする。">
    <when attribute="vpn-{vpn_connection}" is="eq" value="1"/>
  </location>
  <location id="{prefix}routes-while-repairing" resource="{prefix}routes" score="700">
    <when attribute="vpn-{vpn_connection}" is="eq" value="repairing"/>
  </location>
  <notice en="strongSwan must have the connection {vpn_connection} on each gateway; see docs/reference/ipsec-tunnel.md."
    ja="各ゲートウェイの strongSwan に、接続 {vpn_connection} の設定が必要です。docs/ja/reference/ipsec-tunnel.md を参照してください。"/>
</part>
