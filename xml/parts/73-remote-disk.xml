<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="regions data=disk" en="A disk that is mirrored between regions (--regions and --disk)" ja="リージョン間のミラーディスク (--regions と --disk)">
  <option name="asynchronous" kind="flag" en="Writes do not wait for the other region. Only an operator fails over." ja="相手リージョンを待たずに書き込みを完了する。フェイルオーバーは手動になる。"/>
  <resource id="{prefix}drbd">
    <param name="adjust_master_score" value="0 0 1000 10000"
      en="With the second 0, a disk in the middle of a resync is not promoted, even while it can read from the other one."
      ja="2 つ目の値を 0 にして、再同期中のディスクは、相手のディスクを読める場合でも昇格させない。"/>
  </resource>
  <resource id="{prefix}copy" agent="ocf:ocf-aws:remote-copy" like="remote-copy" clone="yes" rank="90"
    en="Tells `ocf-aws status` up to which time the standby has all data."
    ja="待機系にどの時刻までのデータがそろっているかを、`ocf-aws status` に伝える。">
    <param name="mirror" value="{name}"/>
  </resource>
  <node name="{first_node}" if="asynchronous">
    <attribute name="{name}-mirror" value="active"/>
  </node>
  <location id="{name}-only-confirmed" resource="{prefix}drbd-clone" role="Promoted" score="-INFINITY" if="asynchronous"
    en="Required: the standby may lack the last writes, so only `ocf-aws take-over` makes another node the active one."
    ja="必須。待機系には直前の書き込みがない場合があるため、稼働系ノードは `ocf-aws take-over` でのみ切り替える。">
    <when attribute="{name}-mirror" is="ne" value="active"/>
  </location>
  <location id="{name}-keeps-writes" resource="{prefix}drbd-clone" score="-INFINITY" if="asynchronous"
    en="Required: after a forced takeover, DRBD would overwrite the unreplicated writes of the node that returns."
    ja="必須。強制的な引き継ぎの後、復帰したノードにある未複製の書き込みを DRBD が上書きしないようにする。">
    <when attribute="{name}-mirror" is="eq" value="kept"/>
  </location>
  <step of="cluster" file="remote-disk.sh" rank="29" uses="directory"/>
</part>
