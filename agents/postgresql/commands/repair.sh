# SPDX-License-Identifier: GPL-2.0-or-later
# --- ocf-aws repair -------------------------------------------------------------------------------

name_restriction() {
    say "This admits the role replicator only from $(admitted_addresses | xargs)." \
        --ja "ロール replicator の接続元を $(admitted_addresses | xargs) に限定します。"
    say "A backup job that uses this role from elsewhere will fail." \
        --ja "他の場所からこのロールを使うバックアップジョブは、失敗するようになります。"
}

needs_role_repair() {
    is_running && [ ! -e "$data/standby.signal" ] || return 1
    role=$(check_role) || exit
    [ "$role" != usable ] || ! is_pgpass_current
}

# A migration, a broken role and a new password are urgent, and do not wait for the operator's consent to new access rules.
repair() {
    require_converted
    if is_copy "$copy"; then
        migrate
        return 0
    fi
    read_settings
    # The volume may have been restored from a snapshot that is older than the upgrade.
    if ! is_pair && [ -e "$own/node.conf" ] && ! includes_agent_settings; then
        begin_changes
        convert_files
        say "the settings of this node are converted, and the cluster starts its database within a minute" \
            --ja "このノードの設定を変換しました。クラスターが 1 分以内にデータベースを起動します"
        return 0
    fi
    if cluster_runs; then
        if is_pair && [ -L "$copy" ] && ! uses_installed_programs; then
            migrate
            return 0
        fi
        checks=$(find_in_cib "//clone[contains(@id, 'volume-clone')][.//*[@name='device']/@value='${data%/*}']")
        for clone in db-clone $(echo "$checks" | sed -n 's/.*<clone .*id="\([^"]*\)".*/\1/p'); do
            # shellcheck disable=SC2046 # names of nodes
            confine "$clone" $(for node in $nodes; do echo "${node%%=*}"; done)
        done
    fi
    read_password
    if needs_role_repair; then
        repair_role
    elif [ -e "$own/pgpass" ] && ! is_pgpass_current; then
        update_pgpass
    else
        is_restricted || need consent:restrict name_restriction
        secure
    fi
}
