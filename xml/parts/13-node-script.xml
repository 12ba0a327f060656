<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part>
  <header of="node" en="Prepares a node for {name}. Run it as root on each node, on {first_node} first, with the other files of its directory."
    ja="{name} 用にノードを準備する。ディレクトリごと各ノードにコピーし、{first_node} から順に root で実行する。"/>
  <step of="node" rank="1" uses="nodes anchor first_node import"><![CDATA[
fail() {
    echo "node.sh: $*" >&2
    exit 1
}

[ $# = 0 ] || fail "there are no options"
[ "$(id -u)" = 0 ] || fail "run this as root"
cd "$(dirname "$0")"
node=$(crm_node --name) || fail "the cluster does not run on this node; start it"
case " $nodes" in
*" $node="*) ;;
*) fail "this node is $node, but the files are for $nodes; run ocf-aws setup again" ;;
esac
resources=$(cibadmin --query --scope resources)

is_configured() {
    echo "$resources" | grep -qF " id=\"$anchor\""
}

located=''
! is_configured || located=$(crm_resource --resource "$anchor" --locate --quiet)

is_active_here() {
    echo "$located" | grep -qxF "$node"
}

# Keep systemd from starting some units. On the active node they may be running for the cluster.
leave_to_cluster() {
    for each in "$@"; do
        loaded=$(systemctl show --property=LoadState --value "$each")
        [ "$loaded" != not-found ] || continue
        systemctl disable "$each"
        is_active_here || systemctl stop "$each"
    done
}

# spare UNIT DIRECTORY: end the script, because a unit serves data that the cluster would not take over.
spare() {
    ! is_active_here || return 0
    [ "$node" != "$first_node" ] || [ -z "$import" ] || [ "$(realpath "$2")" != "$(realpath "$import")" ] || return 0
    fail "the unit $1 serves $2, and keeps running. If the cluster shall serve that data, give --import to" \
        "ocf-aws setup; if nobody needs it, run: systemctl stop $1"
}

# cannot_look UNIT: end the script, because the data of a unit that it would stop cannot be listed.
cannot_look() {
    ! is_active_here || return 0
    fail "cannot tell which data the unit $1 serves, so it keeps running. If nobody needs it, run: systemctl stop $1"
}

# Print the working directories of the main processes of some units.
directories_of() {
    pids=$(systemctl show --property=MainPID --value "$@")
    for pid in $pids; do
        [ "$pid" = 0 ] || readlink "/proc/$pid/cwd"
    done
}

# need PROGRAM PACKAGE
need() {
    command -v "$1" >/dev/null || fail "$1 is missing on $node; install $2, and run this again"
}
]]></step>
  <step of="node" rank="20" en="no unattended upgrades" ja="自動更新の停止"><![CDATA[
# They would restart the cluster on all nodes in the same night.
if systemctl is-enabled apt-daily-upgrade.timer >/dev/null 2>&1; then
    systemctl disable --now apt-daily-upgrade.timer
fi
]]></step>
  <step of="node" rank="20" if="addresses" en="the network manager leaves the address alone" ja="ネットワーク管理サービスによるアドレス削除の防止"><![CDATA[
for state in /run/systemd/netif/links/*; do
    [ -e "$state" ] || continue
    file=$(sed -n 's|^NETWORK_FILE=.*/||p' "$state")
    [ -n "$file" ] || continue
    mkdir -p "/etc/systemd/network/$file.d"
    printf '[Network]\nKeepConfiguration=yes\n' >"/etc/systemd/network/$file.d/ocf-aws.conf"
    networkctl reload
done
if systemctl is-enabled nm-cloud-setup.timer >/dev/null 2>&1; then
    systemctl disable --now nm-cloud-setup.timer nm-cloud-setup.service
fi
]]></step>
  <step of="node" rank="99"><![CDATA[
# A test of the fencing may follow at once, and would lose what is not on disk.
sync --file-system /etc
echo "$node is ready"
]]></step>
</part>
