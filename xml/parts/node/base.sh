# SPDX-License-Identifier: GPL-2.0-or-later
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
