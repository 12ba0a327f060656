<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: GPL-2.0-or-later

     PostgreSQL on two nodes, with an address that follows the active one.
     2 ノードの PostgreSQL と、稼働系に追従する仮想 IP アドレス。

     docs/postgresql-two-nodes.md has the steps before and after, and
     docs/sheets/postgresql-two-nodes.md all settings as a table. Change what is marked "own", and
     load this file into a new cluster:
     前後の手順は docs/ja/postgresql-two-nodes.md に、全設定の一覧は docs/ja/sheets/postgresql-two-nodes.md にある。
     「要変更」の箇所を変更し、新しいクラスターで次のように読み込む。

         pcs cluster cib-push postgresql-two-nodes.xml scope=configuration -->
<cib crm_feature_set="3.1.0" validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <!-- Another node takes over only after the lost one is fenced, so the service never runs
             twice.
             応答しないノードをフェンシングしてから引き継ぎ、サービスの二重起動を防ぐ。 -->
        <nvpair id="options-fencing" name="stonith-enabled" value="true"/>
        <!-- Fencing never gives up. By default the cluster waits a quarter of an hour after ten
             failed attempts.
             フェンシングを成功するまで続ける。
             既定値では、10 回失敗すると 15 分間中断する。 -->
        <nvpair id="options-attempts" name="stonith-max-attempts" value="INFINITY"/>
        <!-- When the nodes lose each other, the node with the lower priority is fenced first. A
             takeover from the active node is delayed by as much, so 5 s is only a little more than
             the other node needs to request the stop from EC2.
             ノード間の通信断では、優先度の低いノードを先にフェンシングする。
             稼働系ノードの故障時は、引き継ぎがこの時間だけ遅れる。
             そのため、残る側が EC2 に停止を要求するまでの時間より少し長い 5 秒とする。 -->
        <nvpair id="options-delay" name="priority-fencing-delay" value="5s"/>
        <!-- Services leave a node before AWS stops its instance, if another node can take them.
             AWS がインスタンスを停止する前に、引き継げるノードがあればサービスを移動させる。 -->
        <nvpair id="options-health" name="node-health-strategy" value="migrate-on-red"/>
      </cluster_property_set>
    </crm_config>

    <nodes>
      <!-- own: The names and numbers of the nodes, as in corosync.conf.
           要変更: corosync.conf と同じノード名とノード ID。 -->
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>

    <resources>
      <!-- Stops the instance of a lost node. One device fences all nodes of the VPC.
           応答しないノードのインスタンスを停止する。
           1 つのデバイスで、VPC 内の全ノードをフェンシングする。 -->
      <primitive id="fence" class="stonith" type="fence_ec2_instance">
        <instance_attributes id="fence-attributes">
          <!-- The agent waits until EC2 says that the instance has stopped, which may take minutes.
               エージェントは、EC2 がインスタンスの停止を報告するまで待つ。
               数分かかることがある。 -->
          <nvpair id="fence-timeout" name="pcmk_reboot_timeout" value="180s"/>
        </instance_attributes>
        <operations>
          <!-- The start calls the API of EC2, and has time to retry.
               起動時に EC2 の API を呼び出すため、再試行の時間を見込む。 -->
          <op id="fence-start" name="start" interval="0s" timeout="60s"/>
          <!-- The monitor shows a device that no longer works before it is needed.
               デバイスが使えなくなったことを、フェンシングが必要になる前に検出する。 -->
          <op id="fence-monitor" name="monitor" interval="60s" timeout="60s"/>
        </operations>
      </primitive>

      <!-- The check runs on each node.
           全ノードで監視する。 -->
      <clone id="volume-clone">
        <!-- Fences a node whose volume hangs, which the monitor of the database notices late or
             never.
             ボリュームが応答しないノードをフェンシングする。
             データベースの監視では、検知できないか、検知が遅れる。 -->
        <primitive id="volume" class="ocf" provider="heartbeat" type="Filesystem">
          <instance_attributes id="volume-attributes">
            <!-- own: The mount point of the data volume. Do not name the data directory, where the
                 file of the check would make `pg_rewind` fail.
                 要変更: データボリュームのマウントポイント。
                 監視用のファイルがあると `pg_rewind` が失敗するため、データディレクトリは指定しない。 -->
            <nvpair id="volume-device" name="device" value="/srv"/>
            <!-- The check writes through a bind mount, so the cluster never unmounts the volume
                 itself.
                 バインドマウントを通して書き込むため、クラスターがボリューム自体をアンマウントすることはない。 -->
            <nvpair id="volume-directory" name="directory" value="/run/volume-check"/>
            <nvpair id="volume-fstype" name="fstype" value="none"/>
            <nvpair id="volume-options" name="options" value="bind"/>
            <!-- Otherwise a stop could kill all processes that use the volume.
                 指定しないと、停止時にボリュームを使うすべてのプロセスを強制終了するおそれがある。 -->
            <nvpair id="volume-unmount" name="force_unmount" value="safe"/>
          </instance_attributes>
          <operations>
            <!-- The timeout that the agent recommends.
                 エージェントが推奨するタイムアウト。 -->
            <op id="volume-start" name="start" interval="0s" timeout="60s"/>
            <op id="volume-stop" name="stop" interval="0s" timeout="60s"/>
            <!-- Level 20 writes a file. Even a busy volume must answer within the timeout. The node
                 is fenced at once, because a stop of the service would hang.
                 レベル 20 の監視はファイルを書き込む。
                 タイムアウトは、高負荷のボリュームでも応答できる長さにする。
                 サービスの停止処理は終わらないため、失敗したら直ちにフェンシングする。 -->
            <op id="volume-monitor" name="monitor" interval="5s" timeout="40s" on-fail="fence">
              <instance_attributes id="volume-monitor-attributes">
                <nvpair id="volume-monitor-level" name="OCF_CHECK_LEVEL" value="20"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
      </clone>

      <!-- The database runs on each node, and the cluster promotes one of them.
           全ノードでデータベースを動かし、そのうち 1 つをクラスターが昇格させる。 -->
      <clone id="db-clone">
        <meta_attributes id="db-clone-meta">
          <nvpair id="db-clone-promotable" name="promotable" value="true"/>
          <!-- Required: a notification tells the active database that the standby has stopped.
               必須。
               待機系の停止を、通知で稼働系のデータベースに伝える。 -->
          <nvpair id="db-clone-notify" name="notify" value="true"/>
          <!-- `priority-fencing-delay` needs a priority. The promoted instance counts one more.
               `priority-fencing-delay` に必要な優先度。
               昇格したインスタンスには 1 が加算される。 -->
          <nvpair id="db-clone-priority" name="priority" value="10"/>
        </meta_attributes>
        <!-- The scripts and the rule `only-complete-data` depend on the name `db`.
             スクリプトとルール `only-complete-data` は、リソース名 `db` を前提とする。 -->
        <primitive id="db" class="ocf" provider="ocf-aws" type="pgsql">
          <instance_attributes id="db-attributes">
            <!-- own: The paths of PostgreSQL, as in `postgresql-node.sh`.
                 要変更: PostgreSQL のパス。
                 `postgresql-node.sh` と同じにする。 -->
            <nvpair id="db-pgctl" name="pgctl" value="/usr/lib/postgresql/15/bin/pg_ctl"/>
            <nvpair id="db-pgdata" name="pgdata" value="/srv/postgresql"/>
            <nvpair id="db-socketdir" name="socketdir" value="/tmp"/>
            <nvpair id="db-tmpdir" name="tmpdir" value="/srv/postgresql-node"/>
            <!-- Required: with the real `psql`, the agent lets the database acknowledge commits
                 alone as soon as the standby's connection ends, and a failover loses them.
                 必須。
                 通常の `psql` では、待機系との接続が切れた時点で単独稼働に移行し、その後のコミットがフェイルオーバーで失われる。 -->
            <nvpair id="db-psql" name="psql" value="/usr/libexec/ocf-aws/postgresql-psql"/>
            <!-- Required: a promoted database acknowledges commits alone at first. This command
                 records that on disk, with the agent's lock file, before the first commit.
                 必須。
                 昇格直後のデータベースは、単独でコミットを完了する。
                 最初のコミットの前に、その事実をエージェントのロックファイルと共にディスクに記録する。 -->
            <nvpair id="db-promoted" name="recovery_end_command"
                    value="rm -f /srv/postgresql-state/replicated; sync /srv/postgresql-state /srv/postgresql-node"/>
            <!-- A commit waits until the standby has it on disk.
                 待機系がディスクに書き込むまで、コミットを完了しない。 -->
            <nvpair id="db-mode" name="rep_mode" value="sync"/>
            <!-- own: The names of the nodes and their own addresses. The standby tries both. It
                 does not use the virtual IP address, which leaves before the active database has
                 sent its last records.
                 要変更: ノード名と、各ノード自身のアドレス。
                 待機系は両方に接続を試みる。
                 仮想 IP アドレスは、稼働系が最後の WAL レコードを送る前に外れるため、使わない。 -->
            <nvpair id="db-nodes" name="node_list" value="n1 n2"/>
            <nvpair id="db-addresses" name="master_ip" value="10.0.2.10,10.0.4.10"/>
            <!-- The role that `postgresql-node.sh` creates for replication.
                 `postgresql-node.sh` が作成するレプリケーション用のロール。 -->
            <nvpair id="db-user" name="repuser" value="replicator"/>
            <!-- The standby connects only to the active database. The settings of TCP end an
                 attempt to connect to a node that is off or was frozen.
                 待機系は、稼働系のデータベースにだけ接続する。
                 TCP の設定は、停止またはフリーズしたノードへの接続を打ち切る。 -->
            <nvpair id="db-connection" name="primary_conninfo_opt"
                    value="passfile=/srv/postgresql-node/pgpass target_session_attrs=read-write tcp_user_timeout=2000 keepalives_idle=1 keepalives_interval=1"/>
            <!-- Commits wait until a standby that hangs has been stopped or fenced, so its stop is
                 short.
                 応答しない待機系を停止またはフェンシングするまでコミットが待たされるため、停止の待ち時間を短くする。 -->
            <nvpair id="db-escalate" name="stop_escalate_in_slave" value="10"/>
          </instance_attributes>
          <operations>
            <op id="db-start" name="start" interval="0s" timeout="120s"/>
            <op id="db-stop" name="stop" interval="0s" timeout="30s"/>
            <op id="db-promote" name="promote" interval="0s" timeout="120s"/>
            <op id="db-demote" name="demote" interval="0s" timeout="120s"/>
            <!-- A notification only changes the mode of the replication.
                 通知の処理は、レプリケーションのモードを切り替えるだけである。 -->
            <op id="db-notify" name="notify" interval="0s" timeout="60s"/>
            <!-- This monitor hangs with the volume, whose check must fail first. Otherwise fencing
                 would wait for a stop that hangs, too. So the timeout is longer than the interval
                 and the timeout of that check together.
                 ボリュームが応答しないと、この監視も終わらない。
                 この監視が先に失敗すると、終わらない停止処理を待つ分だけフェンシングが遅れる。
                 そのため、タイムアウトはボリュームの監視の間隔とタイムアウトの合計より長くする。 -->
            <op id="db-monitor-promoted" name="monitor" interval="3s" timeout="60s" role="Promoted"/>
            <op id="db-monitor-unpromoted" name="monitor" interval="4s" timeout="60s"
                role="Unpromoted"/>
            <op id="db-methods" name="methods" interval="0s" timeout="5s"/>
          </operations>
        </primitive>
      </clone>

      <!-- The virtual IP address. The agent leads the routes of the VPC to the node that has it.
           仮想 IP アドレス。
           VPC のルートを、このリソースのあるノードに向ける。 -->
      <primitive id="vip" class="ocf" provider="aws" type="route-table-vip">
        <instance_attributes id="vip-attributes">
          <!-- own: An address outside the networks of the VPC, for which the route tables have a
               route.
               要変更: VPC のネットワークに含まれないアドレス。
               ルートテーブルに、このアドレスへのルートを作成しておく。 -->
          <nvpair id="vip-ip" name="ip" value="10.1.0.10"/>
          <!-- The agent turns the source/destination check off. While it is on, AWS drops all
               packets to the address.
               エージェントが送信元/送信先チェックを無効にする。
               有効な間は、このアドレス宛のパケットを AWS がすべて破棄する。 -->
          <nvpair id="vip-check" name="disable_source_dest_check" value="true"/>
        </instance_attributes>
        <operations>
          <op id="vip-start" name="start" interval="0s" timeout="180s"/>
          <op id="vip-stop" name="stop" interval="0s" timeout="30s"/>
          <!-- Each monitor reads the routes. An outage of the AWS API does not stop the resource.
               監視のたびにルートを読み取る。
               AWS の API の障害では、リソースを停止しない。 -->
          <op id="vip-monitor" name="monitor" interval="10s" timeout="30s"/>
          <op id="vip-reload" name="reload-agent" interval="0s" timeout="60s"/>
        </operations>
      </primitive>

      <!-- Each node checks for `ocf-aws status` whether it could take over, and watches the events
           that AWS announces.
           各ノードが、引き継げる状態かどうかを `ocf-aws status` のために確認し、AWS が予告するイベントを監視する。 -->
      <clone id="health-clone">
        <primitive id="health" class="ocf" provider="aws" type="instance-health">
          <operations>
            <op id="health-start" name="start" interval="0s" timeout="60s"/>
            <op id="health-stop" name="stop" interval="0s" timeout="30s"/>
            <!-- The first monitor follows events and changes. The second one repeats all checks at
                 AWS.
                 1 つ目の監視はイベントと変更を検知する。
                 2 つ目の監視は、AWS に対するすべての確認をやり直す。 -->
            <op id="health-monitor" name="monitor" interval="10s" timeout="30s"/>
            <op id="health-deep" name="monitor" interval="600s" timeout="120s">
              <instance_attributes id="health-deep-attributes">
                <nvpair id="health-deep-level" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
            <op id="health-reload" name="reload-agent" interval="0s" timeout="60s"/>
          </operations>
        </primitive>
        <meta_attributes id="health-clone-meta">
          <!-- The resource stays on a node with an event, so that it notices when the event is
               over.
               イベントの終了を検知できるように、イベントのあるノードでもこのリソースは停止しない。 -->
          <nvpair id="health-clone-unhealthy" name="allow-unhealthy-nodes" value="true"/>
        </meta_attributes>
      </clone>
    </resources>

    <constraints>
      <!-- The address is on the node of the active database.
           アドレスを、稼働系のデータベースと同じノードに置く。 -->
      <rsc_colocation id="vip-with-active" rsc="vip" rsc-role="Started" with-rsc="db-clone"
                      with-rsc-role="Promoted" score="INFINITY"/>
      <!-- The address comes after the promotion and leaves before the demotion.
           アドレスは昇格の後に付け、降格の前に外す。 -->
      <rsc_order id="promote-then-vip" first="db-clone" first-action="promote" then="vip"
                 then-action="start"/>
      <!-- Required: the agent offers a standby for promotion because of an entry in the CIB, which
           is outdated on a node that was away. This rule allows only a node that the other one has
           declared complete, a synchronous standby (score 100), and the database that is active
           already.
           必須。
           エージェントは CIB の記録を基に待機系を昇格の候補にするが、離脱していたノードではその記録が古い。
           昇格を許すのは、全コミットがあると相手が確認したノード、同期中の待機系 (スコア 100)、既に稼働系のデータベースだけとする。 -->
      <rsc_location id="only-complete-data" rsc="db-clone">
        <rule id="only-complete-data-rule" role="Promoted" score="-INFINITY" boolean-op="and">
          <expression id="not-complete" attribute="db-complete" operation="not_defined"/>
          <expression id="not-synchronous" attribute="master-db" operation="ne" value="100"/>
          <expression id="not-active" attribute="db-status" operation="ne" value="PRI"/>
        </rule>
      </rsc_location>
    </constraints>

    <alerts>
      <!-- This agent sets `db-complete`, and reports fencing to the active database.
           属性 `db-complete` を設定し、フェンシングの完了を稼働系のデータベースに伝える。 -->
      <alert id="db-alert" path="/usr/libexec/ocf-aws/postgresql-alert"/>
    </alerts>

    <rsc_defaults>
      <meta_attributes id="defaults">
        <!-- A healthy service stays where it is when a node comes back or a fence device fails.
             ノードの復帰やフェンスデバイスの失敗では、正常なサービスを移動させない。 -->
        <nvpair id="defaults-stickiness" name="resource-stickiness" value="100"/>
        <!-- After this time the cluster tries again what has failed, for example in an outage of
             the AWS API.
             AWS の API の障害などで失敗した操作を、この時間の後に再試行する。 -->
        <nvpair id="defaults-failure" name="failure-timeout" value="60s"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
