# SPDX-License-Identifier: GPL-2.0-or-later
# Gives back the secrets that this node has of a service, so that the other nodes get the same.
give_drbd_secret() {
    used=$(sed -n 's/^ *shared-secret "\(.*\)";$/\1/p' "$drbd_file")
    known_hash=$(property "$name-secret-hash")
    case $known_hash in
    none) ! echo "$used" | grep -qxE '[A-Za-z0-9]{32,63}' || echo "$used" >result.drbd-secret ;;
    *) [ "$(echo "$used" | sha256sum)" != "$known_hash  -" ] || echo "$used" >result.drbd-secret ;;
    esac
}

case $data in
disk)
    step disk-facts
    ! is_own_drbd_file || give_drbd_secret
    ;;
replication)
    step replication-facts
    if [ -s /etc/ocf-aws/postgresql.password ]; then
        cp /etc/ocf-aws/postgresql.password result.password
    elif has_data && [ -s /etc/ocf-aws/removed/postgresql.password ]; then
        cp /etc/ocf-aws/removed/postgresql.password result.password
    fi
    ;;
esac
