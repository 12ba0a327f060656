# SPDX-License-Identifier: GPL-2.0-or-later
create_metadata() {
    # drbdadm itself fails for a partition that is missing.
    [ ! -e "$partition" ] || is_blank "$partition" || return 0
    # An empty record says that the volume is no restored one, whichever id its other partition has.
    write_file "/var/lib/ocf-aws/drbd-$name.volume" 644 ''
    # Without --force DRBD takes the random bytes of a new encrypted volume for data.
    drbdadm create-md --force "$name" </dev/null
}

if [ -n "$is_new_volume" ] || { ! is_disk_up && is_blank "$partition"; }; then
    change "+ metadata of DRBD on $partition" create_metadata
fi
if ! is_configured; then
    if [ -n "$is_disk_stopping" ] || ! is_disk_up; then
        change "~ DRBD $name: starts" drbdadm up "$name"
    elif [ "$(drbdadm cstate "$name")" = StandAlone ]; then
        # DRBD gives up after a wrong secret.
        change "~ DRBD $name: connects" drbdadm adjust "$name"
    fi
fi
