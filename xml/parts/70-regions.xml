<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="regions" en="One cluster over several regions" ja="複数リージョンにまたがる 1 つのクラスター">
  <option name="regions" kind="region" keys="node" argument="NODE=REGION,..." en="The region of each node. The service prefers that of the first." ja="各ノードのリージョン。最初のノードのリージョンを優先する。"/>
  <option name="region_ips" kind="address" keys="region" argument="REGION=ADDRESS,..." en="What --ip is in the other regions. Needs --dns-name." ja="他のリージョンで --ip の代わりに使うアドレス。--dns-name が必要。"/>
  <require name="instances" each="n,a in nodes" if="!all_instances.{n}"/>
  <refuse each="n,a in nodes" if="!all_instances.{n}" en="--instances lacks the node {n}." ja="--instances にノード {n} がありません。"/>
  <refuse each="n,a in nodes" if="!regions.{n}" en="--regions lacks the node {n}." ja="--regions にノード {n} がありません。"/>
  <refuse each="n,r in regions" if="!nodes.{n}" en="--regions: {n} is no node; the nodes are {nodes}." ja="--regions: {n} というノードはありません。ノード: {nodes}"/>
  <refuse each="r in sites" if="ip !r={home} !region_ips.{r}"
    en="--ip cannot leave its VPC. Take --transit-gateway-ip or --dns-name, or give {r} an address of its own with --region-ips."
    ja="--ip のアドレスは VPC の外へ移動できません。--transit-gateway-ip か --dns-name を使うか、--region-ips で {r} 用のアドレスを指定してください。"/>
  <refuse if="region_ips !dns_name" en="Clients find the address of the active region by a name; give --dns-name." ja="クライアントは名前で稼働中のリージョンを見つけます。--dns-name を指定してください。"/>
  <refuse if="region_ips !ip" en="--region-ips needs --ip for the first region." ja="--region-ips には、最初のリージョン用の --ip が必要です。"/>
  <refuse if="ticket" en="--regions is for one cluster, and --ticket for a cluster in each region; choose one." ja="--regions は 1 つのクラスター用、--ticket はリージョンごとのクラスター用です。どちらかを選んでください。"/>
  <refuse if="routes" en="A gateway serves one VPC; leave out --regions." ja="ゲートウェイは単一の VPC でのみ使えます。--regions を外してください。"/>
  <notice if="region_ips" en="aws.sh creates no routes between regions; see docs/set-up/regions.md." ja="aws.sh はリージョン間のルートを作成しません。docs/ja/set-up/regions.md を参照してください。"/>
  <set name="has_sites" value="yes"/>
  <set name="interval" value="5"/>
  <set name="home" value="{regions.{first_node}}"/>
  <add name="sites" each="n,r in regions" value="{r}"/>
  <!-- These depend on the region r of a loop. -->
  <set name="cities" value="ap-northeast-1=tokyo ap-northeast-3=osaka"/>
  <set name="site" value="{r}"/>
  <set name="site" value="{cities.{r}}" if="cities.{r}"/>
  <add name="site_map" each="n,its in regions" value="{n}:{all_instances.{n}}" join=";" if="its={r}"/>

  <property name="stonith-enabled" if="node_count=2"
    en="Each of two nodes has quorum alone, so fencing decides which one goes on. A node that is only cut off keeps its service: confirm its fencing only when you know that it is off."
    ja="2 ノードはどちらも単独でクォーラムを満たすため、継続する側はフェンシングで決まる。通信が切れただけのノードはサービスを止めないため、フェンシングの手動確認は停止を確かめてから行う。"/>
  <property name="no-quorum-policy" value="stop" if="!node_count=2 fencing=ec2"
    en="The side without the vote of the quorum device stops the service. That takes up to a minute: the token, the `sync_timeout` of the device (30 s), and the shutdown of the service."
    ja="クォーラムデバイスの票を得られなかった側は、サービスを停止する。token、デバイスの `sync_timeout` (30 秒)、サービスの停止処理を合わせて、最長で約 1 分かかる。"/>
  <!-- Pacemaker 3 has deprecated the property, and made true its default. -->
  <set name="fences_concurrently" cib="crm_config[not(*/nvpair[@name='concurrent-fencing'])]/*/nvpair[@name='dc-version'][not(starts-with(@value, '2.'))]"/>
  <property name="concurrent-fencing" value="true" if="!node_count=2 !fences_concurrently"
    en="Both nodes of a lost region are fenced at the same time. Pacemaker 3 does so by default."
    ja="失われたリージョンの 2 ノードを同時にフェンシングする。Pacemaker 3 では既定の動作である。"/>
  <default name="resource-stickiness" value="1000"/>
  <node each="n,r in regions" name="{n}" own="yes"
    en="The names and numbers of the nodes, as in corosync.conf, and their regions for the rules."
    ja="corosync.conf と同じノード名とノード ID、およびルールが参照するリージョン。">
    <attribute name="region" value="{r}"/>
  </node>
  <resource each="r in sites" id="fence-{site}" agent="stonith:fence_ec2_instance" rank="5" if="stops_instances !has_device"
    en="Each region has a device, because a device calls the API of one region."
    ja="デバイスは 1 つのリージョンの API だけを呼び出すため、リージョンごとに作成する。">
    <param name="region" value="{r}" own="yes"
      en="The region, and the instances of its nodes. Update the map when you replace an instance."
      ja="リージョンと、そのリージョンのノードのインスタンス。インスタンスを置き換えたら、対応表も更新する。"/>
    <param name="pcmk_host_map" value="{site_map}" own="yes"/>
    <param name="pcmk_reboot_timeout" value="{fencing_timeout}"
      en="The agent waits until EC2 says that the instance has stopped, which may take minutes."
      ja="エージェントは、EC2 がインスタンスの停止を報告するまで待つ。数分かかることがある。"/>
    <param name="pcmk_action_limit" value="-1" if="!node_count=2"
      en="Without a limit, the device fences both nodes of its region at the same time."
      ja="同時実行数を制限せず、リージョンの 2 ノードを同時にフェンシングする。"/>
    <meta name="failure-timeout" value="10min"
      en="The device of a region whose API is silent fails, and is tried again after this time. It can fence meanwhile."
      ja="API が応答しないリージョンのデバイスは失敗し、この時間の後に再試行される。その間もフェンシングはできる。"/>
    <op name="start" timeout="30s"
      en="The timeout is short, because the cluster decides nothing else while a start hangs."
      ja="起動が終わるまでクラスターは他の処理を始めないため、タイムアウトを短くする。"/>
    <op name="monitor" interval="60s" timeout="30s"
      en="The monitor shows a device that no longer works before it is needed."
      ja="デバイスが使えなくなったことを、フェンシングが必要になる前に検出する。"/>
  </resource>
  <location each="r in sites" id="fence-{site}-elsewhere" resource="fence-{site}" score="200" if="stops_instances !has_device" own="yes"
    en="The region of the device. A device is monitored from the other region, so that it already runs when its own region is lost."
    ja="デバイスが担当するリージョン。担当リージョンが失われた時に起動済みであるよう、もう一方のリージョンでデバイスを監視する。">
    <when attribute="region" is="ne" value="{r}"/>
  </location>
  <location id="{name}-home" resource="{group}" score="500" if="group" own="yes"
    en="The region in which the service starts, and in which a lost node is replaced. The score is below the stickiness, so the service does not return by itself."
    ja="通常サービスを動かすリージョンで、ノード障害もこの中で引き継ぐ。スコアはスティッキネスより小さいため、サービスが自動で戻ることはない。">
    <when attribute="region" is="eq" value="{home}"/>
  </location>
  <set name="by_region" value="{vip}=ip {prefix}name=value" if="region_ips"/>
  <resource each="w,parameter in by_region" id="{w}">
    <variant each="r,a in region_ips" id="{w}-{site}" own="yes"
      en="Each region has an address of its own, outside the networks of all VPCs. Only the routes in the VPC of that region change; those of other regions lead there for good."
      ja="リージョンごとのアドレスで、どの VPC のネットワークにも含まれないものにする。切り替えるのはそのリージョンの VPC のルートだけで、他のリージョンからのルートは固定する。">
      <when attribute="region" is="eq" value="{r}"/>
      <param name="{parameter}" value="{a}"/>
    </variant>
  </resource>
</part>
