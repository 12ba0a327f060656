<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="fencing=watchdog|ec2+watchdog">
  <refuse if="node_count=2 !quorum_device"
    en="A watchdog needs a third vote: with two, the healthy node resets itself when the other one dies. Add a quorum device or a node, or take --fencing ec2."
    ja="ウォッチドッグには 3 票目が必要です。2 票では、相手ノードの故障時に正常なノードも自身をリセットします。クォーラムデバイスかノードを追加するか、--fencing ec2 を指定してください。"/>
  <set name="watchdog_settings" value="token={token} nodes={node_count} next_level_after={next_level_after}"/>
  <set name="sbd" run="watchdog values {watchdog_settings}"/>
  <set name="has_active" cib="resources//primitive[@id='active']"/>
  <add name="followers" value="active" if="node_count=2 !has_active"/>
  <property name="no-quorum-policy" value="{sbd.no_quorum_policy}" own="yes"
    en="With three nodes or more, set `suicide`, or the service can run on two nodes. With two nodes and a quorum device, a node without quorum gets some seconds to end the service before it is reset."
    ja="3 ノード以上では、サービスの二重起動を防ぐために `suicide` にする。2 ノードとクォーラムデバイスの構成では、クォーラムを失ったノードは、リセットまでの数秒間にサービスを停止する。"/>
  <property name="stonith-watchdog-timeout" value="{sbd.stonith_watchdog_timeout}" own="yes"
    en="A lost node counts as reset after this time. With less, the service can run on two nodes. For a token other than 3000, take the value from `ocf-aws watchdog values`."
    ja="応答しないノードは、この時間の後にリセット済みとみなす。短くすると、サービスが二重に起動するおそれがある。token が 3000 以外の場合は、`ocf-aws watchdog values` の値にする。"/>
  <property name="stonith-timeout" value="{sbd.stonith_timeout}" own="yes"
    en="Each fencing level must end within this time. For a token other than 3000, take the value from `ocf-aws watchdog values`."
    ja="各フェンシングレベルの制限時間。token が 3000 以外の場合は、`ocf-aws watchdog values` の値にする。"/>
  <resource id="active" agent="ocf:heartbeat:Dummy" group="{group}" rank="10" if="node_count=2 !has_active"
    en="Creates the file by which the quorum device prefers the node with the service. It is the first of the group, so the file also exists while the service starts or stops. Three nodes do not need it."
    ja="クォーラムデバイスがサービスのあるノードを優先するためのファイルを作成する。サービスの起動中と停止中にもファイルがあるよう、グループの先頭に置く。3 ノードでは不要。">
    <param name="state" value="/run/active-node"/>
    <op name="start" timeout="20s"/>
    <op name="stop" timeout="20s"/>
    <op name="monitor" interval="60s" timeout="60s"
      en="Nothing depends on a quick result of this monitor."
      ja="この監視の結果は急がないため、間隔を長くする。"/>
    <op name="reload" timeout="20s"/>
    <op name="migrate_to" timeout="20s"/>
    <op name="migrate_from" timeout="20s"/>
  </resource>
  <step of="node" file="sbd.sh" rank="30" uses="watchdog_settings" en="sbd with the watchdog; this restarts the cluster on the node" ja="sbd とウォッチドッグの設定 (ノードのクラスターを再起動する)"/>
  <step of="cluster" file="sbd.sh" rank="10"/>
</part>
