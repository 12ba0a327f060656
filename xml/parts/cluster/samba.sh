# SPDX-License-Identifier: GPL-2.0-or-later
create_share() {
    if [ -n "$import" ]; then copy_import "$directory/data"; else install -d -o "$samba_user" -m 750 "$directory/data"; fi
    install -m 644 smb.conf "$directory"
    install -d -m 700 "$directory/samba"
    cat password password | smbpasswd -c "$directory/smb.conf" -s -a "$samba_user"
}

is_configured || is_removing || has_data || [ -s password ] || fail "there is no $PWD/password; run ocf-aws setup again"
require_port "$directory/smb.conf" 'smb ports'
plan_filling create_share samba
