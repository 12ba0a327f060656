<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="fencing" value="fence_aws" en="The distribution's agent stops its instance" ja="ディストリビューションのエージェントで停止する">
  <require name="instances" each="n,a in nodes" if="!all_instances.{n}"/>
  <refuse each="n,a in nodes" if="!all_instances.{n}" en="--instances lacks the node {n}." ja="--instances にノード {n} がありません。"/>
  <refuse if="regions" en="--fencing fence_aws is for one region; take --fencing ec2." ja="--fencing fence_aws は単一リージョン用です。--fencing ec2 を指定してください。"/>
  <set name="stops_instances" value="yes"/>
  <add name="host_map" each="n,i in all_instances" value="{n}:{i}" join=";"/>
  <add name="delays" value="{first_node}:10s"/>
  <add name="delays" each="n,a in nodes" if="!n={first_node}" value="{n}:0s" join=";"/>
  <property name="stonith-max-attempts"
    en="`fence_aws` fails at once while an instance is stopping, which can last minutes."
    ja="インスタンスが停止処理中の間 (数分かかることがある)、`fence_aws` はすぐに失敗するため、再試行を続ける。"/>
  <resource id="fence" agent="stonith:fence_aws" rank="5" if="!has_device"
    en="The distribution's fence agent stops the instance of a lost node."
    ja="ディストリビューションのフェンスエージェントで、応答しないノードのインスタンスを停止する。">
    <param name="region" value="{region}" own="yes"
      en="The region, and the instances of its nodes. Update the map when you replace an instance."
      ja="リージョンと、そのリージョンのノードのインスタンス。インスタンスを置き換えたら、対応表も更新する。"/>
    <param name="pcmk_host_map" value="{host_map}" own="yes"/>
    <param name="power_timeout" value="25"
      en="`fence_aws` waits `power_timeout` for the stop, and again for the start. Both waits must fit into `pcmk_reboot_timeout`, or a node that starts slowly is fenced again."
      ja="`fence_aws` は、停止と起動をそれぞれ `power_timeout` まで待つ。合計が `pcmk_reboot_timeout` に収まらないと、起動の遅いノードが再びフェンシングされる。"/>
    <param name="pcmk_reboot_timeout" value="{fencing_timeout}"/>
    <param name="pcmk_delay_base" value="{delays}" if="node_count=2" own="yes"
      en="When the nodes lose each other, {first_node} survives. The delay must be longer than the other node needs to shut down, because it can still fence in that time."
      ja="ノード間の通信断では {first_node} が残る。相手ノードはシャットダウン中もフェンシングを実行できるため、遅延はその所要時間より長くする。"/>
    <op name="start" timeout="60s"
      en="The start calls the API of EC2, and has time to retry."
      ja="起動時に EC2 の API を呼び出すため、再試行の時間を見込む。"/>
    <op name="monitor" interval="60s" timeout="60s"
      en="The monitor shows a device that no longer works before it is needed."
      ja="デバイスが使えなくなったことを、フェンシングが必要になる前に検出する。"/>
  </resource>
</part>
