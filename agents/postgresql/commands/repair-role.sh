# SPDX-License-Identifier: GPL-2.0-or-later
# --- the role replicator and its password ---------------------------------------------------------
# The source of the password is $password_file. The role and $own/pgpass have copies of it.
# The dump of another cluster replaces the role's password, and one with --clean removes its rights. The
# standbys stay connected, so nothing would show that before the next failover.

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

is_pgpass_current() {
    [ "$(as_postgres grep -m 1 '^\*:\*:\*:replicator:' "$own/pgpass")" = "$(pgpass_line)" ]
}

# Prints "rejected" if this standby could not connect again, and otherwise "same" or "differs".
check_password() {
    if [ -e "$data/standby.signal" ] && ! ask "$(own_address)" -c SELECT >/dev/null 2>&1; then
        sql SELECT >/dev/null
        echo rejected
    elif password=$(cat "$password_file" 2>/dev/null) && is_pgpass_current; then
        echo same
    else
        echo differs
    fi
}

# is_accepted_by ADDRESS...: whether one of these databases accepts $password.
is_accepted_by() (
    # shellcheck disable=SC2030 # other logins use the file pgpass
    export PGPASSWORD="$password"
    for address; do
        ! ask "$address" -c SELECT >/dev/null 2>&1 || exit 0
    done
    exit 1
)

name_new_password() {
    say "The database does not accept the password in $password_file. This gives the role replicator that password." \
        --ja "データベースは $password_file のパスワードを受け付けません。ロール replicator をそのパスワードに変更します。"
    say "If you have replaced the password in the database, first write the new one into that file on all nodes." \
        --ja "データベース側でパスワードを変更した場合は、先に全ノードのそのファイルに新しいパスワードを書いてください。"
}

name_unknown_password() {
    say "No database accepts the password in $password_file, and this makes the standby use it." \
        --ja "どのデータベースも $password_file のパスワードを受け付けませんが、待機系がそれを使うように変更します。"
    say "If that password is right, first run this command on the active node. Otherwise correct the file." \
        --ja "そのパスワードが正しい場合は、先に稼働系ノードでこのコマンドを実行してください。正しくない場合は、ファイルを修正してください。"
}

# The record of prepare covers the password too. It comes first, because only pgpass shows an interruption.
use_password() {
    ! is_prepared_otherwise || record_prepared
    replace_file "$own/pgpass" "$(pgpass_line)"
}

update_pgpass() {
    run_alone
    check_settings
    # shellcheck disable=SC2046,SC2086 # lists of addresses
    is_accepted_by $(own_address) $(other_addresses | tr , ' ') $remote || need consent:password name_unknown_password
    begin_changes
    use_password
    say "this node uses the password in $password_file" --ja "このノードは $password_file のパスワードを使います"
}

repair_role() {
    run_alone
    check_settings
    [ "$(sql 'SELECT pg_is_in_recovery()')" = f ] || fail "Nothing was changed. Run this on the node with the active database." \
        --ja "何も変更していません。稼働系のノードで実行してください。"
    # A dump cannot be told from an operator who has replaced a leaked password.
    [ -z "$(sql "SELECT 1 FROM pg_authid WHERE rolname = 'replicator' AND rolpassword IS NOT NULL")" ] ||
        is_accepted_by "$(own_address)" || need consent:password name_new_password
    begin_changes
    create_replicator
    use_password
    said=$(check_role)
    [ "$said" = usable ] || fail "The role replicator is still $said. Check $data/pg_hba.conf." \
        --ja "ロール replicator の状態は変わりません: ${said}。$data/pg_hba.conf を確認してください。"
    say "the role replicator has the password and the rights that the nodes need" \
        --ja "ロール replicator のパスワードと権限を修復しました"
}
