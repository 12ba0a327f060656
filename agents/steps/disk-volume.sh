# SPDX-License-Identifier: GPL-2.0-or-later
# Whether a device has no signature. One that cannot be read ends the script.
is_blank() {
    signatures=$(wipefs --no-act --noheadings --output TYPE "$1") || fail "$1 cannot be read"
    [ -z "$signatures" ]
}

# is_unwritten DEVICE OFFSET LENGTH, in MiB. A new volume of EBS reads as zeros, or if it is encrypted as random
# bytes, which cannot be compressed.
is_unwritten() {
    cmp -s -i "$(($2 << 20)):0" -n "$(($3 << 20))" "$1" /dev/zero ||
        [ "$(dd if="$1" bs=1M skip="$2" count="$3" status=none | gzip -1 | wc -c)" -gt "$(($3 << 20))" ]
}

# Databases on raw devices leave no signature. Reading a whole volume would take hours, so this reads its
# beginning, and one MiB at each power of two, at 64 even distances and at the end.
looks_new() {
    is_unwritten "$1" 0 16 || return 1
    last=$(blockdev --getsize64 "$1") || fail "$1 cannot be read"
    last=$(((last >> 20) - 1))
    for step in $(seq 64); do
        is_unwritten "$1" $((last * step / 64)) 1 || return 1
    done
    offset=16
    while [ "$offset" -lt "$last" ]; do
        is_unwritten "$1" "$offset" 1 || return 1
        offset=$((offset * 2))
    done
}

create_partitions() {
    parted --script "$own_volume" mklabel gpt mkpart "${prefix}check" 1MiB 33MiB mkpart "${prefix}drbd" 33MiB 100%
    udevadm settle
}

is_check_blank() {
    if [ ! -e "$check_partition" ]; then
        note "udev has not created $check_partition, which the cluster needs; run udevadm trigger, and then this again"
        return 1
    fi
    is_blank "$check_partition"
}

format_check() {
    ! is_check_blank || mkfs.ext4 -q "$check_partition"
}

need drbdadm drbd-utils
need parted parted
need debugfs e2fsprogs
require_free_directory
is_configured || ! cib_has "/resources//primitive[@type='Filesystem']//nvpair[@name='directory']
    [starts-with(concat(@value, '/'), '${directory%/}/') or starts-with('$directory/', concat(@value, '/'))]" ||
    fail "another resource of the cluster mounts a volume on, above or below $directory; give another directory"
own_volume=$(device_in "$disk") check_partition=/dev/disk/by-partlabel/${prefix}check is_new_volume=''
[ -b "$own_volume" ] || fail "there is no $own_volume on $node; attach the volume, or correct disk"
if is_blank "$own_volume"; then
    number=$(mountpoint -x "$(realpath "$own_volume")")
    require_lasting disk "$own_volume" "$number"
    [ ! -e "/sys/dev/block/$number/partition" ] || fail "$own_volume is a partition; give disk a whole volume"
    [ ! -e "$partition" ] || ! is_configured ||
        fail "the data of $name is in $partition, on another volume than $own_volume; keep that volume attached, and" \
            "correct disk. apply does not move data to other volumes"
    [ ! -e "$partition" ] || fail "another volume than $own_volume has the partition $partition; correct disk, or detach that volume"
    # Encryption without a header looks like a new volume, but shows here while it is open.
    [ -z "$(ls "/sys/dev/block/$number/holders" 2>/dev/null)" ] || fail "$own_volume is in use (see lsblk), and is unchanged; give a new volume"
    looks_new "$own_volume" || fail "$own_volume has data of an unknown kind, and is unchanged; give a new volume," \
        "or erase this one by: blkdiscard --zeroout $own_volume"
    is_new_volume=yes
    change "+ partitions ${prefix}check and ${prefix}drbd on $own_volume, which is empty" create_partitions
elif ! has_partitions "$own_volume"; then
    fail "$own_volume has data ($(echo "$signatures" | xargs)), and is unchanged; give an empty volume"
fi
if [ -n "$is_new_volume" ] || is_check_blank; then
    change "+ file system on $check_partition" format_check
fi
[ -d "$directory" ] || change "+ directory $directory" install -d "$directory"

if [ -n "$must_copy" ]; then
    case $(realpath -m "$directory")/ in "$(realpath "$import")"/*)
        fail "directory $directory is part of import $import; choose another one"
        ;;
    esac
    bytes=$(blockdev --getsize64 "$own_volume")
    # The small partition has 33 MiB, and ext4 keeps about a tenth for itself and for root.
    importer check $(((bytes / 1024 - 33 * 1024) * 9 / 10))
fi
