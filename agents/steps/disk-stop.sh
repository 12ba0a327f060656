# SPDX-License-Identifier: GPL-2.0-or-later
is_disk_up() {
    drbdadm role "$name" 2>/dev/null | grep -q 'Primary\|Secondary'
}

# Steps that were killed have left the disk mounted.
plan_disk_stop() {
    is_looking || ! cib_has "/resources//nvpair[@name='drbd_resource'][@value='$name']" ||
        fail "a resource of the cluster still uses the disk $name; delete it first"
    ! is_disk_mounted || change "- mount of $directory" umount "$directory"
    ! is_disk_up || change "~ DRBD $name: stops" drbdadm down "$name"
}

if is_removing && is_own_drbd_file; then
    plan_disk_stop
    plan_deletion "$drbd_file"
    note "the data stays on $partition; to read it, run: mount -t ext4 -o ro $partition /mnt"
fi
