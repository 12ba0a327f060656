<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="service" value="vpn" en="Only the gateways of --vpn-connection" ja="--vpn-connection のゲートウェイのみ">
  <require name="vpn_connection"/>
  <refuse if="ways" en="--service vpn moves routes, and has no address of its own." ja="--service vpn はルートを切り替えるサービスで、独自のアドレスは持ちません。"/>
  <refuse if="ticket" en="The gateways of both regions always run; leave out --ticket." ja="ゲートウェイは両リージョンで常に稼働します。--ticket を外してください。"/>
  <set name="refuses_disk" value="yes"/>
  <set name="anchor" value="{prefix}routes"/>
  <set name="routes" value="none"/>
  <resource id="{prefix}routes">
    <meta name="priority" value="{priority}" if="priority"
      en="With `priority-fencing-delay`, the node that runs this group survives."
      ja="`priority-fencing-delay` により、このグループのあるノードを残す。"/>
  </resource>
  <resource id="active" group=""/>
  <colocation id="active-with-routes" resource="active" with="{prefix}routes" score="INFINITY" if="followers.active"
    en="Creates the file by which the quorum device prefers the node with the service. It is the first of the group, so the file also exists while the service starts or stops. Three nodes do not need it."
    ja="クォーラムデバイスがサービスのあるノードを優先するためのファイルを作成する。サービスの起動中と停止中にもファイルがあるよう、グループの先頭に置く。3 ノードでは不要。"/>
</part>
