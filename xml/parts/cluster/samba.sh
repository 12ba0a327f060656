# SPDX-License-Identifier: GPL-2.0-or-later
create_share() {
    if [ -n "$import" ]; then cp -a "$import" "$new"; else install -d -o "$samba_user" -m 750 "$new"; fi
}
create_once "$directory/data" create_share
[ -e "$directory/smb.conf" ] || install -m 644 smb.conf "$directory"
install -d -m 700 "$directory/samba"
pdbedit --configfile="$directory/smb.conf" --list | grep -q "^$samba_user:" ||
    cat password password | smbpasswd -c "$directory/smb.conf" -s -a "$samba_user"
