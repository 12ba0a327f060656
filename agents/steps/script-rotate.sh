# SPDX-License-Identifier: GPL-2.0-or-later
# Gives a node the new secrets of the job. The active node is the first to run it.
replace_password() {
    write_file /etc/ocf-aws/postgresql.password 600 "$(cat password)"
    ocf-aws repair "$anchor" --yes
}

# DRBD asks for its secret only when it connects. The hash in the cluster tells apply which node has the new one.
replace_drbd_secret() {
    hash=$(sha256sum <drbd-secret)
    crm_attribute --type crm_config --set-name ocf-aws --name "$name-secret-hash" --update "${hash%% *}"
    /usr/libexec/ocf-aws/drbd-secret "$name" drbd-secret
}

replace_samba_password() {
    cat password password | smbpasswd -c "$directory/smb.conf" -s "$samba_user"
    write_file "/etc/ocf-aws/$name.password" 600 "$(cat password)"
}

case $data in
replication) change "~ /etc/ocf-aws/postgresql.password: a new password for the replication" replace_password ;;
disk)
    step disk-facts
    is_own_drbd_file || fail "$node has no $drbd_file; first apply the file"
    change "~ $drbd_file: a new shared secret" replace_drbd_secret
    [ "$service" != samba ] || ! is_disk_mounted ||
        change "~ /etc/ocf-aws/$name.password: a new password, which clients need at their next login" replace_samba_password
    ;;
esac
