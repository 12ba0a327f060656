<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="service" value="nfs" en="An NFS server" ja="NFS サーバー">
  <add name="packages" value="nfs rpcbind rpc-statd"/>
  <set name="needs_data" value="yes"/>
  <set name="data" value="disk"/>
  <set name="port" value="2049"/>
  <!-- The clients resolve the links of an export, among their own files. -->
  <set name="import_links" value="none"/>
  <set name="assigns_late" value="yes"/>
  <set name="one_network" each="c in clients" value="{c}"/>
  <set name="other_server" cib="resources//primitive[@type='nfsserver'][@id!='{prefix}server']"/>
  <refuse if="!addresses"
    en="A client of NFS keeps the address that it has mounted, and claims its locks there. Give --ip, --secondary-ip or --transit-gateway-ip."
    ja="NFS クライアントは、マウントしたアドレスを使い続け、そこでロックを再取得します。--ip、--secondary-ip、--transit-gateway-ip のいずれかを指定してください。"/>
  <refuse if="!addresses={one_address}" en="--service nfs takes one address, not {addresses}." ja="--service nfs に指定できるアドレスは 1 つです: {addresses}"/>
  <refuse if="region_ips" en="A client of NFS cannot follow to another address; take --transit-gateway-ip." ja="NFS クライアントは別のアドレスに追従できません。--transit-gateway-ip を指定してください。"/>
  <refuse if="!clients={one_network}" en="--service nfs exports to one network; give --clients with one that covers {clients}."
    ja="--service nfs のエクスポート先は 1 つのネットワークです。{clients} を含むネットワークを --clients に指定してください。"/>
  <refuse if="other_server" en="A cluster can have only one NFS server; add an export to the group of {other_server}."
    ja="NFS サーバーはクラスターに 1 つだけです。{other_server} のグループにエクスポートを追加してください。"/>
  <add name="restarted" value="{prefix}server {prefix}export"/>
  <group id="{group}"
    en="The routes move first, because EC2 may take longer than the server's grace period, in which clients must claim their locks. The address comes last and leaves first: a client that reaches a server without the export gets an error (`ESTALE`) instead of waiting."
    ja="ルートは最初に切り替える。クライアントがロックを取り戻せる猶予期間より、EC2 の応答が遅れることがあるためである。アドレスは最後に付け、最初に外す。エクスポートのないサーバーに接続したクライアントは、待機せずにエラー (`ESTALE`) になる。"/>
  <resource id="{prefix}server" agent="ocf:heartbeat:nfsserver" group="{group}"
    en="The cluster starts the NFS server instead of systemd."
    ja="NFS サーバーは、systemd ではなくクラスターが起動する。">
    <param name="nfs_shared_infodir" value="{directory}/state"
      en="The list of clients moves with the data. Without it they cannot claim their locks on the other node."
      ja="クライアントの一覧をデータと一緒に移す。これがないと、もう一方のノードでロックを取り戻せない。"/>
    <param name="nfs_server_scope" value="{one_address}" own="yes"
      en="The virtual IP address, as the name by which clients recognize the server. With a different name on each node they do not claim their locks."
      ja="クライアントがサーバーを識別する名前で、仮想 IP アドレスを使う。ノードごとに異なると、クライアントはロックを取り戻そうとしない。"/>
    <param name="nfs_no_notify" value="true"
      en="Only clients of NFS 3 need notifications."
      ja="通知が必要なのは NFS 3 のクライアントだけである。"/>
    <op name="start" timeout="40s"/>
    <op name="stop" timeout="20s"/>
    <op name="monitor" interval="{interval}s" timeout="20s"/>
  </resource>
  <resource id="{prefix}export" agent="ocf:heartbeat:exportfs" group="{group}"
    en="Clients read and write this directory on the replicated disk."
    ja="ミラーディスク上のこのディレクトリを、読み書き可能で公開する。">
    <param name="directory" value="{directory}/data"/>
    <param name="options" value="rw"/>
    <param name="clientspec" value="{clients}" own="yes"
      en="The network of the clients."
      ja="クライアントのネットワーク。"/>
    <param name="fsid" value="1"
      en="Open files stay valid on the other node. Each export needs its own number."
      ja="開いているファイルを、もう一方のノードでも有効にする。エクスポートごとに別の番号を付ける。"/>
    <param name="rmtab_backup" value="none"
      en="Only NFS 3 needs this copy. Each monitor would write it to DRBD, and fail while writes wait for the fencing of the other node."
      ja="このコピーが必要なのは NFS 3 だけである。有効にすると監視のたびに DRBD に書き込むため、相手ノードのフェンシングを待つ間に監視が失敗する。"/>
    <op name="start" timeout="40s"/>
    <op name="stop" timeout="120s"/>
    <op name="monitor" interval="{interval}s" timeout="20s"/>
  </resource>
  <step of="node" file="nfs.sh" rank="46" uses="directory"/>
  <step of="cluster" file="nfs.sh" rank="50" uses="directory import" en="the exported directory, only if the disk has none" ja="エクスポートするディレクトリの作成 (未作成の場合のみ)"/>
</part>
