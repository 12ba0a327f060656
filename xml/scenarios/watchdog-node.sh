#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Calculates the timeouts of a cluster whose nodes reset themselves by a watchdog (sbd without disks),
# and writes the files of a node. All other watchdog* files take their values from here.
#
#   watchdog-node.sh values [SETTING...]     print the values, as variables of a shell
#   watchdog-node.sh install [SETTING...]    as root on each node: configure sbd and delay Corosync
#
# The settings must be the same on all nodes, and for watchdog.sh and watchdog-ec2.sh:
#
#   token=3000             Corosync's token in milliseconds, as in corosync.conf
#   nodes=2                the number of nodes, without the quorum device
#   next_level_after=0     seconds that EC2 gets to stop a node (watchdog-ec2.sh); 0 without EC2
#
# If DESTDIR is set, install writes below that directory and enables no service, as for an image.
#
# ウォッチドッグ (ディスクレスの sbd) を使うクラスターのタイムアウトを計算し、ノードのファイルを書き込む。
# values は値を表示し、install は各ノードで root として sbd と Corosync の起動待ちを設定する。
# 設定値は、全ノードと watchdog.sh、watchdog-ec2.sh で同じにする。
# 各設定値の意味は docs/ja/watchdog.md にある。
set -eu

token=3000 nodes=2 next_level_after=0

fail() {
    echo "${0##*/}: $*" >&2
    exit 1
}

# Fail unless the value of the setting $1 is a whole number from $2 to $3.
check_range() {
    case ${1#*=} in
    '' | *[!0-9]* | 0?* | ???????*) ;;
    *) [ "${1#*=}" -lt "$2" ] || [ "${1#*=}" -gt "$3" ] || return 0 ;;
    esac
    fail "$1: the value must be a whole number from $2 to $3, without a unit"
}

max() {
    echo $(($1 > $2 ? $1 : $2))
}

# Convert milliseconds to seconds, and round up.
seconds() {
    echo $((($1 + 999) / 1000))
}

calculate() {
    # Corosync gives a node up after token and consensus, which is 1.2 x token. It adds 650 ms to the
    # token for each node after the second.
    detection=$(seconds $(((token + 650 * (nodes - 2)) * 22 / 10)))

    # A node that is alone may act on the vote of a quorum device up to a fifth of the token late,
    # because Corosync holds an idle token that long.
    hold=$(seconds $((token / 5)))

    # A pause of the machine that Corosync tolerates must not reset the node. 5 s is sbd's default.
    watchdog_timeout=$(max 5 "$(seconds "$token")")

    # This is timeout and sync_timeout of a quorum device. The device notices a dead node after 1.2 x
    # timeout. That must be before Corosync does, or the other node loses quorum and stops a healthy
    # service. sbd does not start with a sync_timeout above the watchdog timeout.
    device_timeout_ms=$((token < 7500 ? token * 4 / 3 : 10000))
    [ "$device_timeout_ms" -le $((watchdog_timeout * 1000)) ] ||
        device_timeout_ms=$((watchdog_timeout * 1000))

    # A node that is cut off waits for the device's vote, sbd feeds the watchdog for 5 s more, and then
    # the watchdog runs out. Pacemaker advises at least twice the watchdog timeout.
    reset=$(($(seconds "$device_timeout_ms") + hold + 5 + watchdog_timeout))
    stonith_watchdog_timeout=$(max "$reset" $((2 * watchdog_timeout)))

    # Each fencing level must end within stonith-timeout, whose default is 60 s.
    stonith_timeout=$(max 60 "$(seconds $((stonith_watchdog_timeout * 1200)))")

    # The others declare a lost node fenced after this time. A node that is back earlier is reset again,
    # so Corosync waits this long before it starts.
    start_delay=$((detection + next_level_after + stonith_watchdog_timeout))

    # The other node waits for its vote too. Pacemaker may pause for 2 s before the fencing and for 2 s
    # after it, while updates of the CIB are pending. It needs 2 s more to elect a DC, run the fence agent
    # and start the resources.
    outage_limit=$((start_delay + hold + 6))

    # If two nodes lose only each other and both reach a third, Corosync forms new memberships until the
    # excluded node is gone, and each takes the time of a consensus. Meanwhile the loss of quorum does not
    # reach the CIB, where sbd looks for it. So Pacemaker itself must reset that node at once.
    no_quorum_policy=stop
    if [ "$nodes" -gt 2 ]; then
        no_quorum_policy=suicide
        outage_limit=$((outage_limit + $(seconds $(((token + 650 * (nodes - 2)) * 12 / 10)))))
    fi
}

