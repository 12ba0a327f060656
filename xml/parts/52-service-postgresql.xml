<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="service" value="postgresql" en="PostgreSQL" ja="PostgreSQL">
  <option name="programs" kind="path" argument="PATH" en="The directory of pg_ctl. Default: the newest that is installed." ja="pg_ctl のあるディレクトリ。既定値はインストール済みの最新版。"/>
  <require name="programs" en="PostgreSQL is not installed here; install it, or name the directory of pg_ctl."
    ja="PostgreSQL が見つかりません。インストールするか、pg_ctl のあるディレクトリを指定してください。"/>
  <add name="packages" value="postgresql"/>
  <set name="programs" directory-of="/usr/lib/postgresql/*/bin/pg_ctl /usr/pgsql-*/bin/pg_ctl /usr/lib/postgresql*/bin/pg_ctl /usr/bin/pg_ctl"/>
  <set name="former_agent" cib="resources/group/primitive[@id='{prefix}postgres'][@type='pgsql']" if="installed"/>
  <refuse if="former_agent" en="The database {former_agent} still has the agent ocf:heartbeat:pgsql; first run ocf-aws upgrade, which converts it without a restart."
    ja="データベース {former_agent} はまだ ocf:heartbeat:pgsql を使っています。先に ocf-aws upgrade を実行してください。再起動せずに変換されます。"/>
  <set name="needs_data" value="yes"/>
  <set name="data" value="disk"/>
  <set name="data" value="replication" if="node_count=3 !disk"/>
  <set name="port" value="5432"/>
  <set name="sockets" value="/run/postgresql"/>
  <!-- The ready configurations must also find the databases of earlier versions. -->
  <set name="sockets" value="/tmp" if="example"/>
  <set name="import_links" value="all"/>
  <set name="admitted" value="{clients}"/>
  <set name="admitted" value="{networks}" if="data=replication"/>
  <set name="formerly_admitted" value="{was.admitted}"/>
  <set name="address_rank" value="70"/>
  <set name="moves_beside" value="yes" if="data=disk"/>
  <set name="used_ports" cib="resources//primitive[@type='pgsql' or @type='pgsqlms' or @provider='aws' and @type='postgresql'][@id!='{prefix}postgres'][not(*/nvpair[@name='pgport'])]"/>
  <refuse if="data=disk used_ports port=5432" en="The database {used_ports} has port 5432 already; give another --port."
    ja="ポート 5432 は、データベース {used_ports} が使用しています。--port で別のポートを指定してください。"/>
  <notice if="import" en="The database keeps its rules in pg_hba.conf. Only if it has none for other machines does it get one for {clients}."
    ja="pg_hba.conf のルールはそのまま引き継ぎます。他のマシン向けのルールが 1 つもない場合に限り、{clients} 用のルールを追加します。"/>
  <add name="labels" value="postgresql_log_t=/var/log/postgresql"/>
  <add name="labels" value="postgresql_db_t={directory}/postgresql" if="data=disk"/>
  <!-- The database reads its settings in the second directory, and removes a file in the third. -->
  <add name="labels" if="data=replication"
    value="postgresql_db_t={volume}/postgresql postgresql_db_t=/srv/postgresql-node postgresql_db_t=/srv/postgresql-state"/>
  <add name="restarted" value="{prefix}postgres" if="data=disk"/>
  <resource id="{prefix}postgres" agent="ocf:aws:postgresql" group="{group}" if="data=disk"
    en="PostgreSQL runs on the active node only, and knows nothing of the replication."
    ja="PostgreSQL は稼働系ノードだけで動作し、レプリケーションを意識しない。">
    <param name="bindir" value="{programs}" own="yes"
      en="The paths of PostgreSQL."
      ja="PostgreSQL のパス。"/>
    <param name="pgdata" value="{directory}/postgresql" own="yes"/>
    <param name="socketdir" value="{sockets}"/>
    <param name="logfile" value="/var/log/postgresql/{name}.log"/>
    <param name="pgport" value="{port}" if="!port=5432" en="The port of the database." ja="データベースのポート。"/>
    <op name="start" timeout="600s"
      en="After a failover the start includes a crash recovery."
      ja="フェイルオーバー後の起動には、クラッシュリカバリーの時間が含まれる。"/>
    <op name="stop" timeout="120s"/>
    <op name="monitor" interval="{interval}s" timeout="60s"
      en="This monitor hangs with the volume, whose check must fail first. Otherwise fencing would wait for a stop that hangs, too. So the timeout is longer than the interval and the timeout of that check together."
      ja="ボリュームが応答しないと、この監視も終わらない。この監視が先に失敗すると、終わらない停止処理を待つ分だけフェンシングが遅れる。そのため、タイムアウトはボリュームの監視の間隔とタイムアウトの合計より長くする。"/>
  </resource>
  <step of="node" file="postgresql-remove.sh" rank="4" uses="prefix port"/>
  <step of="node" file="postgresql.sh" rank="7" uses="programs service_user port"/>
  <step of="node" file="postgresql-disk.sh" rank="50" uses="prefix port former_port sockets directory programs import clients" if="data=disk"/>
  <step of="node" file="postgresql-version.sh" rank="50" uses="programs" if="data=disk"/>
  <step of="node" file="postgresql-rules.sh" rank="65" uses="admitted formerly_admitted programs service_user"/>
  <step of="node" file="postgresql-clients.sh" rank="65" uses="admitted formerly_admitted"/>
  <step of="cluster" file="postgresql-version.sh" rank="49" uses="programs" if="data=disk"/>
  <step of="cluster" file="postgresql-rules.sh" rank="49" uses="admitted formerly_admitted programs service_user" if="data=disk"/>
  <step of="cluster" file="postgresql.sh" rank="50" uses="directory sockets programs import port clients service_user" if="data=disk" en="the database, only if the disk has none" ja="データベースの作成または取り込み (未作成の場合のみ)"/>
</part>
