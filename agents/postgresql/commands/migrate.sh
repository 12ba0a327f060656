# SPDX-License-Identifier: GPL-2.0-or-later
# --- from copies in /srv to the installed programs ------------------------------------------------

copy=/srv/postgresql-node.sh
# The copies are kept here, because operators may have changed more than the settings.
former=/etc/ocf-aws/former-copies

is_copy() {
    [ -f "$1" ] && [ ! -L "$1" ]
}

print_setting() {
    printf "%s='%s'\n" "$1" "$(printf %s "$2" | sed "s/'/'\\\\''/g")"
}

# The copy assigns its settings before its first function.
read_copy() {
    eval "$(sed '/^[a-z_]*() {$/,$d' "$copy")"
}

# Writes the settings and the password of the copy.
take_settings() (
    places="$own $replicated"
    read_copy
    [ "$own $replicated" = "$places" ] ||
        fail "Nothing was changed. $copy uses \"$own $replicated\", but the installed program uses \"$places\"." \
            --ja "何も変更していません。$copy は \"$own $replicated\" を使いますが、インストール済みのプログラムは \"$places\" を使います。"
    # The database uses the password in this file, which may be newer than that of the copy.
    in_use=$(as_postgres sed -n 's/^\*:\*:\*:replicator://p' "$own/pgpass" | sed 's/\\\(.\)/\1/g')
    password=${in_use:-$password}
    check_settings
    ! is_pair || [ -x "$(dirname "$(parameter pgctl)")/psql" ] ||
        fail "Nothing was changed. The resource db needs the parameter pgctl=$programs/pg_ctl." \
            --ja "何も変更していません。リソース db にパラメーター pgctl=$programs/pg_ctl が必要です。"
    install -d -m 755 "${settings%/*}"
    printf '%s\n' "$password" | write_file 600 "$password_file"
    for variable in nodes network active programs data promotion_s recovery_s; do
        eval "print_setting $variable \"\$$variable\""
    done | write_file 644 "$settings"
    [ "$password" != secret-of-replication ] ||
        say "note: the role replicator has the password of the manual's example; change it" \
            --ja "注意: ロール replicator のパスワードがマニュアルの例のままです。変更してください"
)

# A link keeps the path working for the cluster and for the operators' own procedures.
replace_by_link() {
    is_copy "$1" || return 0
    install -d -m 700 "$former"
    write_file 600 "$former/${1##*/}" <"$1"
    ln -sfn "$libexec/$2" "$1.new"
    mv -T "$1.new" "$1"
    sync "${1%/*}"
}

parameter() {
    crm_resource --resource db --get-parameter "$1" 2>/dev/null
}

uses_installed_programs() {
    # By this attribute, configure_pgsql() keeps the cluster from managing the database.
    maintenance=$(find_in_cib "//*[@id='db-clone-migrate']") || exit
    [ "$(parameter psql)" = "$libexec/postgresql-psql" ] && [ -z "$maintenance" ]
}

# The cluster would restart both databases for these changes. It does not if it finds them running with the
# new parameters, so they are probed again while they are in maintenance.
configure_pgsql() {
    trap 'say "The resource db-clone may be in maintenance. Do not end that; run again: $(verb repair)" \
        --ja "リソース db-clone がメンテナンスモードのままの可能性があります。解除せずに、再実行してください: $(verb repair)" >&2' EXIT
    trap 'exit 1' HUP INT TERM
    cibadmin --modify --xml-text '<clone id="db-clone"><meta_attributes id="db-clone-migrate" score="INFINITY">
        <nvpair id="db-clone-migrate-maintenance" name="maintenance" value="true"/></meta_attributes></clone>'
    settle
    cibadmin --modify --xml-text "<alert id=\"db-alert\" path=\"$libexec/postgresql-alert\"/>"
    cibadmin --modify --xml-text '<primitive id="db" provider="ocf-aws"/>'
    crm_resource --resource db --set-parameter psql --parameter-value "$libexec/postgresql-psql" >/dev/null
    crm_resource --resource db --refresh --force >/dev/null
    settle
    cibadmin --delete --xml-text '<meta_attributes id="db-clone-migrate"/>'
    trap - EXIT
}

migrate() {
    run_alone
    is_copy "$copy" || [ -e "$settings" ] || fail "There is nothing to migrate: this node has no $copy." \
        --ja "このノードには $copy がないため、移行は不要です。"
    if ! cluster_runs || ! is_managed; then
        fail "Nothing was changed. The migration needs the running cluster with the resource db; start it on this node." \
            --ja "何も変更していません。移行には、リソース db のあるクラスターが必要です。このノードで起動してください。"
    fi
    require_converted
    if is_copy "$copy"; then take_settings; fi
    read_settings
    is_pair || fail "There is nothing to migrate on three nodes." --ja "3 ノード構成では、移行は不要です。"
    begin_changes
    name=$(own_name)
    install_drop_in
    replace_by_link /srv/postgresql-two-nodes-psql.sh postgresql-psql
    replace_by_link /srv/postgresql-two-nodes-alert.sh postgresql-alert
    replace_by_link "$copy" postgresql
    if ! uses_installed_programs; then
        publish db-migrated "$name" true
        missing=$(for node in $nodes; do [ -n "$(value db-migrated "${node%%=*}")" ] || printf ' %s' "${node%%=*}"; done)
        if [ -n "$missing" ]; then
            say "$name uses the installed programs; to finish, run the same command on:$missing" \
                --ja "$name はインストール済みのプログラムに移行しました。次のノードでも同じコマンドを実行してください:$missing"
            return 0
        fi
        settle
        [ -n "$(active_node)" ] || fail "No database is active, so the resource db is unchanged. Run this again later." \
            --ja "稼働系のデータベースがないため、リソース db は変更していません。後で再実行してください。"
        configure_pgsql
        settle
    fi
    say "$name and the resource db use the installed programs" \
        --ja "$name とリソース db は、インストール済みのプログラムを使っています"
}
