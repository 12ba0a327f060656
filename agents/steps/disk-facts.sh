# SPDX-License-Identifier: GPL-2.0-or-later
drbd_file=/etc/drbd.d/$name.res drbd_device=/dev/drbd$minor partition=/dev/disk/by-partlabel/${prefix}drbd
# This directory is on the disk until it is filled completely.
incomplete=.ocf-aws-incomplete
how_to_discard="{ drbdadm down $name; wipefs --all $partition; }"

# device_in DISKS: print the volume of this node. The names of NVMe devices change between boots.
device_in() {
    value_for "$node" "$1" | sed 's|^vol-|/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_vol|'
}

has_partitions() {
    [ "$(lsblk --noheadings --output PARTLABEL "$1" | xargs)" = "${prefix}check ${prefix}drbd" ]
}

is_own_drbd_file() {
    grep -qsF "disk $partition;" "$drbd_file"
}

is_disk_mounted() {
    [ -b "$drbd_device" ] && mountpoint -q "$directory" && [ "$(mountpoint -d "$directory")" = "$(mountpoint -x "$drbd_device")" ]
}

# require_mounted KEY
require_mounted() {
    is_disk_mounted || fail "$1 can change only while $directory is mounted; first let the cluster start ${prefix}filesystem"
}

require_free_directory() {
    ! is_disk_mounted || return 0
    ! mountpoint -q "$directory" || fail "another volume is mounted on $directory; give another directory, or mount" \
        "that volume elsewhere, also in /etc/fstab, and name its new place with import"
    ! findmnt --fstab --options nonoauto --mountpoint "$directory" >/dev/null 2>&1 ||
        fail "/etc/fstab mounts another volume on $directory; remove that line, or give another directory"
    [ -z "$(ls -A "$directory" 2>/dev/null)" ] ||
        fail "the disk would hide the files in $directory; move them away, and name their new place with import"
}

# DRBD does not let a secondary be opened, so this reads the partition below it. That may show too little, so
# the steps for the data look again when they have mounted the disk.
peek() {
    # Without a file system, debugfs prints which other signature it has found.
    debugfs -c -D -R features "$partition" 2>/dev/null | grep -q '^Filesystem features:' || return 0
    debugfs -c -D -R "$1" "$partition" 2>/dev/null
}

# Print "OWNER/NAME" for each entry at the top of the disk.
disk_entries() {
    if is_disk_mounted; then
        find "$directory/" -mindepth 1 -maxdepth 1 -printf '%U/%f\n'
    else
        peek 'ls -p /' | awk -F / '$2 > 0 { print $4 "/" $6 }'
    fi
}

has_data() {
    entries=$(disk_entries) || fail "$directory cannot be read"
    ! printf %s "$entries" | grep -qxF "0/$incomplete" &&
        printf %s "$entries" | grep -qvxE '[0-9]+/(\.|\.\.|lost\+found|\.ocf-aws-time)'
}

# disk_record PATH: print a small file of the disk, if it exists.
disk_record() {
    if is_disk_mounted; then read_record "$directory/$1"; else peek "cat /$1"; fi
}

import_record() {
    disk_record .ocf-aws-import
}
