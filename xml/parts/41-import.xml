<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="!data=none" en="Existing data, with --disk or --data replication" ja="既存データ (--disk または --data replication の場合)">
  <option name="import" kind="path" argument="PATH" en="Copy the data from this directory of the first node. It stays as it is." ja="最初のノードのこのディレクトリからデータをコピーする。コピー元は変更しない。"/>
  <notice if="import !installed" en="The service that uses {import} is down from node.sh until cluster.sh has ended."
    ja="{import} を使用中のサービスは、node.sh の実行から cluster.sh の完了まで停止します。"/>
  <!-- agents/import/import explains the values. -->
  <set name="import_links" value="outside"/>
  <step of="node" file="instance-store.sh" rank="6"/>
  <step of="node" file="left-data.sh" rank="6" uses="name first_node import import_links replica left_property left_node_property data_place"/>
  <step of="node" file="import.sh" rank="6" uses="name anchor first_node import import_links"/>
  <step of="cluster" file="left-data.sh" rank="11" uses="name first_node import import_links replica left_property left_node_property data_place"/>
  <step of="cluster" file="import.sh" rank="11" uses="name anchor first_node import import_links"/>
  <step of="cluster" file="import-begin.sh" rank="85" if="import"/>
  <step of="cluster" file="left-node.sh" rank="87" uses="name left_node_property data_resource"/>
  <step of="cluster" file="import-end.sh" rank="90" if="import"/>
</part>
