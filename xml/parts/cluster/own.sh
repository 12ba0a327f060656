# SPDX-License-Identifier: GPL-2.0-or-later
if [ ! -e "$directory/.ocf-aws-filled" ]; then
    # The user may have left links here, which root must not follow. cp opens the directory again when it ends.
    if [ -n "$import" ]; then
        install -d -o root -g root -m 700 "$directory"
        cp -a --remove-destination "$import/." "$directory"
    fi
    [ -z "$user" ] || chown -- "$user:" "$directory"
    sync --file-system "$directory"
    rm -f "$directory/.ocf-aws-filled"
    dd if=/dev/null of="$directory/.ocf-aws-filled" conv=excl status=none
fi
