<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part>
  <header of="node" en="Prepares a node for {name}. Run it as root on each node, on {first_node} first, with the other files of its directory: node.sh [--dry-run] [--remove]"
    ja="{name} 用にノードを準備する。ディレクトリごと各ノードにコピーし、{first_node} から順に root で実行する。"/>
  <!-- With the option to remove, the script ends at rank 5. The old service stops at rank 45, as late as possible. -->
  <step of="node" file="plan.sh" rank="0"/>
  <step of="node" file="options.sh" rank="1"/>
  <step of="node" file="queries.sh" rank="1"/>
  <step of="node" file="identity.sh" rank="1" uses="nodes cluster_name anchor"/>
  <step of="node" file="helpers.sh" rank="2" uses="anchor"/>
  <step of="node" file="age.sh" rank="2" uses="name vpc epoch_property recorded_epoch options_property wanted_options"/>
  <step of="node" file="upgrades.sh" rank="4" uses="name cluster_packages packages service_argument"
    en="automatic updates skip the cluster and the service" ja="クラスターとサービスの自動更新からの除外"/>
  <step of="node" file="remove.sh" rank="5" uses="name"/>
  <step of="node" file="hacluster.sh" rank="6"/>
  <step of="node" file="units.sh" rank="6" uses="anchor service_units first_node import"/>
  <step of="node" file="keep-address.sh" rank="20" if="addresses" en="the network manager leaves the address alone" ja="ネットワーク管理サービスによるアドレス削除の防止"/>
  <step of="node" file="keepalive.sh" rank="20" if="ways" en="TCP keepalives, so that AWS does not forget idle connections" ja="TCP キープアライブの設定 (AWS によるアイドル接続の破棄の防止)"/>
  <step of="node" file="stop-units.sh" rank="45" if="service_units" en="the units of the service are stopped and disabled" ja="サービスのユニットの停止と無効化"/>
  <step of="node" file="finish.sh" rank="99"/>
</part>
