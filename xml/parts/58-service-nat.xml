<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="service" value="nat" en="A NAT gateway for the subnets of --route-tables" ja="--route-tables のサブネット用の NAT ゲートウェイ">
  <require name="route_tables" en="The tables of the subnets that use the gateway. The nodes' own subnets must not be among them."
    ja="ゲートウェイを使うサブネットのルートテーブル。ノード自身のサブネットのものは含めないでください。"/>
  <require name="clients"/>
  <add name="packages" value="nftables"/>
  <set name="refuses_disk" value="yes"/>
  <set name="routes" value="0.0.0.0/0"/>
  <set name="routes_group" value="{group}"/>
  <add name="restarted" value="{prefix}nat"/>
  <add name="sources" each="c in clients" value="{c}" join=", "/>
  <resource id="{prefix}nat" agent="ocf:aws:generic-service" like="generic-service" group="{group}" rank="25"
    en="The rule that translates the clients' addresses comes before the routes." ja="アドレス変換のルールを、ルートより先に設定する。">
    <param name="start" value="nft -f /etc/ocf-aws/{name}.nft"/>
    <param name="stop" value="nft add table ip ocf_aws_{name}; nft delete table ip ocf_aws_{name}"/>
    <param name="check" value="nft list chain ip ocf_aws_{name} out"/>
  </resource>
  <file name="nat.nft">
    <line text="table ip ocf_aws_{name} { chain out { type nat hook postrouting priority 100; }; }"/>
    <line text="add rule ip ocf_aws_{name} out ip saddr { {sources} } fib saddr type != local masquerade"/>
  </file>
  <step of="node" file="nat.sh" rank="50" uses="name" en="the rule for NAT" ja="NAT のルール"/>
</part>
