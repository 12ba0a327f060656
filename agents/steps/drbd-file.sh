# SPDX-License-Identifier: GPL-2.0-or-later
first_port=7789
secret_lines='^ *\(cram-hmac-alg\|shared-secret\) ' place_lines='^ *\(device\|on\) '

places_of() {
    grep "$place_lines" "$1" | sort
}

# Earlier versions of ocf-aws ran the handler directly, or with other timeouts. Such a file is replaced, also while DRBD runs.
tuning_of() {
    sed -e '/^ *#/d' -e "/$secret_lines/d" -e "/$place_lines/d" -e 's|"/usr/libexec/ocf-aws/drbd-fence-peer |"|' \
        -e '/^ *fence-peer /s/ --\(dc-\)\{0,1\}timeout=[0-9]*//g' "$1"
}

# is_taken MINOR PORT
is_taken() {
    listeners=$(ss -Hltn "sport = :$2") || fail "the ports of $node cannot be listed"
    [ -n "$listeners" ] || [ -e "/sys/block/drbd$1" ] || echo "$other_disks" | grep -qE "(minor |/dev/drbd)$1\b|:$2\b"
}

# With a minor or a port in two files, drbdadm fails for all disks.
require_free_minor() {
    others=$(drbdadm sh-resources) || fail "drbdadm cannot read its configuration; correct what it has named"
    other_disks=''
    for other in $others; do
        if [ "$other" != "$name" ]; then
            other_disks="$other_disks $(drbdadm dump "$other")" || fail "drbdadm cannot read the disk $other; correct what it has named"
        elif [ ! -e "$drbd_file" ]; then
            fail "DRBD has another disk with the name $name; choose another name"
        fi
    done
    drbd_port=$((first_port + minor))
    is_taken "$minor" "$drbd_port" || return 0
    remedy='free them'
    for other in 7 6 5 4 3 2 1 0; do
        is_configured || is_taken "$other" $((first_port + other)) || remedy="give drbd-minor: $other"
    done
    fail "another disk or program on $node has $drbd_device or the port $drbd_port; $remedy"
}

install_drbd_file() {
    text=$({ [ ! -e "$drbd_file" ] || sed -n "/$secret_lines/p" "$drbd_file"; } | sed '/^ *net {$/r /dev/stdin' "$wanted_file")
    write_file "$drbd_file" 600 "$text"
}

plan_other_places() {
    if ! grep -qF "device $drbd_device;" "$drbd_file"; then
        ! is_configured || fail "the disk $name is not $drbd_device; correct $drbd_file"
        require_free_minor
    fi
    if ! is_configured; then
        plan_disk_stop
        is_disk_stopping=yes
    elif is_disk_up; then
        drbdadm cstate "$name" | grep -qxE 'WFConnection|Connecting|Unconnected|StandAlone' ||
            fail "the disk $name is connected by other addresses than those of Corosync, $nodes; correct $drbd_file"
    fi
    change "~ $drbd_file: $drbd_device between $nodes" install_drbd_file
    ! is_configured || ! is_disk_up || queue drbdadm adjust "$name"
}

[ "$(uname -n)" = "$node" ] || fail "DRBD knows a node by its host name, which is $(uname -n); change it to $node"
modprobe --dry-run drbd || fail "the kernel of $node has no module drbd; install it"
queue modprobe drbd
if [ -e /proc/drbd ]; then version=$(cat /proc/drbd); else version=$(modinfo drbd 2>&1) || version=''; fi
if echo "$version" | grep -q '^version: *8'; then wanted_file=drbd-8.4.conf; else wanted_file=drbd.conf; fi
is_disk_stopping=''
if [ ! -e "$drbd_file" ]; then
    require_free_minor
    change "+ $drbd_file: $drbd_device, TCP $drbd_port" install_drbd_file
elif ! is_own_drbd_file; then
    fail "$drbd_file belongs to another disk; choose another name"
elif [ "$(tuning_of "$wanted_file")" != "$(tuning_of "$drbd_file")" ]; then
    if ! is_configured || [ "$(places_of "$wanted_file")" != "$(places_of "$drbd_file")" ]; then
        fail "$drbd_file has other settings than these; make them the same, and run: drbdadm adjust $name
$(sed '/^ *#/d' "$wanted_file")"
    fi
    note "$drbd_file has other settings than a new disk would get, and stays as it is"
elif [ "$(places_of "$wanted_file")" != "$(places_of "$drbd_file")" ]; then
    plan_other_places
elif ! sed "/$secret_lines/d" "$drbd_file" | cmp -s - "$wanted_file"; then
    change "~ $drbd_file: the comments and the handler of this version" install_drbd_file
fi
