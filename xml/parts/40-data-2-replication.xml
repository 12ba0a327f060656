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
  <add name="node_names" each="n,a in nodes" value="{n}"/>
  <add name="node_addresses" each="n,a in nodes" value="{a}" join=","/>
  <set name="has_own_agent" value="yes" if="node_count=3"/>
  <set name="has_paf" cib="resources//primitive[@id='db'][@type='pgsqlms']"/>
  <refuse if="has_paf" en="The database db still has the agent of an earlier version; first run: ocf-aws upgrade"
    ja="データベース db は以前のバージョンのエージェントを使っています。先に実行してください: ocf-aws upgrade"/>
  <!-- An upgraded database may have its socket in /tmp, and a change would restart all databases. -->
  <set name="present_sockets" cib="resources//primitive[@id='db'][@type='postgresql']/*/nvpair[@name='socketdir']"/>
  <set name="native_sockets" value="{sockets}"/>
  <set name="native_sockets" value="{present_sockets}" if="present_sockets"/>
  <set name="active" each="a in ip" value="{a}" if="a={ip} !region_ips"/>
  <set name="assigns_late" value="yes" if="addresses addresses={one_address} !region_ips"/>
  <add name="followers" value="{prefix}address" if="assigns_late"/>
  <set name="early" value="{assigners}" if="assigns_late"/>
  <!-- libpq would verify the certificate if the user postgres had a root.crt. A change would restart both databases. -->
  <set name="is_verified" cib="resources//primitive[@id='db']/*/nvpair[@name='primary_conninfo_opt'][not(contains(@value, 'sslrootcert'))]"/>
  <set name="unverified" value=" sslrootcert=/nonexistent sslcert=/nonexistent" if="!is_verified"/>
  <set name="unverified" value=" sslrootcert=/nonexistent sslcert=/nonexistent" if="remote_nodes"/>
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
  <resource id="db" agent="ocf:aws:postgresql" clone="yes" rank="25" if="node_count=3"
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
    <op name="start" timeout="60s"/>
    <op name="stop" timeout="120s"/>
    <op name="promote" timeout="120s"/>
    <op name="demote" timeout="120s"/>
    <op name="notify" timeout="60s"/>
    <op name="monitor" interval="5s" timeout="30s" role="Promoted"
      en="Pacemaker needs different intervals for the two roles. A timeout counts as a failure, so even a busy node must answer within it."
      ja="Pacemaker では、ロールごとに異なる監視間隔が必要である。タイムアウトも失敗に数えるため、高負荷のノードでも応答できる長さにする。"/>
    <op name="monitor" interval="6s" timeout="30s" role="Unpromoted"
      en="Pacemaker needs different intervals for the two roles. A timeout counts as a failure, so even a busy node must answer within it."
      ja="Pacemaker では、ロールごとに異なる監視間隔が必要である。タイムアウトも失敗に数えるため、高負荷のノードでも応答できる長さにする。"/>
  </resource>
  <resource id="db" agent="ocf:ocf-aws:pgsql" clone="yes" rank="25" if="node_count=2"
    en="The scripts and the rule `only-complete-data` depend on the name `db`."
    ja="スクリプトとルール `only-complete-data` は、リソース名 `db` を前提とする。">
    <param name="pgctl" value="{programs}/pg_ctl" own="yes"
      en="The paths of PostgreSQL, as in `/usr/libexec/ocf-aws/postgresql`."
      ja="PostgreSQL のパス。`/usr/libexec/ocf-aws/postgresql` と同じにする。"/>
    <param name="pgdata" value="{volume}/postgresql"/>
    <param name="socketdir" value="{sockets}"/>
    <param name="tmpdir" value="/srv/postgresql-node"/>
    <param name="psql" value="/usr/libexec/ocf-aws/postgresql-psql"
      en="Required: with the real `psql`, the agent lets the database acknowledge commits alone as soon as the standby's connection ends, and a failover loses them."
      ja="必須。通常の `psql` では、待機系との接続が切れた時点で単独稼働に移行し、その後のコミットがフェイルオーバーで失われる。"/>
    <param name="recovery_end_command" value="rm -f /srv/postgresql-state/replicated; sync /srv/postgresql-state /srv/postgresql-node"
      en="Required: a promoted database acknowledges commits alone at first. This command records that on disk, with the agent's lock file, before the first commit."
      ja="必須。昇格直後のデータベースは、単独でコミットを完了する。最初のコミットの前に、その事実をエージェントのロックファイルと共にディスクに記録する。"/>
    <param name="rep_mode" value="sync"
      en="A commit waits until the standby has it on disk."
      ja="待機系がディスクに書き込むまで、コミットを完了しない。"/>
    <param name="node_list" value="{node_names}" own="yes"
      en="The names of the nodes and their own addresses. The standby tries both. It does not use the virtual IP address, which leaves before the active database has sent its last records."
      ja="ノード名と、各ノード自身のアドレス。待機系は両方に接続を試みる。仮想 IP アドレスは、稼働系が最後の WAL レコードを送る前に外れるため、使わない。"/>
    <param name="master_ip" value="{node_addresses}" own="yes"/>
    <param name="repuser" value="replicator"
      en="The role that `/usr/libexec/ocf-aws/postgresql` creates for replication."
      ja="`/usr/libexec/ocf-aws/postgresql` が作成するレプリケーション用のロール。"/>
    <param name="primary_conninfo_opt" value="passfile=/srv/postgresql-node/pgpass target_session_attrs=read-write tcp_user_timeout=2000 keepalives_idle=1 keepalives_interval=1{unverified}"
      en="The standby connects only to the active database. The settings of TCP end an attempt to connect to a node that is off or was frozen."
      ja="待機系は、稼働系のデータベースにだけ接続する。TCP の設定は、停止またはフリーズしたノードへの接続を打ち切る。"/>
    <param name="stop_escalate_in_slave" value="10"
      en="Commits wait until a standby that hangs has been stopped or fenced, so its stop is short."
      ja="応答しない待機系を停止またはフェンシングするまでコミットが待たされるため、停止の待ち時間を短くする。"/>
    <clone-meta name="promotable" value="true"
      en="The database runs on each node, and the cluster promotes one of them."
      ja="全ノードでデータベースを動かし、そのうち 1 つをクラスターが昇格させる。"/>
    <clone-meta name="notify" value="true"
      en="Required: a notification tells the active database that the standby has stopped."
      ja="必須。待機系の停止を、通知で稼働系のデータベースに伝える。"/>
    <clone-meta name="priority" value="{priority}" if="priority"
      en="`priority-fencing-delay` needs a priority. The promoted instance counts one more."
      ja="`priority-fencing-delay` に必要な優先度。昇格したインスタンスには 1 が加算される。"/>
    <op name="start" timeout="120s"/>
    <op name="stop" timeout="30s"
      en="Commits wait until a standby that hangs has been stopped or fenced, so its stop is short."
      ja="応答しない待機系を停止またはフェンシングするまでコミットが待たされるため、停止の待ち時間を短くする。"/>
    <op name="promote" timeout="120s"/>
    <op name="demote" timeout="120s"/>
    <op name="notify" timeout="60s"
      en="A notification only changes the mode of the replication."
      ja="通知の処理は、レプリケーションのモードを切り替えるだけである。"/>
    <op name="monitor" interval="3s" timeout="60s" role="Promoted"
      en="This monitor hangs with the volume, whose check must fail first. Otherwise fencing would wait for a stop that hangs, too. So the timeout is longer than the interval and the timeout of that check together."
      ja="ボリュームが応答しないと、この監視も終わらない。この監視が先に失敗すると、終わらない停止処理を待つ分だけフェンシングが遅れる。そのため、タイムアウトはボリュームの監視の間隔とタイムアウトの合計より長くする。"/>
    <op name="monitor" interval="4s" timeout="60s" role="Unpromoted"
      en="This monitor hangs with the volume, whose check must fail first. Otherwise fencing would wait for a stop that hangs, too. So the timeout is longer than the interval and the timeout of that check together."
      ja="ボリュームが応答しないと、この監視も終わらない。この監視が先に失敗すると、終わらない停止処理を待つ分だけフェンシングが遅れる。そのため、タイムアウトはボリュームの監視の間隔とタイムアウトの合計より長くする。"/>
    <op name="methods" timeout="5s"/>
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
  <location id="only-complete-data" resource="db-clone" role="Promoted" score="-INFINITY" join="and" if="node_count=2"
    en="Required: the agent offers a standby for promotion because of an entry in the CIB, which is outdated on a node that was away. This rule allows only a node that the other one has declared complete, a synchronous standby (score 100), and the database that is active already."
    ja="必須。エージェントは CIB の記録を基に待機系を昇格の候補にするが、離脱していたノードではその記録が古い。昇格を許すのは、全コミットがあると相手が確認したノード、同期中の待機系 (スコア 100)、既に稼働系のデータベースだけとする。">
    <when attribute="db-complete" is="not_defined"/>
    <when attribute="master-db" is="ne" value="100"/>
    <when attribute="db-status" is="ne" value="PRI"/>
  </location>
  <alert id="db-alert" path="/usr/libexec/ocf-aws/postgresql-alert" if="node_count=2"
    en="This agent sets `db-complete`, and reports fencing to the active database."
    ja="属性 `db-complete` を設定し、フェンシングの完了を稼働系のデータベースに伝える。"/>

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
  <step of="node" file="replication.sh" rank="60" uses="name first_node has_own_agent volume import" en="the database: created or imported on the first node, copied on the others" ja="データベースの準備 (最初のノードで作成または取り込み、他のノードへ複製)"/>
  <step of="cluster" file="replication-facts.sh" rank="10" uses="volume"/>
  <step of="cluster" file="replication.sh" rank="50" uses="import" en="the database stops, for the cluster to start it" ja="クラスターに引き渡すためのデータベースの停止"/>
</part>
