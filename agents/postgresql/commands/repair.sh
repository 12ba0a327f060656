# SPDX-License-Identifier: GPL-2.0-or-later
# --- ocf-aws repair -------------------------------------------------------------------------------

name_restriction() {
    echo "This admits the role replicator only from $(admitted_addresses | xargs)."
    echo "A backup job that uses this role from elsewhere will fail."
}

has_broken_role() {
    is_running && [ ! -e "$data/standby.signal" ] || return 1
    role=$(check_role) || exit
    [ "$role" != usable ]
}

# A migration and a broken role are urgent, and do not wait for the operator's consent to new access rules.
repair() {
    if is_copy "$copy"; then
        migrate
        return 0
    fi
    read_settings
    if cluster_runs; then
        if [ -L "$copy" ] && ! uses_installed_programs; then
            migrate
            return 0
        fi
        checks=$(find_in_cib "//clone[contains(@id, 'volume-clone')][.//*[@name='device']/@value='${data%/*}']")
        for clone in db-clone $(echo "$checks" | sed -n 's/.*<clone .*id="\([^"]*\)".*/\1/p'); do
            # shellcheck disable=SC2046 # names of nodes
            confine "$clone" $(for node in $nodes; do echo "${node%%=*}"; done)
        done
    fi
    if has_broken_role; then
        repair_role
    else
        read_password
        is_restricted || need consent:restrict name_restriction
        secure
    fi
}
