<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="fencing" value="ec2+watchdog" en="EC2 first, and its watchdog if EC2 fails" ja="EC2 で停止し、失敗したらウォッチドッグを使う">
  <set name="stops_instances" value="yes"/>
  <set name="next_level_after" value="10"/>
  <set name="has_levels" cib="fencing-topology/*"/>
  <refuse if="regions" en="--fencing ec2+watchdog is for one region; take --fencing ec2." ja="--fencing ec2+watchdog は単一リージョン用です。--fencing ec2 を指定してください。"/>
  <refuse if="has_device !has_levels"
    en="The cluster has the fence device {has_device} without levels. Delete it first, so that setup can add both levels, or take --fencing ec2."
    ja="クラスターには、レベルのないフェンスデバイス {has_device} があります。先に削除するか、--fencing ec2 を指定してください。"/>
  <resource id="fence">
    <param name="next_level_after" value="{next_level_after}s" own="yes"
      en="The time that EC2 gets, as given to `ocf-aws watchdog`. A stop that EC2 has accepted goes on after it, and the agent then starts the instance."
      ja="EC2 による停止を待つ時間で、`ocf-aws watchdog` に指定した値と同じにする。EC2 が受け付けた停止はその後も続き、完了するとエージェントがインスタンスを起動する。"/>
    <param name="pcmk_reboot_retries" value="1"
      en="By default Pacemaker runs a failed agent twice before it tries the next level."
      ja="既定値では、Pacemaker は失敗したエージェントを 2 回実行してから次のレベルに進む。"/>
    <param name="pcmk_action_limit" value="-1"
      en="By default fencing waits for a start or monitor of the device, which a silent EC2 delays."
      ja="既定値では、フェンシングはデバイスの起動や監視の完了を待つ。EC2 が応答しないと、その分だけ遅れる。"/>
  </resource>
  <resource id="watchdog" agent="stonith:fence_watchdog" rank="6" if="!has_levels"
    en="The second fencing level. Pacemaker knows this device by its id, which must be `watchdog`."
    ja="2 番目のフェンシングレベル。Pacemaker は ID でこのデバイスを識別するため、ID は `watchdog` にする。">
    <op name="monitor" interval="60s" timeout="60s"
      en="Nothing depends on a quick result of this monitor."
      ja="この監視の結果は急がないため、間隔を長くする。"/>
  </resource>
  <level id="level-ec2" index="1" device="fence" if="!has_levels"
    en="EC2 is the first level for all nodes, and the watchdog the second. Never reverse them: Pacemaker skips a watchdog on level 1 when the node is lost, and has nothing left when EC2 fails."
    ja="全ノードで、レベル 1 を EC2、レベル 2 をウォッチドッグとする。逆にしてはならない。Pacemaker は、応答しないノードではレベル 1 のウォッチドッグを飛ばすため、EC2 が失敗すると手段がなくなる。"/>
  <level id="level-watchdog" index="2" device="watchdog" if="!has_levels"/>
  <order id="fence-after-{name}" first="{anchor}" first-action="start" then="fence" then-action="start" kind="Optional" symmetrical="false" if="!has_levels" own="yes"
    en="The group of your service. A device that ran on the lost node starts on another one, and a silent EC2 delays that. The service must not wait for it. The device fences without being started."
    ja="サービスのグループ名。失われたノードにあったデバイスは別のノードで起動し直すが、EC2 が応答しないと時間がかかるため、サービスを先に起動する。デバイスは起動前でもフェンシングできる。"/>
</part>
