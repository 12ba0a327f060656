<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- Where the configuration of the cluster has the values of options. -->
<part if="is_from_setup">
  <set name="has_replication" cib="resources[clone/@id='db-clone']//primitive[@id='{prefix}volume'][*/nvpair/@value='bind']"/>
  <set name="has_own_group" cib="resources/group[@id='{name}']"/>
  <recall name="service" from="{prefix}tunnel" type="ipsec-tunnel" value="vpn" if="!has_own_group"/>
  <recall name="service" from="{prefix}service" type="generic-service" value="scripts"/>
  <recall name="service" from="{prefix}service" type="nginx" value="nginx"/>
  <recall name="service" from="{prefix}postgres" type="postgresql" value="postgresql"/>
  <recall name="service" from="{prefix}postgres" type="pgsql" value="postgresql"/>
  <recall name="service" from="{prefix}mariadb" type="mysql" value="mariadb"/>
  <recall name="service" from="{prefix}server" type="nfsserver" value="nfs"/>
  <recall name="service" from="{prefix}samba" type="generic-service" value="samba"/>
  <recall name="service" from="{prefix}topology" type="SAPHanaTopology" value="sap-hana"/>
  <recall name="service" from="{prefix}ascs-instance" type="SAPInstance" value="sap-ascs-ers"/>
  <recall name="service" from="{prefix}nat" type="generic-service" value="nat"/>
  <recall name="service" from="{prefix}service" param="unit" value="systemd:"/>
  <recall name="service" from="db" value="postgresql" if="has_replication"/>

  <recall name="data" from="{name}" value="none"/>
  <recall name="data" from="{prefix}drbd" value="disk"/>
  <recall name="data" from="db" value="replication" if="has_replication"/>
  <recall name="directory" from="{prefix}filesystem" param="directory" if="data=disk"/>
  <recall name="volume" from="{prefix}volume" param="device" if="data=replication"/>
  <recall name="ticket" from="{name}-needs-ticket" value="yes"/>

  <recall name="ip" from="{prefix}vip" type="route-table-vip" param="ip"/>
  <recall name="ip" from="{prefix}ascs-vip" param="ip" if="service=sap-ascs-ers"/>
  <recall name="transit_gateway_ip" from="{prefix}vip" type="transit-gateway-vip" param="ip"/>
  <recall name="transit_gateway_ip" from="{prefix}global-vip" type="transit-gateway-vip" param="ip"/>
  <recall name="route_tables" from="{vip}" param="route_tables" if="ip"/>
  <recall name="route_tables" from="{prefix}routes" param="route_tables" if="routes"/>
  <recall name="dns_name" from="{prefix}name" param="name"/>
  <recall name="dns_zone" from="{prefix}name" param="zone"/>
  <recall name="elastic_ip" from="{prefix}eip" param="public_ip"/>
  <recall name="secondary_ip" from="{prefix}sip" param="ip"/>
  <recall name="probe_port" from="{prefix}probe" param="port"/>

  <recall name="start" from="{prefix}service" param="start" if="service=systemd|scripts"/>
  <recall name="stop" from="{prefix}service" param="stop" if="service=systemd|scripts"/>
  <recall name="check" from="{prefix}service" param="check" if="service=systemd|scripts"/>
  <recall name="check_port" from="{prefix}service" param="check_port" if="service=systemd|scripts"/>
  <recall name="check_url" from="{prefix}service" param="check_url" if="service=systemd|scripts"/>
  <recall name="ready" from="{prefix}service" param="ready" if="service=systemd|scripts"/>
  <recall name="user" from="{prefix}service" param="user" if="service=systemd|scripts"/>
  <recall name="nginx_config" from="{prefix}service" param="configfile"/>
  <recall name="port" from="{prefix}postgres" param="pgport" if="service=postgresql data=disk"/>
  <recall name="port" from="{prefix}samba" param="check_port" if="service=samba"/>
  <recall name="programs" from="{prefix}postgres" param="bindir" if="data=disk"/>
  <!-- Otherwise the refusal of the former agent would be preceded by one of a change of the programs. -->
  <recall name="programs" from="db" param="pgctl" suffix="/pg_ctl" if="data=replication"/>
  <recall name="programs" from="db" param="bindir" if="data=replication"/>
  <recall name="clients" from="{prefix}export" param="clientspec" if="service=nfs"/>
  <recall name="sid" from="{prefix}topology" param="SID"/>
  <recall name="instance_number" from="{prefix}topology" param="InstanceNumber"/>
  <recall name="automated_register" from="{prefix}hana" param="AUTOMATED_REGISTER"/>
  <recall name="ascs" from="{prefix}ascs-instance" param="InstanceName"/>
  <recall name="ers" from="{prefix}ers-instance" param="InstanceName"/>
  <recall name="ers_ip" from="{prefix}ers-vip" param="ip" if="service=sap-ascs-ers"/>
  <recall name="vpn_connection" from="{prefix}tunnel" param="connection"/>
  <recall name="ping_target" from="{prefix}tunnel" param="ping_target"/>
  <recall name="ping_source" from="{prefix}tunnel" param="ping_source"/>
  <recall name="vpn_networks" from="{prefix}routes" param="cidr_routes" if="vpn_connection"/>

  <recall name="notify_topic" from="{has_health}" param="notify_topic" if="notify_topic"/>
  <recall name="notify_command" from="{has_health}" param="notify_command" if="notify_command"/>
  <recall name="notify_language" from="{has_health}" param="notify_language" if="notify_language"/>
</part>
