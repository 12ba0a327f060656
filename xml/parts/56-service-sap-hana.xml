<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="service" value="sap-hana" en="SAP HANA, which replicates already" ja="システムレプリケーション構成済みの SAP HANA">
  <option name="sid" kind="sid" argument="SID" en="Its system id." ja="SID。"/>
  <option name="instance_number" kind="instance-number" argument="NN" en="Its instance number." ja="インスタンス番号。"/>
  <option name="hana_agent" kind="name" argument="AGENT" en="SAPHana (default), or SAPHanaController of SAPHanaSR-angi." ja="SAPHana (既定値)、または SAPHanaSR-angi の SAPHanaController。"/>
  <option name="automated_register" kind="name" argument="true|false" en="Whether a former primary is overwritten by itself. Default: false" ja="旧プライマリーを自動で上書きするかどうか。既定値は false。"/>
  <require name="sid"/>
  <require name="instance_number"/>
  <refuse if="!node_count=2" en="--service sap-hana is for two nodes, but there are {node_count}." ja="--service sap-hana は 2 ノード用ですが、ノードが {node_count} 台あります。"/>
  <refuse if="ticket" en="--service sap-hana is for one cluster; leave out --ticket." ja="--service sap-hana は単一クラスター用です。--ticket を外してください。"/>
  <refuse if="typed.automated_register !automated_register=true|false" en="--automated-register {automated_register}: allowed are true and false."
    ja="--automated-register {automated_register}: true または false を指定してください。"/>
  <notice en="HANA stays in maintenance. docs/set-up/sap-hana.md has the hook and the last steps." ja="HANA はメンテナンス状態で登録されます。フックと残りの手順は docs/ja/set-up/sap-hana.md にあります。"/>
  <add name="packages" value="SAPHanaSR sap-hana-ha"/>
  <set name="hana_agent" value="SAPHana"/>
  <set name="automated_register" value="false"/>
  <set name="refuses_disk" value="yes"/>
  <set name="keeps_failures" value="yes"/>
  <set name="group" value=""/>
  <set name="promotable" value="{prefix}hana"/>
  <set name="address_rank" value="70"/>
  <set name="hana_volumes" value="data log"/>
  <property name="priority-fencing-delay" if="priority"
    en="When the nodes lose each other, the node of the secondary is fenced first. SUSE's example has 30 s, which must exceed the delay of its SBD device; this fence device has no delay."
    ja="ノード間の通信断では、セカンダリーのノードを先にフェンシングする。SUSE の設定例の 30 秒は SBD デバイスの遅延より長くするための値で、このフェンスデバイスには遅延がない。"/>
  <default name="resource-stickiness" value="1000"
    en="The agent decides which database is the primary, and failures that Pacemaker counts do not overrule it. There is no default `failure-timeout`: a database that failed to start waits for `pcs resource cleanup hana`."
    ja="どちらをプライマリーにするかはエージェントが決め、Pacemaker が数える失敗回数では変えない。`failure-timeout` の既定値は設定しないため、起動に失敗したデータベースは `pcs resource cleanup hana` を実行するまで再試行しない。"/>
  <default name="migration-threshold" value="5000"/>
  <add name="retried" value="fence {ways}"/>
  <resource each="r in retried" id="{r}">
    <meta name="failure-timeout" value="{failure_timeout}"
      en="The resource is tried again soon after an outage of the AWS API."
      ja="AWS の API の障害が終わると、間もなく自動で再試行する。"/>
  </resource>
  <resource id="health">
    <clone-meta name="failure-timeout" value="{failure_timeout}"
      en="The resource is tried again soon after an outage of the AWS API."
      ja="AWS の API の障害が終わると、間もなく自動で再試行する。"/>
  </resource>
  <resource id="{prefix}topology" agent="ocf:heartbeat:SAPHanaTopology" suse-agent="ocf:suse:SAPHanaTopology" clone="yes"
    en="Reports the state of HANA's replication on each node."
    ja="各ノードで、HANA のレプリケーションの状態を収集する。">
    <param name="SID" value="{sid}" own="yes"
      en="The SID and the instance number of HANA."
      ja="HANA の SID とインスタンス番号。"/>
    <param name="InstanceNumber" value="{instance_number}" own="yes"/>
    <clone-meta name="interleave" value="true"
      en="An instance waits only for the other clone's instance on its own node."
      ja="各インスタンスは、同じノードにある相手のクローンのインスタンスだけを待つ。"/>
    <op name="start" timeout="600s"
      en="The values of the man page of SAPHanaSR. The example of SAPHanaSR-angi monitors every 50 s, and gives the start 3600 s."
      ja="SAPHanaSR の man ページの値。SAPHanaSR-angi の設定例では、監視間隔は 50 秒、起動のタイムアウトは 3600 秒である。"/>
    <op name="stop" timeout="300s"
      en="The values of the man page of SAPHanaSR. The example of SAPHanaSR-angi monitors every 50 s, and gives the start 3600 s."
      ja="SAPHanaSR の man ページの値。SAPHanaSR-angi の設定例では、監視間隔は 50 秒、起動のタイムアウトは 3600 秒である。"/>
    <op name="monitor" interval="10s" timeout="600s"
      en="The values of the man page of SAPHanaSR. The example of SAPHanaSR-angi monitors every 50 s, and gives the start 3600 s."
      ja="SAPHanaSR の man ページの値。SAPHanaSR-angi の設定例では、監視間隔は 50 秒、起動のタイムアウトは 3600 秒である。"/>
  </resource>
  <resource id="{prefix}hana" agent="ocf:heartbeat:{hana_agent}" suse-agent="ocf:suse:{hana_agent}" clone="yes" own="yes"
    en="On SLES the provider of the HANA agents is `suse`. In SAPHanaSR-angi and sap-hana-ha this agent is `SAPHanaController`."
    ja="SLES では、HANA のエージェントのプロバイダーは `suse` である。SAPHanaSR-angi と sap-hana-ha では、このエージェントの名前は `SAPHanaController` である。">
    <param name="SID" value="{sid}" own="yes"
      en="The SID and the instance number of HANA."
      ja="HANA の SID とインスタンス番号。"/>
    <param name="InstanceNumber" value="{instance_number}" own="yes"/>
    <param name="PREFER_SITE_TAKEOVER" value="true"
      en="When the primary fails, the secondary takes over. A restart would take longer, because HANA loads its data into memory."
      ja="プライマリーに障害が起きると、セカンダリーがテイクオーバーする。再起動では、データをメモリーに読み込む分だけ時間がかかる。"/>
    <param name="AUTOMATED_REGISTER" value="{automated_register}"
      en="With `false` the former primary keeps its data until you register it with `hdbnsutil -sr_register`. With `true` it becomes the secondary by itself, and is overwritten."
      ja="`false` の場合、元のプライマリーは `hdbnsutil -sr_register` で手動登録するまでデータを保持する。`true` の場合は自動でセカンダリーになり、データは上書きされる。"/>
    <param name="DUPLICATE_PRIMARY_TIMEOUT" value="7200"
      en="With automatic registration, after the loss of the primary's node, its database becomes the secondary when two hours have passed. Until then you can decide which data to keep. This is the agent's default; the example of SAPHanaSR-angi has 600."
      ja="自動登録が有効で、プライマリーのノードが失われた場合、そのデータベースは 2 時間後にセカンダリーとして登録される。その間に、どちらのデータを残すか判断できる。エージェントの既定値で、SAPHanaSR-angi の設定例では 600 である。"/>
    <meta name="priority" value="100"
      en="`priority-fencing-delay` needs a priority. The promoted instance counts one more."
      ja="`priority-fencing-delay` に必要な優先度。昇格したインスタンスには 1 が加算される。"/>
    <clone-meta name="promotable" value="true"
      en="The database runs on each node, and the cluster promotes one of them."
      ja="全ノードでデータベースを動かし、そのうち 1 つをクラスターが昇格させる。"/>
    <clone-meta name="interleave" value="true"
      en="An instance waits only for the other clone's instance on its own node."
      ja="各インスタンスは、同じノードにある相手のクローンのインスタンスだけを待つ。"/>
    <clone-meta name="maintenance" value="true"
      en="The cluster takes over running databases without a restart. The set-up removes this attribute."
      ja="稼働中のデータベースを、再起動せずにクラスターの管理下に入れる。この属性は構築手順の中で削除する。"/>
    <op name="start" timeout="3600s"
      en="A large database takes long to start, to stop and to take over. The example of SAPHanaSR-angi gives the promotion 900 s."
      ja="大きなデータベースは、起動、停止、テイクオーバーに時間がかかる。SAPHanaSR-angi の設定例では、昇格のタイムアウトは 900 秒である。"/>
    <op name="stop" timeout="3600s"
      en="A large database takes long to start, to stop and to take over. The example of SAPHanaSR-angi gives the promotion 900 s."
      ja="大きなデータベースは、起動、停止、テイクオーバーに時間がかかる。SAPHanaSR-angi の設定例では、昇格のタイムアウトは 900 秒である。"/>
    <op name="promote" timeout="3600s"
      en="A large database takes long to start, to stop and to take over. The example of SAPHanaSR-angi gives the promotion 900 s."
      ja="大きなデータベースは、起動、停止、テイクオーバーに時間がかかる。SAPHanaSR-angi の設定例では、昇格のタイムアウトは 900 秒である。"/>
    <op name="demote" timeout="320s"
      en="A large database takes long to start, to stop and to take over. The example of SAPHanaSR-angi gives the promotion 900 s."
      ja="大きなデータベースは、起動、停止、テイクオーバーに時間がかかる。SAPHanaSR-angi の設定例では、昇格のタイムアウトは 900 秒である。"/>
    <op name="monitor" interval="60s" timeout="700s" role="Promoted"
      en="The values of SUSE's example. Pacemaker needs different intervals for the two roles."
      ja="SUSE の設定例の値。Pacemaker では、ロールごとに異なる監視間隔が必要である。"/>
    <op name="monitor" interval="61s" timeout="700s" role="Unpromoted"
      en="The values of SUSE's example. Pacemaker needs different intervals for the two roles."
      ja="SUSE の設定例の値。Pacemaker では、ロールごとに異なる監視間隔が必要である。"/>
  </resource>
  <resource each="v in hana_volumes" id="{prefix}{v}-check" agent="ocf:ocf-aws:Filesystem" like="volume-check" clone="yes" rank="90"
    en="Fences a node whose volume hangs, which the monitor of the database notices late or never."
    ja="ボリュームが応答しないノードをフェンシングする。データベースの監視では、検知できないか、検知が遅れる。">
    <param name="device" value="/hana/{v}" own="yes"
      en="The mount point of the volume, which the operating system mounts."
      ja="OS がマウントするボリュームのマウントポイント。"/>
    <param name="directory" value="/run/{prefix}{v}-check"
      en="The check writes through a bind mount, so the cluster never unmounts the volume itself."
      ja="バインドマウントを通して書き込むため、クラスターがボリューム自体をアンマウントすることはない。"/>
  </resource>
  <resource each="v in hana_volumes" id="{prefix}{v}-check" like="bind-mount"/>
  <order id="{prefix}topology-then-hana" first="{prefix}topology-clone" first-action="start" then="{promoted}" then-action="start" symmetrical="false"
    en="The agent of the database needs what `SAPHanaTopology` reports. A stop of that clone does not stop HANA. SUSE's example has an optional order instead."
    ja="データベースのエージェントは、`SAPHanaTopology` が収集した情報を使う。そのクローンを停止しても、HANA は停止しない。SUSE の設定例では、代わりに Optional の順序制約を使っている。"/>
  <colocation each="w in followers" id="{w}-with-primary" resource="{w}" with="{promoted}" with-role="Promoted" score="2000"
    en="The address follows the primary. Without a primary it stays on a node, where SAP's tools can reach it. There is no order: clients reconnect until the new primary answers."
    ja="アドレスはプライマリーに追従する。プライマリーがない間もどちらかのノードに残り、SAP のツールから接続できる。順序の制約はなく、クライアントは新しいプライマリーが応答するまで再接続を繰り返す。"/>
</part>
