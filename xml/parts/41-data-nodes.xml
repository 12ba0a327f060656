<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- A node that is added later has no copy of the data. -->
<part if="data=disk|replication !example">
  <resource id="{data_resource}">
    <clone-meta name="clone-max" value="{node_count}"
      en="The number of copies, which a further node must not raise. The agent of DRBD 8.4 would fail on all nodes."
      ja="データの複製の数。ノードを追加しても増えないように固定する。増えると、DRBD 8.4 のエージェントは全ノードで失敗する。"/>
  </resource>
  <add name="data_clones" value="{data_resource}-clone {prefix}volume-clone"/>
  <location each="c in data_clones" id="{c}-on-data-nodes" resource="{c}" score="-INFINITY" join="and" discovery="never"
    en="A node that is added later has no copy of the data, so the resource is neither started nor probed there."
    ja="後から追加したノードにはデータがないため、そのノードではリソースの起動もプローブも行わない。">
    <when each="n,a in nodes" attribute="#uname" is="ne" value="{n}"/>
  </location>
</part>
