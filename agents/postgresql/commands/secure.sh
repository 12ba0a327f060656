# SPDX-License-Identifier: GPL-2.0-or-later
# --- the access rules of a database that exists ---------------------------------------------------

# A node with several interfaces may reach the others from another address than that in $nodes.
require_admitted_source() {
    for peer in $(other_addresses | tr , ' ') $remote; do
        route=$(ip -o route get "$peer") || fail "This node has no route to the node $peer. Add one." \
            --ja "ノード $peer へのルートがありません。追加してください。"
        from=$(echo "$route" | sed -n 's/.* src \([^ ]*\).*/\1/p')
        # An IPv6 address has several spellings, which ip compares.
        admitted_addresses | xargs -n 1 ip -o address show to | grep -qF " $from/" ||
            fail "This node reaches $peer from $from, which may not replicate. On all nodes, add that address to" \
                "sources= in $settings, and run: $(verb repair)" \
                --ja "$peer への接続元アドレス $from には、レプリケーションが許可されていません。全ノードで $settings の sources= にそのアドレスを追加し、次を実行してください: $(verb repair)"
    done
}

# Prints SQL for an array of the addresses in the argument.
address_array() {
    echo "'{$(echo "$1" | xargs | tr ' ' ,)}'::inet[]"
}

require_no_other_user() {
    strangers=$(sql "SELECT string_agg(DISTINCT coalesce(host(client_addr), 'the local socket'), ', ')
        FROM pg_stat_activity WHERE usename = 'replicator'
        AND (client_addr IS NULL OR client_addr <> ALL ($(address_array "$(admitted_addresses)")))")
    [ -z "$strangers" ] || fail "Nothing was changed. The role replicator is in use from $strangers. Give that" \
        "client a role of its own, or add its address to sources= in $settings on all nodes." \
        --ja "何も変更していません。ロール replicator は $strangers から使用中です。そのクライアントに専用のロールを用意するか、全ノードで $settings の sources= にアドレスを追加してください。"
}

# Moves the socket of a stopped database out of /tmp, and keeps its other ones.
move_socket() {
    ! as_postgres grep -qsi '^\s*unix_socket_directories' "$data/postgresql.auto.conf" ||
        fail "The socket cannot be moved. Move unix_socket_directories from postgresql.auto.conf to postgresql.conf." \
            --ja "ソケットを移動できません。unix_socket_directories を postgresql.auto.conf から postgresql.conf に移してください。"
    line=$(socket_setting)
    if [ -z "$line" ]; then
        directories=$(setting unix_socket_directories)
        kept=$(echo "$directories" | tr , '\n' | sed -E "\\#^\s*\"?(/tmp|(/var)?$sockets)/?\"?\s*\$#d; s/^/,/" | tr -d '\n')
        echo "unix_socket_directories = '$sockets$kept'" | append "$own/node.conf"
    fi
    reserve_socket 5432
}

# The link and the setting are on different volumes, of which only one may have been restored.
complete_socket_move() {
    [ -e "$own/node.conf" ] && [ -e "$data/PG_VERSION" ] && ! is_running || return 0
    [ "$(whether [ -L /tmp/.s.PGSQL.5432 ])" = "$(whether [ -n "$(socket_setting)" ])" ] || move_socket
}

# Prints the other nodes that do not answer over TLS.
without_tls() {
    for peer in $(other_addresses | tr , ' ') $remote; do
        as_postgres "$programs/psql" -Xw "$(origin "$peer") $tls_options" -c '' 2>/dev/null || printf ' %s' "$peer"
    done
}

reload_rules() {
    [ ! -e "$own/passive_hba.conf" ] || replace_file "$own/passive_hba.conf" "$(access_for_cluster)"
    as_postgres "$programs/pg_ctl" -D "$data" reload >/dev/null
    # Commits do not wait for the other region, which connects again.
    [ ! -e "$data/$tls_required" ] ||
        sql "SELECT pg_terminate_backend(pid) FROM pg_stat_replication JOIN pg_stat_ssl USING (pid)
            WHERE NOT ssl AND client_addr = ANY ($(address_array "$remote"))" >/dev/null
}

# PostgreSQL would keep its former rules, and only log the reason.
require_loadable_rules() {
    errors=$(sql "SELECT string_agg(format('line %s: %s', line_number, error), '; ') FROM pg_hba_file_rules
        WHERE error IS NOT NULL AND type IS NULL")
    [ -z "$errors" ] || fail "Nothing was changed. Correct $data/pg_hba.conf first: $errors" \
        --ja "何も変更していません。先に $data/pg_hba.conf を修正してください: $errors"
}

secure() {
    run_alone
    check_settings
    require_data_directory "$data"
    require_admitted_source
    if is_running; then
        require_no_other_user
        require_loadable_rules
    fi
    begin_changes
    missing=''
    if [ -n "$remote" ] && [ ! -e "$data/$tls_required" ]; then
        offer_tls
        # Any node may become the active one, so TLS is required only when all offer it.
        missing=$(without_tls)
        [ -n "$missing" ] || create_durably "$data/$tls_required"
    fi
    rules=$(other_rules)
    write_rules "$rules"
    if is_running; then reload_rules; else move_socket; fi
    say "the role replicator is admitted only from $(admitted_addresses | xargs)" \
        --ja "ロール replicator の接続元は $(admitted_addresses | xargs) に限定されています"
    [ -z "$missing" ] || say "TLS is not required yet; run this command on$missing, and then here again" \
        --ja "TLS はまだ必須ではありません。このコマンドを$missing で実行してから、ここで再実行してください"
    [ -n "$(socket_setting)" ] || say "the socket is still in /tmp; to move it, run while this node is a standby: $(verb rejoin)" \
        --ja "ソケットはまだ /tmp にあります。移動するには、このノードが待機系のときに実行してください: $(verb rejoin)"
}
