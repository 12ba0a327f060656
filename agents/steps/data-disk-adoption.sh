# SPDX-License-Identifier: GPL-2.0-or-later
# The data of a disk may be of a service that had other options. These functions need the mounted disk.
how_to_mount="drbdadm primary $name && mount $drbd_device $directory"

# adopt_port FILE SETTING
adopt_port() {
    found=$(port_in "$1" "$2")
    case $found in
    "$port") ;;
    '' | *[!0-9]*) fail "$1 does not tell its port; write \"$2 = $port\" there, after: $how_to_mount" ;;
    *) sed -i "s/^$2 = $found\$/$2 = $port/" "$1" ;;
    esac
}

# adopt_paths FILE FORMER_DIRECTORY
adopt_paths() {
    [ "${2:-$directory}" != "$directory" ] || return 0
    sed -i "s|\([ :=\"]\)$(printf %s "$2" | sed 's/[].*^$|\\[]/\\&/g')/|\1$directory/|g" "$1"
}

# can_write USER DIRECTORY
can_write() {
    runuser -u "$1" -- test -w "$2"
}

# how_to_give USER DIRECTORY
how_to_give() {
    echo "chown -hR --from=$(stat -c %u "$2/") $1: $2/"
}

# require_writable USER DIRECTORY
require_writable() {
    can_write "$@" || fail "$1 cannot write to $2 on the disk. Give it the files, and run this again:
  $how_to_mount && $(how_to_give "$@")"
}
