<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="service" value="systemd" argument="UNIT" en="A unit of systemd that all nodes have. Needs a check" ja="全ノードにある systemd ユニット。監視方法の指定が必要">
  <resource id="{prefix}service">
    <param name="unit" value="{service_argument}" en="The cluster starts the unit instead of systemd." ja="systemd に代わり、クラスターがユニットを起動する。"/>
  </resource>
  <step of="node" file="systemd.sh" rank="50" uses="service_argument" en="the unit is stopped and disabled" ja="ユニットの停止と無効化"/>
</part>
