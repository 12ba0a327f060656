# SPDX-License-Identifier: GPL-2.0-or-later
# The cluster has a hash of the secret from the first node on, so a node with the files of another run of
# `setup` is noticed. A disk keeps its secret, and one that serves without a secret goes on so.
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
if [ "$known_hash" != none ]; then
    if ! is_known_secret "$used_secret"; then
        is_known_secret "$new_secret" || fail "the disk $name has another secret than $PWD/drbd-secret. Write the" \
            "shared-secret of $drbd_file on the other node into that file. If no node has the disk, run: crm_attribute" \
            "--name $name-secret-hash --delete"
        change "~ $drbd_file: the secret of the other node" give_secret "$new_secret"
    fi
elif echo "$used_secret" | grep -qxE '[A-Za-z0-9]{32,63}'; then
    change "+ property $name-secret-hash" give_secret "$used_secret"
elif [ -z "$used_secret" ] && ! is_configured; then
    echo "$new_secret" | grep -qxE '[A-Za-z0-9]{32,63}' ||
        fail "$PWD/drbd-secret must have 32 to 63 letters and digits; without that file, ocf-aws setup writes one"
    change "+ secret in $drbd_file, and property $name-secret-hash" give_secret "$new_secret"
elif [ ! -e "$drbd_file" ]; then
    note "the cluster knows no secret of $name; if the other node has one, run node.sh there, and then here again"
fi
