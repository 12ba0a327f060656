<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- A service that the cluster has already: which options it has, and which of them cannot change. -->
<part>
  <!-- `ocf-aws report` masks the first property, which may have a password in a command, because of its name. -->
  <set name="options_property" value="{name}-setup-options"/>
  <set name="port_property" value="{name}-setup-port"/>
  <set name="nodes_property" value="{name}-setup-nodes"/>
  <set name="epoch_property" value="{name}-setup-epoch"/>
  <set name="recorded_epoch" cib="crm_config/*/nvpair[@name='{epoch_property}']"/>
  <!-- These properties exist from the removal of a service with data until it is set up again. -->
  <set name="left_property" value="{name}-setup-left-data"/>
  <set name="left_node_property" value="{name}-setup-left-node"/>
  <set name="data_resource" value="{prefix}drbd" if="data=disk"/>
  <set name="data_resource" value="db" if="data=replication"/>
  <set name="data_place" value="/dev/disk/by-partlabel/{prefix}drbd" if="data=disk"/>
  <set name="data_place" value="{volume}/postgresql" if="data=replication"/>
  <add name="names_of_nodes" each="n,a in nodes" value="{n}"/>
  <set name="recorded_nodes" cib="crm_config/*/nvpair[@name='{nodes_property}']"/>
  <set name="recorded_options" cib="crm_config/*/nvpair[@name='{options_property}']"/>
  <!-- A service may lack the record. These elements tell one of setup from others with such names. -->
  <set name="is_from_setup" cib="constraints/*[@id=concat(@rsc, '-leaves-failing-node')][starts-with(@id, '{prefix}')] |
    constraints/*[@id='{prefix}topology-then-hana' or @id='{prefix}ers-apart-from-ascs' or @id='{prefix}routes-by-tunnel'] |
    resources//nvpair[@value='/run/{prefix}volume-check'] | crm_config/*/nvpair[@name='{options_property}']"/>

  <!-- This default depends on the node that runs setup, and no resource has it. -->
  <add name="pinned" value="clients" if="regions clients"/>

  <set name="other_tickets" cib="constraints/rsc_ticket[@id!='{name}-needs-ticket']"/>
  <!-- These options are parameters of instance-health, which the cluster may have already. -->
  <set name="health_options" value="notify_topic notify_command notify_language"/>
  <add name="shared_resources" value="health health-clone active"/>
  <add name="shared_resources" value="booth booth-ip booth-site" if="other_tickets"/>

  <set name="spans_sites" cib="constraints/rsc_ticket[@rsc='{anchor}'] | nodes//nvpair[@name='region' or @value='gateway']"/>
  <refuse if="has_no_memory !typed.service spans_sites"
    en="The cluster has no record of the options of {name}. Give all of them once, with their present values; the old sheet.md has the command line."
    ja="クラスターに {name} のオプションの記録がありません。今回だけ、すべてのオプションを現在の値で指定してください。コマンドラインは以前の sheet.md にあります。"/>
  <refuse if="has_no_memory !typed.service !typed.clients"
    en="The cluster has no record of the options of {name}. With their present values, give --clients once, and any --port, --more-ports, --transit-gateway and --target-group; the old sheet.md has the command line."
    ja="クラスターに {name} のオプションの記録がありません。今回だけ --clients と、使用している --port、--more-ports、--transit-gateway、--target-group を現在の値で指定してください。コマンドラインは以前の sheet.md にあります。"/>
  <notice if="has_no_memory"
    en="There is no record of the earlier options, so those above count as the present ones. Check that none is missing or new, such as --clients, --port, --more-ports, --transit-gateway or --target-group. Change them only after cluster.sh."
    ja="以前のオプションの記録がないため、上の一覧を現在の設定とみなします。--clients、--port、--more-ports、--transit-gateway、--target-group などに漏れや変更がないか確認してください。値の変更は cluster.sh の実行後に行います。"/>

  <add name="fixed" value="service data directory volume samba_user regions ticket booth_ip remote_nodes replica asynchronous
    sid instance_number hana_agent ascs ers example"/>
  <!-- All databases would restart at once. -->
  <add name="fixed" value="programs" if="data=replication"/>
  <set name="spelling" with-dashes="--{o}"/>
  <refuse if="was.data_place data_place !data_place={was.data_place}"
    en="--data and --volume cannot change while the cluster has {name}, whose current data is in {was.data_place}. Make {first_node} the active node, run cluster.sh --remove and node.sh --remove, and then setup with all options except an earlier --import. node.sh then tells how to import the current data."
    ja="{name} がクラスターにある間は、--data と --volume を変更できません。最新のデータは {was.data_place} にあります。{first_node} を稼働系にして cluster.sh --remove と node.sh --remove を実行してから、以前の --import を除くすべてのオプションを指定して setup を実行してください。最新のデータを取り込む手順は node.sh が表示します。"/>
  <refuse each="o in fixed" if="changed.{o}"
    en='{spelling} cannot change from "{was.{o}}" while the cluster has {name}. Run cluster.sh --remove and node.sh --remove, which keep the data, and then setup with all options.'
    ja='{name} がクラスターにある間は、{spelling} を "{was.{o}}" から変更できません。cluster.sh --remove と node.sh --remove を実行してから (データは残ります)、すべてのオプションを指定して setup を実行してください。'/>
  <refuse if="changed.import import"
    en="--import {import}: {name} has data already, which is never overwritten. To replace it, run cluster.sh --remove and node.sh --remove, and then setup with all options. node.sh then tells how to give up that data."
    ja="--import {import}: {name} にはすでにデータがあり、上書きはしません。置き換える場合は、cluster.sh --remove と node.sh --remove を実行してから、すべてのオプションを指定して setup を実行してください。現在のデータを破棄する手順は node.sh が表示します。"/>
  <refuse if="changed.port !vpc data=disk service=postgresql|mariadb|samba"
    en="--port {port}: files from --nodes cannot change the port on the disk; run setup on a node, without --nodes."
    ja="--port {port}: --nodes で作成したファイルでは、ディスク上のポート設定を変更できません。ノード上で --nodes を付けずに setup を実行してください。"/>
  <refuse if="changed.fencing !fencing={present_fencing}"
    en="--fencing {fencing}: fencing serves the whole cluster, so the scripts do not replace it. Change it by pcs or crmsh as in the manual, and then run setup with --without fencing."
    ja="--fencing {fencing}: フェンシングはクラスター全体で共有するため、スクリプトでは変更しません。マニュアルに従って pcs または crmsh で変更してから、--without fencing を付けて setup を実行してください。"/>

  <set name="data_nodes" value="{recorded_nodes}" if="data=disk|replication"/>
  <set name="data_nodes" cib="resources//primitive[@id='db']/*/nvpair[@name='node_list']" if="data=replication !recorded_nodes"/>
  <refuse each="n,a in nodes" if="installed data_nodes !data_nodes.{n}"
    en="{name} replicates its data between {data_nodes}, and cannot take in the node {n}. Remove that node from the cluster; see &quot;Adding a node&quot; in the manual."
    ja="{name} のデータは {data_nodes} の間で複製されており、ノード {n} は追加できません。そのノードをクラスターから削除してください。詳しくはマニュアルの「ノードの追加」を参照してください。"/>

  <!-- After a node was replaced. -->
  <refuse each="n,i in recorded_instances" if="installed !typed.instances instances.{n} !instances.{n}={i}"
    en="The node {n} is now {i}, and no longer {instances.{n}}; give --instances again."
    ja="ノード {n} のインスタンスは {instances.{n}} から {i} に変わっています。--instances を指定し直してください。"/>
  <set name="outdated_device" cib="resources//primitive[*/nvpair[@name='pcmk_host_map']
    [contains(concat(';', @value), ';{n}:i-')][not(contains(@value, '{n}:{i}'))]]"/>
  <refuse each="n,i in all_instances" if="installed outdated_device"
    en="The fence device {outdated_device} would stop another instance than {i} for {n}. First write its whole pcmk_host_map again, with {n}:{i}."
    ja="フェンスデバイス {outdated_device} には、{n} として {i} 以外のインスタンスが登録されています。先に pcmk_host_map 全体を、{n}:{i} を含む値で設定し直してください。"/>
  <set name="outdated_peers" cib="resources//primitive[@id='db']/*/nvpair[@name='master_ip'][not(contains(concat(',', @value, ','), ',{a},'))]"/>
  <refuse each="n,a in nodes" if="installed data=replication outdated_peers"
    en="The databases replicate between {outdated_peers}, but {n} has {a}. Launch its instance with the old address."
    ja="データベースは {outdated_peers} の間で複製していますが、{n} のアドレスは {a} です。以前のアドレスでインスタンスを起動してください。"/>
</part>
