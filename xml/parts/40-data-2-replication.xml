<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="data" value="replication" en="PostgreSQL's own replication (default for three nodes)" ja="PostgreSQL 自身のレプリケーション (3 ノードの既定値)">
  <option name="volume" kind="path" argument="PATH" en="The mount point of the volume for the data. Default: /srv" ja="データ用ボリュームのマウントポイント。既定値は /srv。"/>
  <refuse if="!service=postgresql" en="--data replication is only for --service postgresql; take --data disk." ja="--data replication は --service postgresql 専用です。--data disk を指定してください。"/>
  <refuse if="disk" en="--disk needs --data disk." ja="--disk には --data disk が必要です。"/>
  <refuse if="!node_count=2|3" en="--data replication is for two or three nodes, but there are {node_count}." ja="--data replication は 2 ノードまたは 3 ノード用ですが、ノードが {node_count} 台あります。"/>
  <refuse if="node_count=2 quorum_device"
    en="PostgreSQL's replication on two nodes can lose commits with a third vote, because a node could then start alone with old data. Take --data disk, or three nodes."
    ja="2 ノードの PostgreSQL レプリケーションに 3 票目を加えると、古いデータのノードが単独で起動し、コミットを失うおそれがあります。--data disk か 3 ノード構成にしてください。"/>
  <refuse if="!port=5432" en="--data replication uses port 5432; leave out --port." ja="--data replication はポート 5432 を使用します。--port を外してください。"/>
  <refuse if="ticket !remote_nodes" en="With --ticket alone the other region would lack the data; give --remote-nodes instead."
    ja="--ticket だけでは、他のリージョンにデータが複製されません。代わりに --remote-nodes を指定してください。"/>
  <set name="other_database" cib="resources[not(.//primitive[@id='{prefix}volume'])]//primitive[@id='db']"/>
  <refuse if="other_database" en="A cluster can have only one replicated database, and its resource db does not belong to {name}; take --data disk."
    ja="レプリケーション構成のデータベースはクラスターに 1 つだけで、既存のリソース db は {name} のものではありません。--data disk を指定してください。"/>
  <set name="volume" value="/srv"/>
  <set name="group" value=""/>
  <set name="promotable" value="db"/>
  <add name="node_ports" value="tcp/5432"/>
  <set name="has_former_agent" cib="resources//primitive[@id='db'][@type='pgsqlms' or @type='pgsql']"/>
  <refuse if="has_former_agent" en="The database db still has the agent of an earlier version; first run: ocf-aws upgrade"
    ja="データベース db は以前のバージョンのエージェントを使っています。先に実行してください: ocf-aws upgrade"/>
  <!-- An upgraded database may have its socket in /tmp, and a change would restart all databases. -->
  <set name="present_sockets" cib="resources//primitive[@id='db'][@type='postgresql']/*/nvpair[@name='socketdir']"/>
  <set name="native_sockets" value="{sockets}"/>
  <set name="native_sockets" value="{present_sockets}" if="present_sockets"/>
  <set name="active" each="a in ip" value="{a}" if="a={ip} !region_ips"/>
  <set name="assigns_late" value="yes" if="addresses addresses={one_address} !region_ips"/>
  <add name="followers" value="{prefix}address" if="assigns_late"/>
  <set name="early" value="{assigners}" if="assigns_late"/>
  <password name="password" if="!replica"/>

  <resource id="{prefix}volume" agent="ocf:ocf-aws:Filesystem" like="volume-check" clone="yes" rank="20"
    en="Fences a node whose volume hangs, which the monitor of the database notices late or never."
    ja="ボリュームが応答しないノードをフェンシングする。データベースの監視では、検知できないか、検知が遅れる。">
    <param name="device" value="{volume}" own="yes"
      en="The mount point of the data volume. Do not name the data directory, where the file of the check would make `pg_rewind` fail."
      ja="データボリュームのマウントポイント。監視用のファイルがあると `pg_rewind` が失敗するため、データディレクトリは指定しない。"/>
    <param name="directory" value="/run/{prefix}volume-check"
      en="The check writes through a bind mount, so the cluster never unmounts the volume itself."
      ja="バインドマウントを通して書き込むため、クラスターがボリューム自体をアンマウントすることはない。"/>
  </resource>
  <resource id="{prefix}volume" like="bind-mount"/>
  <resource id="db" agent="ocf:aws:postgresql" clone="yes" rank="25"
    en="The agent promotes only a database that has all acknowledged commits. `/usr/libexec/ocf-aws/postgresql` depends on the name `db`."
    ja="エージェントは、完了済みのコミットをすべて持つデータベースだけを昇格させる。`/usr/libexec/ocf-aws/postgresql` は、リソース名 `db` を前提とする。">
    <param name="bindir" value="{programs}" own="yes"
      en="The paths of PostgreSQL, as in `/etc/ocf-aws/postgresql.conf`."
      ja="PostgreSQL のパス。`/etc/ocf-aws/postgresql.conf` と同じにする。"/>
    <param name="pgdata" value="{volume}/postgresql" own="yes"/>
    <param name="socketdir" value="{native_sockets}"/>
    <param name="nodes" value="{nodes}" own="yes"
      en="The names of the nodes and their own addresses. The standbys replicate from these, so commits do not depend on AWS."
      ja="ノード名と、各ノード自身のアドレス。待機系はこのアドレスからレプリケーションするため、コミットは AWS に依存しない。"/>
    <meta name="migration-threshold" value="3"
      en="A database that fails three times in quick succession stays stopped for a while, so that it does not disturb the others."
      ja="続けて 3 回失敗したデータベースは、他に影響しないようにしばらく停止させる。"/>
    <clone-meta name="promotable" value="true"
      en="The database runs on each node, and the cluster promotes one of them."
      ja="全ノードでデータベースを動かし、そのうち 1 つをクラスターが昇格させる。"/>
    <clone-meta name="notify" value="true"
      en="Required: the agent compares the data of the standbys in notifications."
      ja="必須。エージェントは、通知の処理で待機系のデータを比較する。"/>
    <clone-meta name="priority" value="{priority}" if="priority node_count=2"
      en="`priority-fencing-delay` needs a priority. The promoted instance counts one more."
      ja="`priority-fencing-delay` に必要な優先度。昇格したインスタンスには 1 が加算される。"/>
    <op name="start" timeout="60s"/>
    <op name="stop" timeout="120s" if="node_count=3"/>
    <op name="stop" timeout="30s" if="node_count=2"
      en="Commits wait until a standby that hangs has been stopped or fenced, so its stop is short."
      ja="応答しない待機系を停止またはフェンシングするまでコミットが待たされるため、停止の待ち時間を短くする。"/>
    <op name="promote" timeout="120s"/>
    <op name="demote" timeout="120s"/>
    <op name="notify" timeout="60s"/>
    <op name="monitor" interval="3s" timeout="60s" role="Promoted" if="node_count=2"
      en="This monitor hangs with the volume, whose check must fail first. Otherwise fencing would wait for a stop that hangs, too. So the timeout is longer than the interval and the timeout of that check together."
      ja="ボリュームが応答しないと、この監視も終わらない。この監視が先に失敗すると、終わらない停止処理を待つ分だけフェンシングが遅れる。そのため、タイムアウトはボリュームの監視の間隔とタイムアウトの合計より長くする。"/>
    <op name="monitor" interval="4s" timeout="60s" role="Unpromoted" if="node_count=2"
      en="This monitor hangs with the volume, whose check must fail first. Otherwise fencing would wait for a stop that hangs, too. So the timeout is longer than the interval and the timeout of that check together."
      ja="ボリュームが応答しないと、この監視も終わらない。この監視が先に失敗すると、終わらない停止処理を待つ分だけフェンシングが遅れる。そのため、タイムアウトはボリュームの監視の間隔とタイムアウトの合計より長くする。"/>
    <op name="monitor" interval="5s" timeout="30s" role="Promoted" if="node_count=3"
      en="Pacemaker needs different intervals for the two roles. A timeout counts as a failure, so even a busy node must answer within it."
      ja="Pacemaker では、ロールごとに異なる監視間隔が必要である。タイムアウトも失敗に数えるため、高負荷のノードでも応答できる長さにする。"/>
    <op name="monitor" interval="6s" timeout="30s" role="Unpromoted" if="node_count=3"
      en="Pacemaker needs different intervals for the two roles. A timeout counts as a failure, so even a busy node must answer within it."
      ja="Pacemaker では、ロールごとに異なる監視間隔が必要である。タイムアウトも失敗に数えるため、高負荷のノードでも応答できる長さにする。"/>
  </resource>
  <colocation each="w in followers" id="{w}-with-active" resource="{w}" with="db-clone" with-role="Promoted" score="INFINITY"
    en="The address is on the node of the active database."
    ja="アドレスを、稼働系のデータベースと同じノードに置く。"/>
  <order id="{early}-then-address" first="{early}" first-action="start" then="{prefix}address" then-action="start" if="early"
    en="AWS leads the packets to the node while the database is promoted. Without the address no client reaches a standby, which may show old data."
    ja="AWS 側の切り替えは、データベースの昇格と並行して進める。アドレスが付くまでは、古いデータを返すおそれのある待機系にクライアントが接続することはない。"/>
  <order each="w in followers" if="!early.{w}" id="promote-then-{w}" first="db-clone" first-action="promote" then="{w}" then-action="start"
    en="The address comes after the promotion and leaves before the demotion."
    ja="アドレスは昇格の後に付け、降格の前に外す。"/>

  <file name="postgresql.conf">
    <line text='nodes="{nodes}"'/>
    <line text='network="{networks}"' en="These networks may connect: those of the nodes and of the clients." ja="接続を許可するネットワーク (ノードとクライアント)。"/>
    <line text="active={active}"/>
    <line text="programs={programs}"/>
    <line text="data={volume}/postgresql"/>
    <line text="import={import}"/>
  </file>
  <add name="networks" each="c in clients" value="{c}"/>
  <add name="networks" each="n,a in nodes" value="{a}/32" if="!a@clients !a@ipv6"/>
  <add name="networks" each="n,a in nodes" value="{a}/128" if="!a@clients a@ipv6"/>

  <step of="node" file="replication-facts.sh" rank="3" uses="volume"/>
  <step of="node" file="replication-remove.sh" rank="4" uses="programs"/>
  <step of="node" file="replication.sh" rank="60" uses="name first_node volume import" en="the database: created or imported on the first node, copied on the others" ja="データベースの準備 (最初のノードで作成または取り込み、他のノードへ複製)"/>
  <step of="cluster" file="replication-facts.sh" rank="10" uses="volume"/>
  <step of="cluster" file="replication.sh" rank="50" uses="import" en="the database stops, for the cluster to start it" ja="クラスターに引き渡すためのデータベースの停止"/>
</part>
