<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- What two services cannot share. A probe would take the other service for its own, and the failed stop would fence the node.
     A service that stays as it is passes, so that it can be removed. -->
<part if="!wanted_options={installed_options}">
  <refuse if="own_resources !installed"
    en="The cluster has {anchor} already, which setup has not made for {name}. Choose another --name; a cluster can have only one PostgreSQL with its own replication."
    ja="クラスターには、{name} の setup で作成したものではない {anchor} がすでにあります。別の --name を指定してください。なお、レプリケーション構成の PostgreSQL はクラスターに 1 つだけです。"/>

  <set name="own_endings" value="vip global-vip ascs-vip ers-vip sip address name eip probe service postgres mariadb samba filesystem
    topology hana ascs-instance ers-instance ascs-sapstartsrv ers-sapstartsrv tunnel"/>
  <add name="own_ids" each="e in own_endings" value="{prefix}{e}" if="installed"/>
  <set name="others" value="resources//primitive[not(contains(' {own_ids} ', concat(' ', @id, ' ')))]"/>

  <set name="used_addresses" cib="{others}//nvpair[@name='ip']"/>
  <refuse each="a in addresses" if="used_addresses.{a}"
    en="The address {a} belongs to another resource of the cluster; choose another one."
    ja="アドレス {a} は、クラスターの別のリソースが使用しています。別のアドレスを指定してください。"/>

  <!-- OPTION=PARAMETER -->
  <set name="exclusive" value="start=start check=check check_url=check_url nginx_config=configfile directory=directory dns_name=name
    elastic_ip=public_ip sid=SID ascs=InstanceName ers=InstanceName vpn_connection=connection"/>
  <set name="rival" cib="{others}[*/nvpair[@name='{parameter}'][@value={literal.{o}}]]"/>
  <refuse each="o,parameter in exclusive" if="{o} rival"
    en="{spelling}: the resource {rival} has the same value, and the two would stop each other. To change that service, give its --name."
    ja="{spelling}: リソース {rival} と同じ値のため、互いの動作を妨げます。既存のサービスを変更する場合は、そのサービスの --name を指定してください。"/>

  <set name="other_elastic_ip" cib="{others}[@type='elastic-ip'][not(*/nvpair[@name='private_ip' or @name='interface'])]"/>
  <refuse if="elastic_ip other_elastic_ip"
    en="--elastic-ip: a node's address takes only one Elastic IP, and the resource {other_elastic_ip} uses it. Give that resource another interface or private_ip, or take a load balancer."
    ja="--elastic-ip: ノードのアドレスに関連付けられる Elastic IP は 1 つだけで、リソース {other_elastic_ip} が使用しています。そのリソースに別の interface または private_ip を設定するか、ロードバランサーを使用してください。"/>

  <set name="same_unit" cib="{others}[contains(' {unit_owners} ', concat(' ', @id, ' '))]"/>
  <refuse if="same_unit"
    en="--service: the resource {same_unit} runs this unit or its server already. To change that service, give its --name."
    ja="--service: このユニットまたはサーバーは、リソース {same_unit} がすでに管理しています。既存のサービスを変更する場合は、そのサービスの --name を指定してください。"/>

  <!-- These ports are bound or checked on all addresses of a node. -->
  <add name="bound_ports" value="{check_port} {probe_port}"/>
  <add name="bound_ports" value="{check_url_port}" if="!check_url_port=80|443"/>
  <add name="bound_ports" value="{port}" if="service=postgresql|mariadb|samba|nfs"/>
  <!-- Each nginx may listen on an address of its own. -->
  <set name="other_nginx" cib="{others}[@type='nginx']"/>
  <add name="bound_ports" value="{port}" if="service=nginx !other_nginx"/>
  <add name="taken_ports" cib="{others}/*/nvpair[@name='check_port' or @name='pgport' or (@name='port' and ../../@type='nlb-health-probe')]"/>
  <add name="taken_ports" cib="crm_config/*/nvpair[@name=concat(substring-before(@name, '-setup-port'), '-setup-port')][@name!='{port_property}']"/>
  <set name="url_with_port" cib="{others}[*/nvpair[@name='check_url'][contains(concat(@value, '/'), ':{p}/')]]"/>
  <add name="taken_ports" value="{p}" if="url_with_port"/>
  <!-- The port of a MariaDB without a record is unknown. -->
  <set name="other_mariadb" cib="{others}[@type='mysql']"/>
  <add name="taken_ports" value="3306" if="other_mariadb !installed !typed.port"/>
  <refuse each="p in bound_ports" if="p@taken_ports"
    en="Port {p} belongs to another service of the cluster; choose another one. To change that service, give its --name."
    ja="ポート {p} は、クラスターの別のサービスが使用しています。別のポートを指定してください。既存のサービスを変更する場合は、そのサービスの --name を指定します。"/>

  <!-- The ports that a gateway forwards are open on its nodes too, whatever the clients of another service are. -->
  <refuse each="p in taken_ports" if="routes !installed forwarded_ports={usual_ports}"
    en="The gateway would also open port {p} of another service to its own clients. Name the ports that may pass by --forwarded-ports."
    ja="ゲートウェイは、他のサービスのポート {p} も自身のクライアントに開放してしまいます。通過させるポートを --forwarded-ports で指定してください。"/>
  <refuse if="vpn_connection ports !service=vpn !gateways !installed forwarded_ports={usual_ports}"
    en="The gateways would also open the ports of {name} to --vpn-local-networks, whatever --clients says. Name the ports that may pass by --forwarded-ports, or set nodes apart by --gateways."
    ja="ゲートウェイは、--clients にかかわらず、{name} のポートも --vpn-local-networks に開放してしまいます。通過させるポートを --forwarded-ports で指定するか、--gateways で専用のノードを指定してください。"/>
  <set name="open_gateway" cib="crm_config/*/nvpair[contains(@name, '-setup-options')][not(contains(@value, ' --forwarded-ports '))]
    [contains(concat(' ', @value, ' '), ' --service nat ') or contains(@value, ' --vpn-connection ')]"/>
  <refuse if="ports !installed open_gateway"
    en="A gateway of the cluster opens nearly all ports of the nodes to its own clients, including those of {name}. First give it --forwarded-ports. It has: {open_gateway}"
    ja="クラスターのゲートウェイは、{name} のポートを含むノードのほぼすべてのポートを、自身のクライアントに開放しています。先にゲートウェイに --forwarded-ports を指定してください。ゲートウェイのオプション: {open_gateway}"/>
</part>
