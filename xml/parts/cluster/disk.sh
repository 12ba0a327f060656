# SPDX-License-Identifier: GPL-2.0-or-later
# await_disks PATTERN SECONDS
await_disks() {
    limit=$(($(date +%s) + $2))
    until state=$(drbdadm dstate "$name" 2>&1) && echo "$state" | grep -qxE "$1"; do
        [ "$(date +%s)" -lt "$limit" ] || fail "the disks are \"$state\"; run aws.sh, and node.sh on both nodes, with the same file drbd-secret; see: drbdadm status"
        sleep 1
    done
}

await_disks '(Inconsistent|UpToDate|Outdated)/(Inconsistent|UpToDate|Outdated)' 60
# Two new disks have nothing to copy.
if [ "$state" = Inconsistent/Inconsistent ]; then
    [ "$(wipefs --no-act --noheadings --output TYPE "/dev/disk/by-partlabel/${prefix}drbd")" = drbd ] ||
        fail "the disk has data, but neither copy is known to be complete; choose one by: drbdadm primary --force $name"
    drbdadm new-current-uuid --clear-bitmap "$name/0"
fi
echo "waiting until both disks are up to date"
await_disks UpToDate/UpToDate 86400
drbdadm primary "$name"
signatures=$(wipefs --no-act --noheadings --output TYPE "/dev/drbd$minor")
[ -n "$signatures" ] || mkfs.ext4 -q "/dev/drbd$minor"
mountpoint -q "$directory" || mount "/dev/drbd$minor" "$directory"

# create_once DIRECTORY FUNCTION: the function fills $new, which gets its name only when it is complete.
create_once() {
    [ ! -e "$1" ] || return 0
    new=$1.incomplete
    rm -rf "$new"
    "$2"
    sync --file-system "$new"
    mv -T "$new" "$1"
}
