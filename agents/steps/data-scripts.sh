# SPDX-License-Identifier: GPL-2.0-or-later
# require_program KEY COMMAND: a change to a missing program would end the running service, or fence its node.
# Only a plain path at the beginning of the command can be judged, and none on a disk that is not mounted here.
require_program() {
    is_changing "$1" || return 0
    _program=${2%%[ ;&|<>]*}
    case $_program in
    [!/]* | '' | *[!A-Za-z0-9/._+-]*) return 0 ;;
    "$directory"/*) [ -z "$directory" ] || mountpoint -q "$directory" || return 0 ;;
    esac
    [ -x "$_program" ] || fail "$1: $_program is no executable file on this node." \
        "Correct the key, or install the program on each node."
}

require_program start "$start"
require_program stop "$stop"
