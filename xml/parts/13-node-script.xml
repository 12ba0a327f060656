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

# Keep systemd from starting a unit. On the active node it may be running for the cluster.
leave_to_cluster() {
    systemctl disable "$1"
    is_active_here || systemctl stop "$1"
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

# Print the working directory of the main process of a unit, if it has one.
directory_of() {
    pid=$(systemctl show --property=MainPID --value "$1") || return 1
    [ "$pid" = 0 ] || readlink "/proc/$pid/cwd"
}

# need PROGRAM PACKAGE
need() {
    command -v "$1" >/dev/null || fail "$1 is missing on $node; install $2, and run this again"
}
]]></step>
  <step of="node" rank="2" if="service_units" uses="service_units"><![CDATA[
# The units of the service that systemd has loaded, or starts at boot.
loaded_units=$(systemctl list-units --type=service --all --full --plain --no-legend)
unit_files=$(systemctl list-unit-files --type=service --full --no-legend)
units=$(
    set -f
    for unit in $(echo "$loaded_units" | awk '$2 != "not-found" { print $1 }') \
        $(echo "$unit_files" | awk '$2 == "enabled" && $1 !~ /@[.]/ { print $1 }'); do
        for pattern in $service_units; do
            # shellcheck disable=SC2254 # a pattern
            case ${unit%.service} in $pattern) echo "${unit%.service}" ;; esac
        done
    done | sort -u
)
]]></step>
  <step of="node" rank="6" if="service_user" uses="service_user"><![CDATA[
id -- "$service_user" >/dev/null || fail "$node has no user $service_user; create it, with the same number on all nodes"
]]></step>
  <step of="node" rank="45" if="service_units" en="the units of the service are stopped and disabled" ja="サービスのユニットの停止と無効化"><![CDATA[
for unit in $units; do
    leave_to_cluster "$unit"
done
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
  <step of="node" rank="20" if="ways" en="TCP keepalives, so that AWS does not forget idle connections" ja="TCP キープアライブの設定 (AWS によるアイドル接続の破棄の防止)"><![CDATA[
# Load balancers and some security groups forget a connection after 350 idle seconds, and a failover may then
# be unable to reset it. Linux waits two hours. A time that is short enough already stays.
keepalive_s=$(sysctl --values net.ipv4.tcp_keepalive_time)
if [ "$keepalive_s" -gt 300 ]; then
    echo net.ipv4.tcp_keepalive_time=60 >/etc/sysctl.d/ocf-aws-keepalive.conf
    sysctl --quiet --load /etc/sysctl.d/ocf-aws-keepalive.conf
fi
]]></step>
  <step of="node" rank="99"><![CDATA[
# A test of the fencing may follow at once, and would lose what is not on disk.
sync --file-system /etc
echo "$node is ready"
]]></step>
</part>
