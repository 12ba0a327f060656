# SPDX-License-Identifier: GPL-2.0-or-later
# --- the role replicator after a restored dump ----------------------------------------------------
# The dump of another cluster replaces its password, and one with --clean removes its rights. The standbys
# stay connected, so nothing would show that before the next failover.

# Prints "usable" if the role can do what a standby and a rewind need, and otherwise "unusable: REASON".
check_role() {
    if said=$(ask "$(own_address)" -c "SELECT rolreplication AND pg_has_role('pg_checkpoint', 'usage')
        FROM pg_roles WHERE rolname = current_user AND pg_read_binary_file('PG_VERSION') <> ''" 2>&1); then
        if [ "${said##*[!t]}" = t ]; then echo usable; else echo "unusable: it lacks a right"; fi
    else
        # A database that is being stopped says nothing about the role.
        sql SELECT >/dev/null
        echo "unusable: $said" | sed 's/psql: .* failed: //; q'
    fi
}

repair_role() {
    run_alone
    [ "$(sql 'SELECT pg_is_in_recovery()')" = f ] || fail "Nothing was changed. Run this on the node with the active database."
    # The standbys use this file, even if the operator has changed $password_file.
    password=$(as_postgres sed -n '/^\*:\*:\*:replicator:/{s///; s/\\\(.\)/\1/g; p; q}' "$own/pgpass")
    [ -n "$password" ] || fail "Nothing was changed. $own/pgpass has no password of replicator. Copy it from another node."
    begin_changes
    create_replicator
    said=$(check_role)
    [ "$said" = usable ] || fail "The role replicator is still $said. Check $data/pg_hba.conf."
    echo "the role replicator has the password and the rights that the nodes need"
}
