<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="data" value="none" en="The service has none, or sees to it itself (default)" ja="データがないか、サービス自身が複製する (既定値)">
  <refuse if="disk" en="--disk needs --data disk." ja="--disk には --data disk が必要です。"/>
  <refuse if="needs_data" en="--service {service} would lose its data in a failover; take --data disk."
    ja="--service {service} は、フェイルオーバーでデータを失います。--data disk を指定してください。"/>
</part>
