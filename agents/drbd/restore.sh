# SPDX-License-Identifier: GPL-2.0-or-later
# --- restored volumes -----------------------------------------------------------------------------
# These functions are about the DRBD resource $name of the configuration $drbdconf.

records=/var/lib/ocf-aws

# Sets $volume to the id of the volume below DRBD, or to nothing.
read_volume() {
    lower=$(drbdadm --config-file "$drbdconf" sh-ll-dev "$name") || return 1
    # shellcheck disable=SC2086 # a list of devices
    volume=$(volume_ids $lower)
}

# A snapshot that is attached beside the volume has the same labels, and udev may point the path at either.
may_have_twin() {
    labels=$(lsblk --raw --noheadings --output PARTLABEL) || return 0
    [ "$(echo "$labels" | grep -cxF "${lower##*/by-partlabel/}")" -gt 1 ]
}

# The partition of the volume check, after read_volume. An empty file on it has the id of the volume in its name,
# so a snapshot takes that id along.
check_partition() {
    case $lower in */by-partlabel/*drbd) echo "${lower%drbd}check" ;; esac
}

# Prints the id in the name of that file, or nothing. The partition need not be mounted.
read_stamp() {
    [ -e "$(check_partition)" ] || return 0
    entries=$(debugfs -c -R 'ls -p /' "$(check_partition)" 2>/dev/null) && [ -n "$entries" ] || return 1
    echo "$entries" | sed -n 's|^/[1-9].*/\.ocf-aws-\(vol-[^/]*\)/.*|\1|p' | head -n 1
}

# Sets $recorded to the id of the volume that had the data, or to nothing. A newly installed node asks the volume.
read_record() {
    if [ -e "$records/drbd-$name.volume" ]; then
        read -r recorded <"$records/drbd-$name.volume"
    else
        recorded=$(read_stamp)
    fi
}

# Sets $self_restored to yes or no, and fails if that is unknown.
compare_volume() {
    self_restored=no recorded=''
    read_volume || return 1
    [ -n "$volume" ] || return 0
    read_record || return 1
    [ -n "$recorded" ] && [ "$volume" != "$recorded" ] || return 0
    if may_have_twin; then
        # A running disk still has the volume that its start has checked.
        drbdadm --config-file "$drbdconf" role "$name" 2>/dev/null | grep -qE '^(Primary|Secondary)'
    else
        self_restored=yes
    fi
}

record_volume() {
    read_volume && ! may_have_twin || return 1
    # Xen shows no id, but the instance may get another type.
    [ -n "$volume" ] || return 0
    mkdir -p "$records" &&
        echo "$volume" | dd of="$records/drbd-$name.new" conv=fsync status=none &&
        mv -f "$records/drbd-$name.new" "$records/drbd-$name.volume" && sync "$records"
}
