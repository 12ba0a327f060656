# SPDX-License-Identifier: GPL-2.0-or-later
pg_data=$directory/postgresql

as_owner() {
    runuser -u "$service_user" -- env --chdir=/ "$@"
}

create_database() {
    if [ -n "$import" ]; then
        PATH=$programs:$PATH /usr/libexec/ocf-aws/postgresql copy-data "$import" "$pg_data" "$clients"
        mv -T "$pg_data/ocf-aws-import" "$directory/.ocf-aws-import"
    else
        install -d -o "$service_user" -g "$service_user" -m 700 "$pg_data"
        as_owner "$programs/initdb" -D "$pg_data" --data-checksums -E UTF8 --locale=C.UTF-8 \
            --auth-local=peer --auth-host=scram-sha-256 >/dev/null
        # A client on the active node has the service's address as its source.
        for network in samehost $clients; do
            echo "host all all $network scram-sha-256"
        done | as_owner tee -a "$pg_data/pg_hba.conf" >/dev/null
    fi
    echo "$clients_mark$clients" | as_owner tee -a "$pg_data/pg_hba.conf" >/dev/null
    printf '%s\n' "listen_addresses = '*'" "port = $port" "unix_socket_directories = '$sockets'" |
        as_owner tee -a "$pg_data/postgresql.conf" >/dev/null
}

adopt_database() {
    require_same_version
    adopt_port "$pg_data/postgresql.conf" port
    compare_rules echo
    [ -z "$edits" ] || replace_rules "$edits"
}

! is_changing programs || require_mounted programs
[ -z "$must_copy" ] || /usr/libexec/ocf-aws/postgresql can-import "$programs" "$import" "$clients"
[ "${formerly_admitted:-$admitted}" = "$admitted" ] || require_mounted clients
! is_port_changing || require_mounted port
plan_filling create_database postgresql
plan_adoption adopt_database "~ $pg_data: port $port, and the clients $clients"
