# SPDX-License-Identifier: GPL-2.0-or-later
# Follows a device in sysfs through partitions, LVM, RAID and encryption. Xen shows no model.
is_instance_store() {
    ! grep -qs 'Instance Storage' "$1/device/model" "$1/../device/model" || return 0
    for lower in "$1"/slaves/*; do
        [ ! -e "$lower" ] || ! is_instance_store "$lower" || return 0
    done
    return 1
}

# require_lasting OPTION PATH MAJOR:MINOR
require_lasting() {
    ! is_instance_store "/sys/dev/block/$3" ||
        fail "$2 is on an instance store, which is erased when the instance stops, as in a fencing; give $1 a volume of EBS"
}