print_values() {
    cat <<E
token=$token # ms: totem.token
device_timeout_ms=$device_timeout_ms # ms: timeout and sync_timeout of quorum.device
watchdog_timeout=$watchdog_timeout # s: SBD_WATCHDOG_TIMEOUT
stonith_watchdog_timeout=$stonith_watchdog_timeout # s: stonith-watchdog-timeout
stonith_timeout=$stonith_timeout # s: stonith-timeout
no_quorum_policy=$no_quorum_policy # no-quorum-policy
next_level_after=$next_level_after # s: next_level_after of fence_ec2_instance
detection=$detection # s: until Corosync gives a node up
start_delay=$start_delay # s: before Corosync starts
outage_limit=$outage_limit # s: at most, plus the start of the service and the health checks
E
}

# Set the variable $1 to $2 in sbd's file.
set_for_sbd() {
    others=$(sed "/^$1=/d" "$sbd_file")
    printf '%s\n' "$others" "$1=$2" >"$sbd_file"
}

# Write standard input into a drop-in file of the unit $1.
write_drop_in() {
    mkdir -p "$root/etc/systemd/system/$1.d"
    { echo "# Written by ${0##*/} of ocf-aws." && cat; } >"$root/etc/systemd/system/$1.d/watchdog.conf"
}

install_files() {
    root=${DESTDIR-}
    sbd_file=$root/etc/sysconfig/sbd
    [ -e "$sbd_file" ] || sbd_file=$root/etc/default/sbd
    [ -e "$sbd_file" ] || fail "sbd has no file in /etc/sysconfig or /etc/default; install the package sbd"
    ! grep -Eq "^SBD_DEVICE=[\"']?/" "$sbd_file" ||
        fail "these timeouts are for sbd without disks; remove SBD_DEVICE from $sbd_file"
    device=$(sed -n 's/^SBD_WATCHDOG_DEV=//p' "$sbd_file" | tail -n 1 | tr -d "\"'")
    device=$root${device:-/dev/watchdog}
    [ -n "$root" ] || [ -e "$device" ] ||
        fail "there is no $device; load the driver of a watchdog, such as by: modprobe softdog"

    set_for_sbd SBD_PACEMAKER yes
    set_for_sbd SBD_WATCHDOG_TIMEOUT "$watchdog_timeout"
    # Corosync waits instead of sbd. A node that is in Corosync but not yet in Pacemaker can block the
    # start of the service on another node.
    set_for_sbd SBD_DELAY_START no
    write_drop_in corosync.service <<E
[Service]
ExecStartPre=/bin/sleep $start_delay
TimeoutStartSec=$((start_delay + 90))
E
    # The start of sbd ends when it has found the cluster, and would time out during a long delay.
    {
        printf '[Unit]\nAfter=corosync.service\n'
        # /etc/modules-load.d does not load softdog on Ubuntu, which has it on a deny list.
        [ ! -d "$root/sys/module/softdog" ] || printf '[Service]\nExecStartPre=/sbin/modprobe softdog\n'
    } | write_drop_in sbd.service
    if [ -z "$root" ]; then
        systemctl daemon-reload
        systemctl enable sbd
        # A test of the fencing may follow at once, and a reset loses what is not on disk.
        sync --file-system "$sbd_file" /etc/systemd/system
    fi
}

command=${1-}
[ $# -eq 0 ] || shift
for setting; do
    case $setting in
    token=*) check_range "$setting" 2000 60000 && token=${setting#*=} ;;
    nodes=*) check_range "$setting" 2 32 && nodes=${setting#*=} ;;
    next_level_after=*) check_range "$setting" 0 50 && next_level_after=${setting#*=} ;;
    *) fail "$setting: the settings are token=MILLISECONDS, nodes=NUMBER and next_level_after=SECONDS" ;;
    esac
done
calculate
case $command in
values) print_values ;;
install) install_files ;;
*) fail "the first argument must be values or install" ;;
esac
