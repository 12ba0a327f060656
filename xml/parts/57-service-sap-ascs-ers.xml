<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="service" value="sap-ascs-ers" en="SAP ASCS and ERS: ENSA2 with simple mount" ja="SAP ASCS と ERS (ENSA2、シンプルマウント)">
  <option name="ascs" kind="sap-instance" argument="INSTANCE" en="Such as HA1_ASCS00_sapascs. Its address is --ip." ja="HA1_ASCS00_sapascs など。アドレスは --ip で指定する。"/>
  <option name="ers" kind="sap-instance" argument="INSTANCE" en="Such as HA1_ERS10_sapers." ja="HA1_ERS10_sapers など。"/>
  <option name="ers_ip" kind="address" argument="ADDRESS" en="The address of ERS, outside the VPC." ja="ERS のアドレス (VPC の範囲外)。"/>
  <require name="ascs"/>
  <require name="ers"/>
  <require name="ers_ip"/>
  <refuse if="!ip" en="--service sap-ascs-ers needs --ip, for the virtual host name of ASCS." ja="--service sap-ascs-ers には、ASCS の仮想ホスト名のための --ip が必要です。"/>
  <refuse if="ip.{ers_ip}" en="ASCS and ERS need different addresses." ja="ASCS と ERS には別のアドレスが必要です。"/>
  <refuse if="ers_ip@vpc_networks" en="--ers-ip {ers_ip} is inside the VPC ({vpc_networks}); choose an address outside." ja="--ers-ip {ers_ip} は VPC ({vpc_networks}) の範囲内です。範囲外のアドレスを指定してください。"/>
  <refuse if="has_sites" en="--service sap-ascs-ers is for one region." ja="--service sap-ascs-ers は単一リージョン用です。"/>
  <add name="packages" value="sap-cluster-connector sap-suse-cluster-connector sapstartsrv"/>
  <set name="refuses_disk" value="yes"/>
  <set name="group" value="{prefix}ascs"/>
  <set name="vip" value="{prefix}ascs-vip"/>
  <set name="priority" value=""/>
  <add name="addresses" value="{ers_ip}"/>
  <add name="routed" value="{ers_ip}"/>
  <set name="sap_instances" value="ascs={ascs} ers={ers}"/>
  <set name="sap_systems" value="ascs={ascs_sid} ers={ers_sid}"/>
  <default name="resource-stickiness" value="1"
    en="ERS must give way to ASCS. With a total of 5000 or more for its group, it would stay beside ASCS."
    ja="移動するのは常に ERS とする。ERS のグループの合計が 5000 以上になると、ASCS と同居したままになる。"/>
  <default name="migration-threshold" value="3"
    en="ENSA2 fetches the locks over the network, so an instance can restart where it is. It moves after the third failure. Failures are forgotten after ten minutes without one."
    ja="ENSA2 はネットワーク経由でロックを取得するため、インスタンスは同じノードで再起動できる。3 回目の障害で別のノードに移す。10 分間障害がなければ、失敗回数をリセットする。"/>
  <default name="failure-timeout" value="600s"
    en="ENSA2 fetches the locks over the network, so an instance can restart where it is. It moves after the third failure. Failures are forgotten after ten minutes without one."
    ja="ENSA2 はネットワーク経由でロックを取得するため、インスタンスは同じノードで再起動できる。3 回目の障害で別のノードに移す。10 分間障害がなければ、失敗回数をリセットする。"/>
  <group id="{prefix}ascs"
    en="The address comes first, because the instance listens on its virtual host name."
    ja="インスタンスは仮想ホスト名で待ち受けるため、アドレスを先頭に置く。">
    <meta name="resource-stickiness" value="3000"
      en="ASCS stays where it is, and ERS gives way."
      ja="ASCS は移動させず、ERS の方を移動させる。"/>
  </group>
  <group id="{prefix}ers"
    en="The address comes first, because the instance listens on its virtual host name."
    ja="インスタンスは仮想ホスト名で待ち受けるため、アドレスを先頭に置く。"/>
  <resource id="{prefix}ers-vip" agent="ocf:aws:route-table-vip" like="aws" group="{prefix}ers" rank="30"
    en="The virtual IP address. The agent leads the routes of the VPC to the node that has it."
    ja="仮想 IP アドレス。VPC のルートを、このリソースのあるノードに向ける。">
    <param name="ip" value="{ers_ip}" own="yes"
      en="An address outside the networks of the VPC, for which the route tables have a route."
      ja="VPC のネットワークに含まれないアドレス。ルートテーブルに、このアドレスへのルートを作成しておく。"/>
    <param name="disable_source_dest_check" value="true"
      en="The agent turns the source/destination check off. While it is on, AWS drops all packets to the address."
      ja="エージェントが送信元/送信先チェックを無効にする。有効な間は、このアドレス宛のパケットを AWS がすべて破棄する。"/>
    <op name="monitor" interval="10s" timeout="30s"
      en="Each monitor reads the routes. An outage of the AWS API does not stop the resource."
      ja="監視のたびにルートを読み取る。AWS の API の障害では、リソースを停止しない。"/>
  </resource>
  <add name="retried" value="fence {ways} {prefix}ers-vip"/>
  <resource each="r in retried" id="{r}">
    <meta name="failure-timeout" value="{failure_timeout}"
      en="The resource is tried again soon after an outage of the AWS API."
      ja="AWS の API の障害が終わると、間もなく自動で再試行する。"/>
  </resource>
  <resource each="k,i in sap_instances" id="{prefix}{k}-sapstartsrv" agent="ocf:heartbeat:SAPStartSrv" suse-agent="ocf:suse:SAPStartSrv" group="{prefix}{k}" own="yes"
    en="Starts `sapstartsrv` on the node of the instance. On SLES the provider is `suse`."
    ja="インスタンスのあるノードで `sapstartsrv` を起動する。SLES では、プロバイダーは `suse` である。">
    <param name="InstanceName" value="{i}" own="yes"
      en="SID, instance number and virtual host name."
      ja="SID、インスタンス番号、仮想ホスト名。"/>
    <op name="start" timeout="60s"
      en="The agent starts or stops only `sapstartsrv`."
      ja="起動と停止の対象は `sapstartsrv` だけである。"/>
    <op name="stop" timeout="60s"
      en="The agent starts or stops only `sapstartsrv`."
      ja="起動と停止の対象は `sapstartsrv` だけである。"/>
    <op name="monitor" interval="0s" timeout="20s" enabled="false"
      en="There is no monitor, because its failure would restart a healthy instance."
      ja="監視が失敗すると正常なインスタンスまで再起動されるため、監視しない。"/>
  </resource>
  <resource each="k,i in sap_instances" id="{prefix}{k}-instance" agent="ocf:heartbeat:SAPInstance" group="{prefix}{k}"
    en="Starts, monitors and stops the instance."
    ja="インスタンスを起動、監視、停止する。">
    <param name="InstanceName" value="{i}" own="yes"
      en="SID, instance number and virtual host name."
      ja="SID、インスタンス番号、仮想ホスト名。"/>
    <param name="START_PROFILE" value="/usr/sap/{sap_systems.{k}}/SYS/profile/{i}" own="yes"/>
    <param name="AUTOMATIC_RECOVER" value="false"
      en="The cluster recovers an instance that fails to start, not the agent."
      ja="起動に失敗したインスタンスの復旧は、エージェントではなくクラスターが行う。"/>
    <param name="MINIMAL_PROBE" value="true"
      en="Both nodes see the files of both instances. A full probe would start `sapstartsrv` on the wrong node."
      ja="両ノードから両インスタンスのファイルが見えるため、通常のプローブでは、インスタンスのないノードでも `sapstartsrv` が起動してしまう。"/>
    <param name="IS_ERS" value="true" if="k=ers"
      en="Marks the instance that keeps the copy of the lock table."
      ja="ロックテーブルの複製を持つインスタンスであることを示す。"/>
    <meta name="resource-stickiness" value="5000" if="k=ascs"
      en="ASCS stays where it is, and ERS gives way."
      ja="ASCS は移動させず、ERS の方を移動させる。"/>
    <meta name="priority" value="100" if="k=ascs"
      en="With `priority-fencing-delay`, the node of ASCS survives."
      ja="`priority-fencing-delay` により、ASCS のノードを残す。"/>
    <op name="start" timeout="600s"
      en="A start may take longer than the 180 s that the agent recommends."
      ja="エージェントの推奨値の 180 秒より、起動に時間がかかる場合に備える。"/>
    <op name="stop" timeout="240s"/>
    <op name="monitor" interval="11s" timeout="60s" on-fail="restart"
      en="The interval is short, so that an enqueue server that has ended is restarted soon."
      ja="異常終了したエンキューサーバーを、短時間で検知して再起動する。"/>
  </resource>
  <colocation id="{prefix}ers-apart-from-ascs" resource="{prefix}ers" with="{prefix}ascs" score="-5000"
    en="ERS avoids the node of ASCS, but runs there if no other node can run it."
    ja="ERS は ASCS のノードを避けるが、他に動かせるノードがなければ同居する。"/>
  <order id="{prefix}ascs-starts-before-ers-stops" first="{prefix}ascs-instance" first-action="start" then="{prefix}ers-instance" then-action="stop" kind="Optional" symmetrical="false"
    en="ERS keeps the locks until ASCS has fetched them."
    ja="ASCS がロックを取得するまで、ERS がロックを保持する。"/>
</part>
