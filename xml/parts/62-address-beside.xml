<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- For a service that listens on all addresses, and refuses clients until it is ready. -->
<part if="moves_beside">
  <set name="address_group" value=""/>
  <add name="beside" value="{assigners}"/>
  <add name="beside" value="{prefix}eip" if="elastic_ip"/>
  <colocation each="w in beside" id="{w}-with-service" resource="{w}" with="{group}" score="INFINITY"
    en="The address follows the service without an order. AWS moves it while the service starts, and its failure does not restart the service."
    ja="アドレスは、順序制約なしでサービスと同じノードに置く。AWS 側の切り替えがサービスの起動と並行して進み、アドレスが故障してもサービスは再起動しない。"/>
</part>
