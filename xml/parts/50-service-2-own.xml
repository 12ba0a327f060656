<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="service=systemd|scripts" en="A unit or your own commands" ja="ユニットまたは独自のコマンド">
  <option name="check_port" kind="port" argument="PORT" en="The service works if this TCP port of its node accepts a connection," ja="監視方法: ノードのこの TCP ポートに接続できること。"/>
  <option name="check_url" kind="url" argument="URL" en="if this URL answers, such as http://localhost:8080/health," ja="監視方法: この URL が応答すること (http://localhost:8080/health など)。"/>
  <option name="check" kind="text" argument="COMMAND" en="and if this command succeeds. It must fail on the standby." ja="監視方法: このコマンドが成功すること。待機系では失敗する必要がある。"/>
  <option name="ready" kind="text" argument="COMMAND" en="Succeeds on a standby that could start the service. It must not start it." ja="待機系でサービスを起動できる状態なら成功するコマンド。起動はしないこと。"/>
  <option name="user" kind="word" argument="USER" en="Who runs the commands, and owns the disk. Default: root" ja="コマンドを実行し、ディスクを所有するユーザー。既定値は root。"/>
  <require name="check_port" if="!check !check_url"
    en="The cluster must be able to tell whether the service works: --check-port, --check-url or --check."
    ja="サービスの監視方法として、--check-port、--check-url、--check のいずれかを指定してください。"/>
  <offer name="ready"
    en="Which command tells whether a standby could start the service, such as a test of its configuration? Press Enter for none."
    ja="待機系でサービスを起動できるかを確認するコマンド (設定ファイルのテストなど) を入力してください。なければ Enter を押します。"/>
  <notice if="!ready !without.ready !example"
    en="With --ready COMMAND, ocf-aws check also runs your own test of whether a standby could start the service."
    ja="--ready COMMAND を指定すると、待機系でサービスを起動できるかどうかを、ocf-aws check がそのコマンドでも確認します。"/>
  <add name="packages" value="containerd docker moby podman"/>
  <set name="other_database" cib="resources//primitive[@type='pgsql' or @type='pgsqlms' or @provider='aws' and @type='postgresql' or @type='mysql']"/>
  <notice if="other_database !installed"
    en="If {name} cannot start without the database of this cluster, add the order in docs/set-up/service.md after cluster.sh."
    ja="{name} の起動にこのクラスターのデータベースが必要な場合は、cluster.sh の実行後に docs/ja/set-up/service.md の順序制約を追加してください。"/>
  <set name="port" value="{check_url_port}"/>
  <set name="port" value="{check_port}" if="check_port"/>
  <!-- The check of the resource may have been changed by hand, so the record tells the port of the clients. -->
  <set name="recorded_port" cib="crm_config/*/nvpair[@name='{port_property}']"/>
  <set name="open_port" value="{was.port}"/>
  <set name="open_port" value="{recorded_port}" if="installed recorded_port"/>
  <!-- Another checked port is the usual way to move the service. Any other check may have a port of its own. -->
  <set name="moves_port" value="yes" if="check_port was.check_port={open_port}"/>
  <refuse if="open_port !port={open_port} !typed.port !without.port !moves_port"
    en="The new check would take the port {open_port} from the clients. Add --port {open_port} to keep it, or --port with their new one."
    ja="監視方法を変更すると、クライアント用のポート {open_port} が閉じられます。維持する場合は --port {open_port} を、変更する場合は --port で新しいポートを指定してください。"/>
  <notice if="changed.port port !typed.port"
    en="The port for clients becomes {port}, like that of the check. If they use another one, give --port."
    ja="クライアント用のポートは、監視と同じ {port} になります。別のポートを使う場合は --port を指定してください。"/>
  <add name="restarted" value="{prefix}service"/>
  <resource id="{prefix}service" agent="ocf:aws:generic-service" like="generic-service" group="{group}" en="Your service." ja="保護するサービス。">
    <param name="check_port" value="{check_port}" if="check_port" en="This port of the node must accept a connection." ja="ノードのこのポートに接続できることを確認する。"/>
    <param name="check_url" value="{check_url}" if="check_url" en="The node must answer this URL." ja="ノードがこの URL に応答することを確認する。"/>
    <param name="check" value="{check}" if="check" en="This command must succeed. If it hangs, it has failed." ja="このコマンドの成功を確認する。応答がなければ故障とみなす。"/>
    <param name="ready" value="{ready}" if="ready" en="If this command fails on a standby, the checks report that it cannot take over." ja="待機系でこのコマンドが失敗すると、引き継げない状態として報告される。"/>
    <param name="user" value="{user}" if="user" en="This user runs the commands." ja="コマンドを実行するユーザー。"/>
  </resource>
  <template name="generic-service">
    <op name="start" timeout="120s"/>
    <op name="stop" timeout="120s"/>
    <op name="monitor" interval="{interval}s" timeout="30s"/>
    <op name="reload-agent" timeout="60s"/>
  </template>
  <step of="node" file="own.sh" rank="7" uses="user" if="user"/>
  <step of="cluster" file="own.sh" rank="50" uses="prefix directory user import" if="data=disk"/>
</part>
