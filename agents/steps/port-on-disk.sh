# SPDX-License-Identifier: GPL-2.0-or-later
# The port is in a file on the disk, which the server reads only when it starts.
is_port_changing() {
    is_configured && ! is_removing && [ "${former_port:-$port}" != "$port" ]
}

# port_in FILE SETTING: the last line counts.
port_in() {
    sed -n "s/^$2 = //p" "$1" | tail -n 1
}

# plan_port FILE SETTING RESOURCE
plan_port() {
    if ! is_port_changing; then
        ! is_configured || ! is_disk_mounted || [ "$(port_in "$1" "$2")" = "$port" ] ||
            note "$1 lacks the line \"$2 = $port\"; correct that file, or port"
        return 0
    fi
    is_disk_mounted || return 0
    case $(port_in "$1" "$2") in
    "$port") return 0 ;;
    "$former_port") ;;
    *) fail "$1 has no line \"$2 = $former_port\"; write \"$2 = $port\" there yourself" ;;
    esac
    ! runs_here "$3" || fail "the port can change to $port only while $3 is stopped. Run:
  crm_resource --resource $3 --meta --set-parameter target-role --parameter-value Stopped && crm_resource --wait
  ocf-aws apply FILE
  crm_resource --resource $3 --meta --delete-parameter target-role"
    change "~ $1: $2 = $port" sed -i "s/^$2 = $former_port\$/$2 = $port/" "$1"
    queue sync --file-system "$1"
}
