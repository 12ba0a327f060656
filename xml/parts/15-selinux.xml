<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- A service that Pacemaker starts is confined as under systemd. Parts add TYPE=PATH to `labels` for its files. -->
<part>
  <step of="node" file="selinux-rules.sh" rank="25" uses="labels" if="labels"/>
  <step of="node" file="selinux-labels.sh" rank="55" uses="labels" if="labels" en="labels for the files of the service, if SELinux is enabled" ja="サービスのファイルのラベル付け (SELinux が有効な場合)"/>
</part>
