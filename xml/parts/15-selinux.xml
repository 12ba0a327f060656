<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<!-- A service that Pacemaker starts is confined as under systemd. Parts add TYPE=PATH to `labels` for its files. -->
<part>
  <step of="node" rank="10" if="labels" uses="labels"><![CDATA[
has_selinux() {
    command -v selinuxenabled >/dev/null && selinuxenabled
}

! has_selinux || need semanage 'the package policycoreutils-python-utils'
]]></step>
  <step of="node" rank="25" if="labels"><![CDATA[
# Both the policy and a rule of the operator for the same files take precedence.
if has_selinux; then
    own_rules=$(semanage fcontext --list --locallist --noheading)
    for entry in $labels; do
        type=${entry%%=*} path=${entry#*=}
        files="$(echo "$path" | sed 's/[.+]/\\&/g')(/.*)?"
        context=$(matchpathcon -n "$path")
        case $context in *":$type:"*) continue ;; esac
        printf '%s\n' "$own_rules" | cut -d ' ' -f 1 | grep -qxF "$files" || semanage fcontext --add --type "$type" "$files"
    done
fi
]]></step>
  <step of="node" rank="55" if="labels" en="labels for the files of the service, if SELinux is enabled" ja="サービスのファイルのラベル付け (SELinux が有効な場合)"><![CDATA[
# Data that does not exist yet is labelled when it is created. The root of a new file system has no label.
if has_selinux; then
    for entry in $labels; do
        path=${entry#*=}
        [ ! -e "$(dirname "$path")" ] || restorecon "$(dirname "$path")"
        [ ! -e "$path" ] || restorecon -R "$path"
    done
fi
]]></step>
  <step of="cluster" rank="75" if="data=disk"><![CDATA[
# The labels are on the disk, which is mounted only here until the cluster starts the service.
if command -v selinuxenabled >/dev/null && selinuxenabled; then
    restorecon -R "$directory"
fi
]]></step>
</part>
