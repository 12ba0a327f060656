<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="remote_nodes" en="PostgreSQL with two nodes in each of two regions" ja="2 リージョンに 2 ノードずつ配置する PostgreSQL">
  <option name="remote_nodes" kind="address" argument="ADDRESS,..." en="The two nodes of the other region's cluster." ja="もう一方のリージョンのクラスターの 2 ノード。"/>
  <option name="replica" kind="flag" en="In the second region: copy the database of the first." ja="2 つ目のリージョンで指定する。1 つ目のリージョンのデータベースを複製する。"/>
  <set name="data" value="replication"/>
  <set name="ticket" value="yes"/>
  <set name="last_remote" each="a in remote_nodes" value="{a}"/>
  <add name="own_addresses" each="n,a in nodes" value="{a}"/>
  <refuse if="!data=replication" en="--remote-nodes is for --data replication; a disk is mirrored between regions with --regions."
    ja="--remote-nodes は --data replication 専用です。ディスクをリージョン間でミラーするには --regions を指定してください。"/>
  <refuse if="!node_count=2" en="--remote-nodes needs two nodes in each region, but there are {node_count}." ja="--remote-nodes は各リージョン 2 ノード用ですが、ノードが {node_count} 台あります。"/>
  <refuse if="remote_nodes={last_remote}" en="--remote-nodes {remote_nodes}: give both nodes, because either may be the active one."
    ja="--remote-nodes {remote_nodes}: どちらも稼働系になりうるため、両方のノードを指定してください。"/>
  <refuse each="a in remote_nodes" if="own_addresses.{a}" en="--remote-nodes {a} is a node of this cluster; give those of the other region."
    ja="--remote-nodes {a} はこのクラスターのノードです。もう一方のリージョンのノードを指定してください。"/>
  <refuse if="!dns_name !transit_gateway_ip" en="Clients need a way to the active region: give --dns-name or --transit-gateway-ip."
    ja="稼働中のリージョンへの接続方法として、--dns-name または --transit-gateway-ip を指定してください。"/>
  <refuse if="booth_ip" en="The ticket is granted after a comparison of the data, which booth cannot do; leave out --booth-ip."
    ja="チケットはデータを比較してから付与するため、booth は使えません。--booth-ip を外してください。"/>
  <refuse if="replica import" en="--replica copies the database of the other region; leave out --import." ja="--replica はもう一方のリージョンのデータベースを複製します。--import を外してください。"/>
  <notice if="replica" en="First copy the file `password` from the other region's directory to {output}/."
    ja="最初に、もう一方のリージョンのディレクトリにあるファイル password を {output}/ にコピーしてください。"/>
  <notice if="!replica" en="Afterwards set up the other region with --replica. The database admits only clients in {clients}, in either region."
    ja="続いて、もう一方のリージョンを --replica 付きでセットアップします。どちらのリージョンで稼働する場合も、接続できるのは {clients} のクライアントだけです。"/>
  <add name="networks" each="a in remote_nodes" value="{a}/32" if="!a@clients !a@ipv6"/>
  <add name="networks" each="a in remote_nodes" value="{a}/128" if="!a@clients a@ipv6"/>

  <resource id="db-copy" agent="ocf:aws:postgresql" like="remote-copy" clone="yes" rank="24"
    en="Replicates from the active region while this one is passive. `/usr/libexec/ocf-aws/postgresql` depends on the name `db-copy`."
    ja="このリージョンが待機中の間、稼働中のリージョンからレプリケーションする。`/usr/libexec/ocf-aws/postgresql` は、リソース名 `db-copy` を前提とする。">
    <param name="copy_of" value="db"
      en="The resource looks after the data of `db`, and has the same parameters."
      ja="`db` のデータを管理するリソースで、パラメーターも同じにする。"/>
    <param name="bindir" value="{programs}" own="yes"/>
    <param name="pgdata" value="{volume}/postgresql/" own="yes"
      en="Without the final slash, pcs and crmsh would refuse a second resource with this directory."
      ja="末尾のスラッシュがないと、pcs と crmsh は同じディレクトリを持つ 2 つ目のリソースを拒否する。"/>
    <param name="socketdir" value="{native_sockets}"/>
    <param name="nodes" value="{nodes}" own="yes"/>
    <param name="remote_nodes" value="{remote_nodes}" own="yes"/>
    <param name="ticket" value="{ticket_name}"/>
  </resource>
  <resource id="db">
    <param name="remote_nodes" value="{remote_nodes}" own="yes"
      en="Before a promotion, the agent asks these nodes whether their region has taken over."
      ja="エージェントは昇格の前に、相手のリージョンが引き継いでいないかをこれらのノードに確認する。"/>
    <param name="ticket" value="{ticket_name}"/>
  </resource>
  <location id="db-only-on-members" resource="db-clone" score="-INFINITY"
    en="Required: `db-copy` sets this attribute if the data of the node is that with which the region has taken over."
    ja="必須。ノードのデータがこのリージョンの引き継いだデータと同じ系統であれば、`db-copy` がこの属性を設定する。">
    <when attribute="db-member" is="not_defined"/>
  </location>
  <file name="postgresql.conf">
    <line text='remote="{remote_nodes}"' en="The nodes of the other region." ja="もう一方のリージョンのノード。"/>
    <line text="replica={replica}"/>
    <line text="ticket={ticket_name}"/>
  </file>
  <step of="cluster" file="remote-database.sh" rank="89" uses="first_node" if="!replica" en="this region becomes the active one" ja="このリージョンでのサービス開始"/>
</part>
