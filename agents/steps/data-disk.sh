# SPDX-License-Identifier: GPL-2.0-or-later
# await_disks PATTERN SECONDS
await_disks() {
    limit=$(($(date +%s) + $2))
    until disks=$(drbdadm dstate "$name" 2>&1) && echo "$disks" | grep -qxE "$1"; do
        [ "$(date +%s)" -lt "$limit" ] ||
            fail "the disks are \"$disks\"; check that aws.sh has run, which opens their port; see: drbdadm status"
        sleep 1
    done
}

# copy_import TARGET: no user can reach the copy while root writes it.
copy_import() {
    mkdir "$directory/$incomplete/copy"
    importer copy "$directory/$incomplete/copy" >"$directory/.ocf-aws-import"
    mv -T "$directory/$incomplete/copy" "$1"
}

require_content() {
    [ -z "$content" ] || disk_entries | cut -d / -f 2 | grep -qxF "$content" ||
        fail "the disk has files, but no directory $content, so they may be of another service. Give new volumes, or erase" \
            "these by running on each node: $how_to_discard && $how_to_forget"
}

# plan_filling FUNCTION [DIRECTORY]: the function fills an empty disk, which then has that directory.
plan_filling() {
    filler=$1 content=${2-}
    ! is_configured || return 0
    if has_data; then
        require_content
        note "$name serves the data that the disk has"
    else
        change "+ $directory/$content: ${import:+a copy of }${import:-new}"
    fi
}

# plan_adoption FUNCTION [LINE]: the function fits a disk that has data to the options, or refuses it.
plan_adoption() {
    adopter=$1
    is_configured || [ $# = 1 ] || ! has_data || change "$2"
}

fill_disk() {
    if has_data; then
        [ -z "$import" ] || require_current_copy
        require_content
        "$adopter"
        return 0
    fi
    [ -z "$import" ] || [ -n "$must_copy" ] || fail "the copy on the disk is incomplete; run this again"
    install -d -o root -g root -m 755 "$directory/"
    # The disk is empty, or has what an interrupted run has left.
    find "$directory/" -xdev -mindepth 1 ! -path "$directory/$incomplete" ! -path "$directory/lost+found*" -delete
    install -d -m 700 "$directory/$incomplete"
    sync --file-system "$directory"
    "$filler"
    sync --file-system "$directory"
    rm -r "${directory:?}/$incomplete"
}

release_disk() {
    ! is_disk_mounted || umount "$directory"
    drbdadm secondary "$name"
}

prepare_disk() (
    echo "waiting until both disks are up to date"
    await_disks UpToDate/UpToDate 86400
    trap release_disk EXIT
    trap 'exit 1' HUP INT TERM
    drbdadm primary "$name"
    signatures=$(wipefs --no-act --noheadings --output TYPE "$drbd_device")
    [ -n "$signatures" ] || mkfs.ext4 -q "$drbd_device"
    require_free_directory
    is_disk_mounted || mount "$drbd_device" "$directory"
    fill_disk
    [ -z "$regions" ] || write_time
    # The labels are on the disk, which is mounted only here until the cluster starts the service.
    if command -v selinuxenabled >/dev/null && selinuxenabled; then
        restorecon -R "$directory"
    fi
    trap - EXIT
    release_disk
)

filler=true adopter=true content=''
if ! is_configured; then
    require_free_directory
    # The preparation may yet stop a unit that uses the source.
    [ -z "$import" ] || { ! is_prepared && [ -n "$service_units$service_unit" ]; } || importer unused
    [ -z "$must_copy" ] || importer check
    disks=Inconsistent/Inconsistent
    if is_prepared; then
        await_disks '(Inconsistent|UpToDate|Outdated)/(Inconsistent|UpToDate|Outdated)' 60
        [ "$disks" != Inconsistent/Inconsistent ] || [ "$(wipefs --no-act --noheadings --output TYPE "$partition")" = drbd ] ||
            fail "the disk has data, but neither copy is known to be complete; choose one by: drbdadm primary --force $name"
    fi
    # Two new disks have nothing to copy.
    if [ -z "$(disk_entries)" ]; then
        [ "$disks" != Inconsistent/Inconsistent ] ||
            change "~ DRBD $name: both empty disks count as up to date" drbdadm new-current-uuid --clear-bitmap "$name/0"
        change "+ file system on $drbd_device"
    fi
    queue prepare_disk
fi
