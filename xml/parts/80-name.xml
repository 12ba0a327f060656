<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- `ocf-aws status` names a service by its group or clone, unless a meta attribute has another name. -->
<part if="!example !anchor={name}">
  <set name="namesake" cib="resources/*[@id='{name}']"/>
  <set name="shown_name" value="{name}" if="!namesake"/>
  <!-- Monitoring may refer to the name of an installed service. -->
  <set name="shown_name" if="installed" cib="resources/*[@id='{anchor}']/meta_attributes/nvpair[@name='aws-service-name']"/>
  <group id="{group}" if="shown_name anchor={group}">
    <meta name="aws-service-name" value="{shown_name}" after-crmsh="yes"
      en="The name of the service in `ocf-aws status`." ja="`ocf-aws status` に表示されるサービス名。"/>
  </group>
  <resource id="{anchor}" if="shown_name !anchor={group} !promoted">
    <meta name="aws-service-name" value="{shown_name}" after-crmsh="yes"
      en="The name of the service in `ocf-aws status`." ja="`ocf-aws status` に表示されるサービス名。"/>
  </resource>
  <resource id="{promotable}" if="shown_name promoted">
    <clone-meta name="aws-service-name" value="{shown_name}" after-crmsh="yes"
      en="The name of the service in `ocf-aws status`." ja="`ocf-aws status` に表示されるサービス名。"/>
  </resource>
</part>
