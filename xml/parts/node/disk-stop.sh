# SPDX-License-Identifier: GPL-2.0-or-later
is_disk_up() {
    drbdadm role "$name" 2>/dev/null | grep -q 'Primary\|Secondary'
}

# A cluster.sh that was killed has left the disk mounted.
plan_disk_stop() {
    ! cib_has "/resources//nvpair[@name='drbd_resource'][@value='$name']" ||
        fail "a resource of the cluster still uses the disk $name; first run: sh $PWD/cluster.sh --remove"
    ! is_disk_mounted || change "- mount of $directory" umount "$directory"
    ! is_disk_up || change "~ DRBD $name: stops" drbdadm down "$name"
}

if is_removing && is_own_drbd_file; then
    plan_disk_stop
    plan_deletion "$drbd_file"
    note "the data stays on $partition; to read it, run: mount -t ext4 -o ro $partition /mnt"
fi
