# SPDX-License-Identifier: GPL-2.0-or-later
# The cluster has a hash of the secret from the first node on, so a node with another one is noticed.
# A disk keeps its secret, and one that serves without a secret goes on so.
is_known_secret() {
    [ "$(echo "$1" | sha256sum)" = "$known_hash  -" ]
}

give_secret() {
    echo "$1" | /usr/libexec/ocf-aws/drbd-secret "$name" /dev/stdin
}

known_hash=$(property "$name-secret-hash")
used_secret='' new_secret=''
[ ! -e "$drbd_file" ] || used_secret=$(sed -n 's/^ *shared-secret "\(.*\)";$/\1/p' "$drbd_file")
[ ! -e drbd-secret ] || new_secret=$(cat drbd-secret)
line="~ $drbd_file: the shared secret"
if [ "$known_hash" != none ]; then
    if ! is_known_secret "$used_secret"; then
        is_known_secret "$new_secret" ||
            fail "no node that answers has the secret of the disk $name. If no node has the disk, run: crm_attribute" \
                "--name $name-secret-hash --delete"
        change "$line" give_secret "$new_secret"
    fi
elif [ -n "$new_secret" ] && { [ -z "$used_secret" ] || echo "$used_secret" | grep -qxE '[A-Za-z0-9]{32,63}'; }; then
    change "$line" give_secret "$new_secret"
fi
