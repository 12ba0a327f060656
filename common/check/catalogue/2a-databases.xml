<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<findings title="PostgreSQL" title-ja="PostgreSQL">
  <finding id="commits-wait" scope="resource" severity="error" clients="lost">
    <cause>commits wait for a standby that does not confirm them</cause>
    <cause-ja>待機系からの応答がなく、コミットが完了しません</cause-ja>
    <remedy>bring a standby back: check that TCP {port} is open between the nodes, and read the log of PostgreSQL on the standby</remedy>
    <remedy-ja>待機系を復旧する。ノード間で TCP {port} が通るかと、待機系の PostgreSQL のログを確認する</remedy-ja>
    <details>Clients can still connect and read. Do not turn synchronous replication off by hand: a failover would then lose commits.</details>
    <details-ja>接続と参照は可能です。同期レプリケーションを手動で無効にしないでください。フェイルオーバーでコミットが失われます。</details-ja>
    <page>operate/postgresql.md#a-fenced-node-comes-back</page>
  </finding>
  <finding id="database-not-asked" scope="resource" severity="unknown" clients="unknown">
    <cause>it is not known whether commits wait: {error}</cause>
    <cause-ja>コミットが待たされているかどうかを確認できません: {error}</cause-ja>
    <remedy>the user of the resource must be able to run psql on the active node without a password</remedy>
    <remedy-ja>リソースのユーザーが、稼働系でパスワードなしに psql を実行できるようにする</remedy-ja>
  </finding>
  <finding id="database-waits" scope="node" severity="warning">
    <cause>the database of {node} is not promoted or not started: {text}</cause>
    <cause-ja>{node} のデータベースは昇格または起動されません: {text}</cause-ja>
    <remedy>do what the text says; the manual explains each case</remedy>
    <remedy-ja>表示された内容に従う。各ケースの説明はマニュアルにある</remedy-ja>
    <page>operate/postgresql.md#no-database-is-promoted</page>
  </finding>
  <finding id="standby-not-replicating" scope="resource" severity="warning" failover="impossible">
    <cause>the database of {node} runs, but does not replicate</cause>
    <cause-ja>{node} のデータベースは稼働していますが、レプリケーションしていません</cause-ja>
    <remedy>check that TCP {port} is open between the nodes, and read the log of PostgreSQL on {node}; a standby that has missed too much needs a new copy</remedy>
    <remedy-ja>ノード間で TCP {port} が通るかと、{node} の PostgreSQL のログを確認する。遅れすぎた待機系は再同期する</remedy-ja>
    <page>operate/postgresql.md#a-fenced-node-comes-back</page>
  </finding>
  <finding id="database-restored" scope="resource" severity="warning" failover="impossible">
    <cause>{resource} on {node} has a restored volume, and cannot be promoted</cause>
    <cause-ja>{node} の {resource} はボリュームがリストアされているため、昇格できません</cause-ja>
    <remedy>let it catch up as a standby; if only the volume of a tablespace was restored, copy the database again</remedy>
    <remedy-ja>待機系として追い付くのを待つ。テーブル空間のボリュームだけをリストアした場合は、データベースを再同期する</remedy-ja>
    <page>operate/postgresql.md#a-restored-volume</page>
  </finding>
  <finding id="replication-role-broken" scope="resource" severity="error" failover="impossible">
    <cause>{resource} on {node} could not connect again, because the role replicator does not work: {error}</cause>
    <cause-ja>ロール replicator を使えないため、{node} の {resource} は再接続できません: {error}</cause-ja>
    <remedy>a restored dump can cause this; run this command on the active node</remedy>
    <remedy-ja>ダンプのリストアが原因のことがある。稼働系ノードで次のコマンドを実行する</remedy-ja>
    <command>/usr/libexec/ocf-aws/postgresql repair-role</command>
    <page>operate/postgresql.md#backups</page>
  </finding>
  <finding id="replication-open" scope="resource" severity="note">
    <cause>{resource} admits the role replicator, which can read all data, from the networks of the clients</cause>
    <cause-ja>{resource} は、全データを読めるロール replicator の接続をクライアントのネットワークからも許可しています</cause-ja>
    <remedy>admit only the nodes, with this command on each of them; the database goes on running</remedy>
    <remedy-ja>各ノードで次のコマンドを実行し、ノードだけを許可する。データベースは停止しない</remedy-ja>
    <command>/usr/libexec/ocf-aws/postgresql secure</command>
    <page>operate/postgresql.md#restrict-access</page>
  </finding>
  <finding id="replication-unencrypted" scope="resource" severity="note">
    <cause>{resource} does not require TLS for the replication between the regions</cause>
    <cause-ja>{resource} は、リージョン間のレプリケーションに TLS を要求していません</cause-ja>
    <remedy>run this command on all four nodes, and then once more on each; the database goes on running</remedy>
    <remedy-ja>4 ノードすべてで次のコマンドを実行し、その後もう一度ずつ実行する。データベースは停止しない</remedy-ja>
    <command>/usr/libexec/ocf-aws/postgresql secure</command>
    <page>operate/postgresql.md#restrict-access</page>
  </finding>
  <finding id="socket-unprotected" scope="resource" severity="note">
    <cause>while {resource} is stopped, any local user can take {file}, and so prevent its start</cause>
    <cause-ja>{resource} の停止中は、任意のローカルユーザーが {file} を作成して起動を妨げることができます</cause-ja>
    <remedy>if the node has users that you do not trust, move the socket, which needs a restart of the database</remedy>
    <remedy-ja>信頼できないユーザーがノードにいる場合は、ソケットを移す。データベースの再起動が必要になる</remedy-ja>
    <page>operate/postgresql.md#protect-the-socket</page>
  </finding>
</findings>
