<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="data" value="none" en="The service has none, or sees to it itself (default)" ja="データがないか、サービス自身が複製する (既定値)">
  <refuse if="disk" en="--disk needs --data disk." ja="--disk には --data disk が必要です。"/>
  <refuse if="needs_data" en="--service {service} would lose its data in a failover; take --data disk."
    ja="--service {service} は、フェイルオーバーでデータを失います。--data disk を指定してください。"/>
  <set name="left_place" cib="crm_config/*/nvpair[@name='{left_property}']"/>
  <refuse if="left_place !installed"
    en="{name} has left its data in {left_place}, but would start without it. Give the former --disk or --data. To go on without that data, run: crm_attribute --name {left_property} --delete"
    ja="{name} のデータが {left_place} に残っていますが、この指定では使用されません。以前の --disk または --data を指定してください。データを引き継がない場合は、次を実行してください: crm_attribute --name {left_property} --delete"/>
</part>
