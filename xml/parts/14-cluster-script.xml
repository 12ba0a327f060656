<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part>
  <header of="cluster" en="Adds {name} to the cluster. Run it as root on {first_node}, after node.sh has run on all nodes: cluster.sh [pcs|crm|xml]"
    ja="{name} をクラスターに追加する。全ノードで node.sh を実行した後、{first_node} で root として実行する。"/>
  <step of="cluster" file="base.sh" rank="1" uses="name resources node_numbers first_node"/>
  <step of="cluster" file="base-2.sh" rank="88" en="resources, fencing and settings of the cluster, by pcs, crmsh or XML" ja="リソース、フェンシング、クラスター設定の登録 (pcs、crmsh、XML のいずれか)"/>
  <step of="cluster" file="base-3.sh" rank="88" if="!has_health"/>
  <step of="cluster" file="base-4.sh" rank="88"/>
  <step of="cluster" file="base-5.sh" rank="90"/>
</part>
