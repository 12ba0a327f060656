<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part option="service" value="samba" en="A share of Samba, without a domain" ja="Samba の共有 (ドメインなし)">
  <option name="samba_user" kind="name" argument="USER" en="A user of all nodes. Clients log in with the generated password." ja="全ノードに存在するユーザー。クライアントは、生成されるパスワードでログインする。"/>
  <require name="samba_user"/>
  <add name="packages" value="samba"/>
  <set name="other_server" cib="resources//primitive[@id!='{prefix}samba'][*/nvpair[@name='start'][starts-with(@value, 'smbd ')]]"/>
  <refuse if="other_server" en="A cluster can have only one Samba; add a share to the smb.conf of {other_server}."
    ja="Samba はクラスターに 1 つだけです。{other_server} の smb.conf に共有を追加してください。"/>
  <notice en="The password of {samba_user} is in {output}/password." ja="{samba_user} のパスワードは {output}/password にあります。"/>
  <set name="needs_data" value="yes"/>
  <set name="data" value="disk"/>
  <set name="port" value="445"/>
  <set name="address_rank" value="70"/>
  <add name="labels" value="samba_share_t={directory}/data samba_etc_t={directory}/smb.conf samba_var_t={directory}/samba"/>
  <add name="restarted" value="{prefix}samba"/>
  <password name="password"/>
  <resource id="{prefix}samba" agent="ocf:aws:generic-service" like="generic-service" group="{group}"
    en="The cluster starts Samba instead of systemd. Clients must open their files again after a failover."
    ja="systemd に代わり、クラスターが Samba を起動する。フェイルオーバー後、クライアントはファイルを開き直す必要がある。">
    <param name="start" value="smbd --daemon --configfile={directory}/smb.conf" en="The configuration is on the disk, so both nodes have the same." ja="両ノードで同じ設定になるよう、設定ファイルはディスク上に置く。"/>
    <param name="stop" value="smbcontrol --configfile={directory}/smb.conf smbd shutdown"/>
    <param name="check" value="smbcontrol --configfile={directory}/smb.conf smbd ping" en="The server must answer a message, and accept a connection." ja="サーバーがメッセージに応答し、接続を受け付けることを確認する。"/>
    <param name="check_port" value="{port}"/>
  </resource>
  <file name="smb.conf">
    <line text="[global]"/>
    <line text="server role = standalone server"/>
    <line text="netbios name = {name}" en="Both nodes appear as the same server." ja="両ノードを同じサーバーとして見せる。"/>
    <line text="disable netbios = yes"/>
    <line text="smb ports = {port}"/>
    <line text="load printers = no"/>
    <line text="passdb backend = tdbsam:{directory}/samba/passdb.tdb"
      en="The passwords move with the data. Other state stays on the node: the check writes there, and writes to DRBD wait for fencing."
      ja="パスワードはデータとともに引き継ぐ。DRBD への書き込みはフェンシングを待つため、監視が書き込むその他の状態はノードに置く。"/>
    <line text="[{name}]"/>
    <line text="path = {directory}/data"/>
    <line text="read only = no"/>
    <line text="strict sync = yes" en="A client's flush returns once both disks have the data." ja="クライアントのフラッシュは、両方のディスクに書き込んでから完了する。"/>
  </file>
  <step of="node" file="samba.sh" rank="7" uses="prefix directory samba_user"/>
  <step of="cluster" file="samba.sh" rank="50" uses="directory import samba_user" en="the share and its user, only if the disk has none" ja="共有とユーザーの作成 (未作成の場合のみ)"/>
</part>
