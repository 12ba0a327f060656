<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="fencing" value="ec2" en="EC2 stops its instance (default)" ja="EC2 でインスタンスを停止する (既定値)">
  <set name="stops_instances" value="yes"/>
  <set name="priority" value="10" if="node_count=2"/>
  <property name="priority-fencing-delay" value="{fencing_delay}" optional="{has_device}" if="node_count=2"
    en="When the nodes lose each other, the node with the lower priority is fenced first. A takeover from the active node is delayed by as much, so 5 s is only a little more than the other node needs to request the stop from EC2."
    ja="ノード間の通信断では、優先度の低いノードを先にフェンシングする。稼働系ノードの故障時は、引き継ぎがこの時間だけ遅れる。そのため、残る側が EC2 に停止を要求するまでの時間より少し長い 5 秒とする。"/>
</part>
