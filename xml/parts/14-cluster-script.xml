<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part>
  <header of="cluster" en="Adds {name} to the cluster, or changes it. Run it as root on {first_node}, after node.sh has run on all nodes."
    ja="{name} をクラスターに追加、または変更する。全ノードで node.sh を実行した後、{first_node} で root として実行する。"/>
  <header of="cluster" en="cluster.sh [--dry-run] [--remove] [pcs|crm|xml]" ja="--dry-run は変更内容の表示のみ。--remove はサービスを停止して削除する (データは残る)。"/>
  <step of="cluster" file="plan.sh" rank="0"/>
  <step of="cluster" file="options.sh" rank="1"/>
  <step of="cluster" file="queries.sh" rank="2"/>
  <step of="cluster" file="identity.sh" rank="2" uses="nodes cluster_name anchor"/>
  <step of="cluster" file="age.sh" rank="2" uses="name vpc epoch_property recorded_epoch options_property wanted_options"/>
  <step of="cluster" file="compare.sh" rank="3"
    uses="name first_node nodes node_numbers recorded_instances region vpc vpc_networks token quorum_device wanted_options installed_options without"/>
  <step of="cluster" file="configure.sh" rank="88" uses="name shown_name has_health ticket_name"
    en="resources, fencing and settings of the cluster, by pcs, crmsh or XML" ja="リソース、フェンシング、クラスター設定の登録 (pcs、crmsh、XML のいずれか)"/>
  <step of="cluster" file="apply.sh" rank="99" uses="name anchor"/>
</part>
