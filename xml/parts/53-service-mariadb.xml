<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="service" value="mariadb" en="MariaDB" ja="MariaDB">
  <add name="packages" value="mariadb MariaDB"/>
  <set name="needs_data" value="yes"/>
  <set name="data" value="disk"/>
  <set name="port" value="3306"/>
  <set name="address_rank" value="70"/>
  <set name="moves_beside" value="yes"/>
  <add name="labels" value="mysqld_db_t={directory}/mariadb mysqld_etc_t={directory}/my.cnf mysqld_log_t=/var/log/{name}-mariadb.log"/>
  <add name="labels" value="mysqld_etc_t={directory}/mariadb-tls" if="import"/>
  <add name="restarted" value="{prefix}mariadb"/>
  <!-- SELinux lets MariaDB create its socket below /run/mysql. Clients rely on the socket of an installed service. -->
  <set name="has_former_socket" cib="resources//primitive[@id='{prefix}mariadb']//nvpair[@name='socket'][@value='/run/{name}-mariadb/socket']"/>
  <set name="run_directory" value="/run/mysql/{name}"/>
  <set name="run_directory" value="/run/{name}-mariadb" if="has_former_socket"/>
  <resource id="{prefix}mariadb" agent="ocf:heartbeat:mysql" group="{group}"
    en="MariaDB runs on the active node only, and knows nothing of the replication." ja="MariaDB は稼働系ノードだけで動き、レプリケーションを意識しない。">
    <param name="binary" value="/usr/bin/mysqld_safe" en="The paths of MariaDB. Its configuration is on the disk, so both nodes have the same." ja="MariaDB のパス。両ノードで同じ設定になるよう、設定ファイルはディスク上に置く。"/>
    <param name="config" value="{directory}/my.cnf"/>
    <param name="datadir" value="{directory}/mariadb"/>
    <param name="pid" value="{run_directory}/pid"/>
    <param name="socket" value="{run_directory}/socket"/>
    <param name="log" value="/var/log/{name}-mariadb.log"/>
    <param name="test_table" value="mysql.global_priv" en="The monitor reads this table as root, through the socket." ja="監視では、ソケット経由で root としてこのテーブルを読む。"/>
    <op name="start" timeout="600s"
      en="After a failover the start includes a crash recovery."
      ja="フェイルオーバー後の起動には、クラッシュリカバリーの時間が含まれる。"/>
    <op name="stop" timeout="120s"/>
    <op name="monitor" interval="{interval}s" timeout="60s" level="10"
      en="This monitor hangs with the volume, whose check must fail first. Otherwise fencing would wait for a stop that hangs, too. So the timeout is longer than the interval and the timeout of that check together."
      ja="ボリュームが応答しないと、この監視も終わらない。この監視が先に失敗すると、終わらない停止処理を待つ分だけフェンシングが遅れる。そのため、タイムアウトはボリュームの監視の間隔とタイムアウトの合計より長くする。"/>
  </resource>
  <file name="my.cnf">
    <line text="[client]"/>
    <line text="socket = {run_directory}/socket"/>
    <line text="[mysqld]"/>
    <line text="port = {port}"/>
    <line text="character_set_server = utf8mb4" if="!import"/>
    <line text="skip_name_resolve = 1" if="!import"/>
    <line text="innodb_flush_log_at_trx_commit = 1" en="A commit is acknowledged once both disks have it. Only InnoDB keeps this promise." ja="両方のディスクに書き込んでからコミットを完了する。これを保証できるのは InnoDB だけである。"/>
    <line text="sync_binlog = 1"/>
  </file>
  <step of="node" file="mariadb.sh" rank="7" uses="prefix directory service_user"/>
  <step of="node" file="mariadb-import.sh" rank="8" uses="directory import" if="import"/>
  <step of="cluster" file="mariadb-import.sh" rank="12" uses="directory import"/>
  <step of="cluster" file="mariadb.sh" rank="50" uses="name directory run_directory import service_user" en="the database, only if the disk has none" ja="データベースの作成または取り込み (未作成の場合のみ)"/>
</part>
