<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part>
  <header of="node" en="Prepares a node for {name}. Run it as root on each node, on {first_node} first, with the other files of its directory."
    ja="{name} 用にノードを準備する。ディレクトリごと各ノードにコピーし、{first_node} から順に root で実行する。"/>
  <step of="node" file="base.sh" rank="1" uses="nodes anchor first_node import"/>
  <step of="node" file="base-2.sh" rank="2" if="service_units" uses="service_units"/>
  <step of="node" file="base-3.sh" rank="6" if="service_user" uses="service_user"/>
  <step of="node" file="base-4.sh" rank="45" if="service_units" en="the units of the service are stopped and disabled" ja="サービスのユニットの停止と無効化"/>
  <step of="node" file="base-5.sh" rank="20" en="no unattended upgrades" ja="自動更新の停止"/>
  <step of="node" file="base-6.sh" rank="20" if="addresses" en="the network manager leaves the address alone" ja="ネットワーク管理サービスによるアドレス削除の防止"/>
  <step of="node" file="base-7.sh" rank="20" if="ways" en="TCP keepalives, so that AWS does not forget idle connections" ja="TCP キープアライブの設定 (AWS によるアイドル接続の破棄の防止)"/>
  <step of="node" file="base-8.sh" rank="99"/>
</part>
