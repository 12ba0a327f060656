<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part>
  <header of="aws" en="Prepares AWS for {name}. Run it as an administrator; --dry-run changes nothing at AWS."
    ja="{name} 用に AWS を設定する。管理者権限で実行する。--dry-run を付けると AWS を変更しない。"/>
  <aws name="ports" value="{ports}" if="ports" en="These TCP ports are open for {clients}." ja="{clients} に開放する TCP ポート。"/>
  <aws name="node-ports" value="{node_ports}" if="node_ports" en="These ports are open between the nodes, beside those of the cluster." ja="クラスター自体のポートに加えて、ノード間で開放するポート。"/>
  <notice if="!ports !routes" en="aws.sh opens no port for clients; give --port if it should." ja="aws.sh はクライアント用のポートを開放しません。必要なら --port を指定してください。"/>
  <step of="aws" file="base.sh" rank="1" uses="nodes all_instances region regions vpc"/>
  <step of="aws" file="base-2.sh" rank="80" uses="ports clients node_ports remote_nodes balancer_ports vpc_networks" en="a security group for the ports" ja="ポートを開放するセキュリティグループ"/>
  <step of="aws" file="base-3.sh" rank="90" uses="name" if="calls_aws" en="the smallest policy (policy.json), in the role of the nodes or in a new one" ja="最小限のポリシー (policy.json) を、ノードのロールまたは新しいロールに付与"/>
</part>
