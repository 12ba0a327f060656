# SPDX-License-Identifier: GPL-2.0-or-later
# --- the cluster ----------------------------------------------------------------------------------

# Returns whether a database is promoted. Pacemaker of SLES 15 calls the role Master.
has_promoted() {
    status=$(crm_mon --output-as=xml) || fail "crm_mon has failed: $status"
    echo "$status" | grep -E '<resource id="db(:[0-9]+)?" .* role="(Promoted|Master)"' | grep -q ' failed="false"'
}

# Prints the nodes that have an attribute, each with the value. The query fails if no node has it.
values() {
    attrd_updater --query --all --name "$1" 2>/dev/null |
        sed -n 's/^name="[^"]*" host="\([^"]*\)" value="\(..*\)"$/\1 \2/p'
}

value() {
    values "$1" | awk -v node="$2" '$1 == node { sub(/^[^ ]* /, ""); print }'
}

# Sets an attribute of a node that stays out of the CIB, and waits until it has reached the cluster.
publish() {
    attrd_updater --private --name "$1" --node "$2" --update "$3"
    for _attempt in $(seq 100); do
        [ "$(value "$1" "$2")" != "$3" ] || return 0
        sleep 0.1
    done
    fail "The cluster has not accepted the attribute $1 of $2"
}

withdraw() {
    [ -z "$(value "$1" "$2")" ] || attrd_updater --name "$1" --node "$2" --delete
}
