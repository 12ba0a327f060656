<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="service" value="nginx" en="The web server nginx" ja="Web サーバー nginx">
  <option name="nginx_config" kind="path" argument="PATH" en="Its configuration on each node. Default: /etc/nginx/nginx.conf" ja="各ノードの設定ファイル。既定値は /etc/nginx/nginx.conf。"/>
  <add name="packages" value="nginx libnginx"/>
  <set name="nginx_config" value="/etc/nginx/nginx.conf"/>
  <set name="port" value="80"/>
  <add name="labels" value="httpd_config_t={nginx_config}"/>
  <add name="labels" value="httpd_sys_content_t={directory}" if="data=disk"/>
  <add name="restarted" value="{prefix}service"/>
  <resource id="{prefix}service" agent="ocf:heartbeat:nginx" group="{group}" own="yes" en="The cluster starts nginx instead of systemd." ja="systemd に代わり、クラスターが nginx を起動する。">
    <param name="configfile" value="{nginx_config}" own="yes" en="This file must be the same on all nodes." ja="全ノードで同じ内容にする。"/>
    <param name="external_monitor30_cmd" value="/usr/libexec/ocf-aws/nginx-accepts"
      en="The monitor fails if the workers stop accepting connections. It sends no request, so it depends on no backend."
      ja="ワーカーが接続を受け付けなくなると、監視が失敗する。リクエストは送らないため、バックエンドには依存しない。"/>
    <op name="start" timeout="40s"/>
    <op name="stop" timeout="60s"/>
    <op name="monitor" interval="{interval}s" timeout="30s" level="30"/>
    <op name="reload" timeout="40s"/>
  </resource>
  <step of="node" file="nginx.sh" rank="7" uses="prefix nginx_config"/>
  <step of="cluster" file="nginx.sh" rank="50" uses="directory" if="data=disk import"/>
</part>
