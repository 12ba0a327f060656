<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- For a service that must get no client before it is ready. AWS leads the packets to its node meanwhile. -->
<part if="assigns_late">
  <resource each="w in assigners" id="{w}">
    <param name="assign_address" value="false"
      en="The resource `address` adds the address when the server is ready. On `lo` it needs no name of an interface, and no network manager removes it."
      ja="アドレスは、サーバーの準備ができてからリソース `address` が付与する。`lo` に付与すればインターフェイス名が不要で、ネットワーク管理サービスに削除されることもない。"/>
  </resource>
  <resource id="{prefix}address" agent="ocf:heartbeat:IPaddr2" group="{group}" rank="70"
    en="The resource `address` adds the address when the server is ready. On `lo` it needs no name of an interface, and no network manager removes it."
    ja="アドレスは、サーバーの準備ができてからリソース `address` が付与する。`lo` に付与すればインターフェイス名が不要で、ネットワーク管理サービスに削除されることもない。">
    <param name="ip" value="{one_address}" own="yes"
      en="The address of `vip`."
      ja="`vip` と同じアドレス。"/>
    <param name="cidr_netmask" value="32"
      en="The resource `address` adds the address when the server is ready. On `lo` it needs no name of an interface, and no network manager removes it."
      ja="アドレスは、サーバーの準備ができてからリソース `address` が付与する。`lo` に付与すればインターフェイス名が不要で、ネットワーク管理サービスに削除されることもない。"/>
    <param name="cidr_netmask" value="128" if="one_address@ipv6"/>
    <param name="nic" value="lo"/>
    <op name="start" timeout="20s"/>
    <op name="stop" timeout="20s"/>
    <op name="monitor" interval="10s" timeout="20s"/>
  </resource>
</part>
