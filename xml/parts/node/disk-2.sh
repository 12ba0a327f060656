# SPDX-License-Identifier: GPL-2.0-or-later
need drbdadm drbd-utils
need parted parted
modprobe drbd || fail "the kernel of $node has no module drbd; install it"
[ "$(uname -n)" = "$node" ] || fail "DRBD knows a node by its host name, which is $(uname -n); change it to $node"
for entry in $disk; do
    [ "${entry%%=*}" != "$node" ] || volume=${entry#*=}
done
# The names of NVMe devices change between boots.
case $volume in vol-*) volume=/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_vol${volume#vol-} ;; esac
[ -b "$volume" ] || fail "there is no $volume on $node; attach the volume, or correct --disk"
check=/dev/disk/by-partlabel/${prefix}check data=/dev/disk/by-partlabel/${prefix}drbd
mountpoint -q "$directory" || [ -z "$(ls -A "$directory" 2>/dev/null)" ] ||
    fail "the disk would hide the files in $directory; move them away, and name their new place with --import"

# Succeeds only if wipefs has read a device and found no signature.
is_blank() {
    signatures=$(wipefs --no-act --noheadings --output TYPE "$1") && [ -z "$signatures" ]
}

# Databases on raw devices leave no signature. A new volume of EBS reads as zeros, or if it is encrypted
# as random bytes, which cannot be compressed.
looks_new() {
    size=$((16 << 20))
    cmp -s -n "$size" "$1" /dev/zero || [ "$(head -c "$size" "$1" | gzip -1 | wc -c)" -gt "$size" ]
}

is_disk_up() {
    drbdadm role "$name" 2>/dev/null | grep -q 'Primary\|Secondary'
}

secret_lines='^ *\(cram-hmac-alg\|shared-secret\) '

# Earlier versions of ocf-aws ran the handler directly. Such a file is replaced, also while DRBD runs.
settings_of() {
    sed -e '/^ *#/d' -e "/$secret_lines/d" -e 's|"/usr/libexec/ocf-aws/drbd-fence-peer |"|' "$1"
}

if grep -q '^version: 8' /proc/drbd; then file=drbd-8.4.conf; else file=drbd.conf; fi
[ ! -e "/etc/drbd.d/$name.res" ] || [ "$(settings_of "$file")" = "$(settings_of "/etc/drbd.d/$name.res")" ] ||
    fail "/etc/drbd.d/$name.res differs from $file; remove it if DRBD does not use it, or choose another --name"
if is_blank "$volume"; then
    [ ! -e "$data" ] || fail "another volume than $volume has the partition $data; correct --disk, or detach that volume"
    looks_new "$volume" || fail "$volume has data of an unknown kind, and is unchanged; give a new volume," \
        "or erase this one by: dd if=/dev/zero of=$volume bs=1M count=16"
    parted --script "$volume" mklabel gpt mkpart "${prefix}check" 1MiB 33MiB mkpart "${prefix}drbd" 33MiB 100%
    udevadm settle
fi
[ "$(lsblk --noheadings --output PARTLABEL "$volume" | xargs)" = "${prefix}check ${prefix}drbd" ] ||
    fail "$volume has data ($(echo "$signatures" | xargs)), and is unchanged; give an empty volume"
! is_blank "$check" || mkfs.ext4 -q "$check"

# A disk keeps its secret, or goes on without one. The cluster tells a replaced node whether there is one.
settings=/etc/drbd.d/$name.res
rm -f "$settings.new"
{ [ ! -e "$settings" ] || sed -n "/$secret_lines/p" "$settings"; } |
    (umask 077 && sed '/^ *net {$/r /dev/stdin' "$file" >"$settings.new")
sync "$settings.new"
mv -f "$settings.new" "$settings"
if ! is_configured && is_blank "$data"; then
    # An earlier disk of this name may have left its hash.
    [ "$node" != "$first_node" ] || crm_attribute --type crm_config --name "$name-secret-hash" --delete >/dev/null
    /usr/libexec/ocf-aws/drbd-secret "$name" "$PWD/drbd-secret"
elif grep -qFf drbd-secret "$settings"; then
    # A cluster that was built anew lacks the hash.
    /usr/libexec/ocf-aws/drbd-secret "$name" "$PWD/drbd-secret"
elif ! grep -q "$secret_lines" "$settings"; then
    hash=$(crm_attribute --type crm_config --name "$name-secret-hash" --query --quiet --default=none)
    [ "$hash" = none ] || /usr/libexec/ocf-aws/drbd-secret "$name" "$PWD/drbd-secret"
fi

mkdir -p "$directory"
if is_blank "$data"; then
    # An empty volume is no restored one.
    rm -f "/var/lib/ocf-aws/drbd-$name.volume"
    # Without --force DRBD takes the random bytes of a new encrypted volume for data.
    drbdadm create-md --force "$name" </dev/null
fi
is_configured || is_disk_up || drbdadm up "$name"
