# SPDX-License-Identifier: GPL-2.0-or-later
# --- volumes --------------------------------------------------------------------------------------
# A volume that is created from a snapshot has a new id. Nitro shows the id as the serial of the device.

# volume_ids PATH...: print the ids of the EBS volumes below files or block devices, sorted and separated
# by commas. Prints nothing if there is none, as on Xen. Fails if a path or a serial cannot be read.
volume_ids() (
    ids=''
    for path; do
        if [ -b "$path" ]; then
            number=$(stat --dereference --format='0x%t 0x%T' -- "$path") || exit
            number=$((${number% *})):$((${number#* }))
        else
            # stat before coreutils 9 cannot split the number. makedev(3) has this layout.
            number=$(stat --dereference --format=%d -- "$path") || exit
            number=$((number >> 8 & 0xfff)):$((number & 0xff | number >> 12 & 0xfff00))
        fi
        ids="$ids $(volumes_below "/sys/dev/block/$number")" || exit
    done
    # shellcheck disable=SC2086 # a list of words
    set -- $ids
    [ $# = 0 ] || printf '%s\n' "$@" | LC_ALL=C sort -u | paste -s -d ,
)

# Follows a device in sysfs through partitions, LVM, RAID and encryption.
volumes_below() {
    if [ -e "$1/partition" ]; then
        volumes_below "$1/.."
    elif [ -e "$1/device/serial" ]; then
        sed -n 's/^vol-\{0,1\}\([0-9a-f]\{8,\}\) *$/vol-\1/p' "$1/device/serial"
    else
        for lower in "$1"/slaves/*; do
            [ ! -e "$lower" ] || volumes_below "$lower" || return $?
        done
    fi
}
