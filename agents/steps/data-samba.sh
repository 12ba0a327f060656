# SPDX-License-Identifier: GPL-2.0-or-later
add_user() {
    write_file "/etc/ocf-aws/$name.password" 600 "$(cat password)"
    cat password password | smbpasswd -c "$PWD/smb.conf" -s -a "$samba_user"
}

create_share() {
    if [ -n "$import" ]; then copy_import "$directory/data"; else install -d -o "$samba_user" -m 750 "$directory/data"; fi
    install -m 644 smb.conf "$directory"
    install -d -m 700 "$directory/samba"
    add_user
}

adopt_share() {
    users=$(pdbedit --configfile="$PWD/smb.conf" --list)
    if echo "$users" | grep -q "^$samba_user:"; then
        echo "$samba_user keeps the password that the disk has"
    else
        require_writable "$samba_user" "$directory/data"
        add_user
        echo "the former users can still log in; remove each by: smbpasswd -c $directory/smb.conf -x USER"
    fi
    adopt_port "$directory/smb.conf" 'smb ports'
    adopt_paths "$directory/smb.conf" "$(sed -n 's|^passdb backend = tdbsam:\(.*\)/samba/passdb.tdb$|\1|p' "$directory/smb.conf")"
}

is_configured || note "a new password of $samba_user goes to /etc/ocf-aws/$name.password"
! is_port_changing || require_mounted port
plan_filling create_share samba
plan_adoption adopt_share "~ $directory/smb.conf: port $port, paths in $directory, and the user $samba_user"
