<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- A service that Pacemaker starts is confined as under systemd. Parts add TYPE=PATH to `labels` for its files. -->
<part>
  <step of="node" file="selinux.sh" rank="10" if="labels" uses="labels"/>
  <step of="node" file="selinux-2.sh" rank="25" if="labels"/>
  <step of="node" file="selinux-3.sh" rank="55" if="labels" en="labels for the files of the service, if SELinux is enabled" ja="サービスのファイルのラベル付け (SELinux が有効な場合)"/>
  <step of="cluster" file="selinux.sh" rank="75" if="data=disk"/>
</part>
