<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part en="Without a running cluster" ja="稼働中のクラスターがない場合">
  <option name="nodes" fact="yes" kind="address" keys="node" argument="NODE=ADDRESS,..." en="The nodes. Nothing is read then, so give --region and --clients, too." ja="ノード。クラスターとメタデータを参照しないため、--region と --clients も指定する。"/>
  <option name="region" fact="yes" kind="region" argument="REGION" en="The region of the nodes." ja="ノードのリージョン。"/>
  <option name="cluster_name" fact="yes" kind="cluster" argument="NAME" en="The name of the cluster, as in corosync.conf." ja="corosync.conf に設定したクラスター名。"/>
  <option name="instances" kind="instance" keys="node" argument="NODE=ID,..." en="The instances of the nodes." ja="各ノードのインスタンス。"/>
  <option name="quorum_device" fact="yes" kind="flag" en="The cluster has a quorum device." ja="クラスターにクォーラムデバイスがある。"/>
  <option name="token" fact="yes" kind="number" argument="MILLISECONDS" en="Corosync's token. Default: 3000" ja="Corosync の token。既定値は 3000。"/>
  <option name="example" kind="name" argument="FILE" en="Write the template of this name, with short ids." ja="この名前のテンプレートを、短い ID で出力する。"/>
  <set name="token" value="3000"/>
  <refuse each="n,i in instances" if="!nodes.{n}" en="--instances: {n} is no node; the nodes are {nodes}." ja="--instances: {n} というノードはありません。ノード: {nodes}"/>
  <header of="sheet" if="example" en="Replace the values that are marked **own**." ja="**要変更**と書かれた値は、環境に合わせて変更してください。"/>
  <header each="f in forms" of="{f}" if="example" en="SPDX-License-Identifier: GPL-2.0-or-later"/>
  <header each="f in forms" of="{f}" if="example"
    en="A template for a new cluster. {example}.md has the reasons, and marks the values to change. ocf-aws setup writes your own."
    ja="新しいクラスター用のテンプレート。設定理由と変更が必要な値は {example}.ja.md にある。環境に合わせたファイルは ocf-aws setup で作成できる。"/>
  <set name="forms" value="pcs crm xml"/>
</part>
