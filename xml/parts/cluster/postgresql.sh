# SPDX-License-Identifier: GPL-2.0-or-later
as_owner() {
    runuser -u "$service_user" -- env --chdir=/ "$@"
}

create_database() {
    pg_data=$directory/postgresql
    if [ -n "$import" ]; then
        PATH=$programs:$PATH /usr/libexec/ocf-aws/postgresql copy-data "$import" "$pg_data" "$clients"
        mv -T "$pg_data/ocf-aws-import" "$directory/.ocf-aws-import"
    else
        install -d -o "$service_user" -g "$service_user" -m 700 "$pg_data"
        as_owner "$programs/initdb" -D "$pg_data" --data-checksums -E UTF8 --locale=C.UTF-8 \
            --auth-local=peer --auth-host=scram-sha-256 >/dev/null
        for network in $clients; do
            echo "host all all $network scram-sha-256"
        done | as_owner tee -a "$pg_data/pg_hba.conf" >/dev/null
    fi
    printf '%s\n' "listen_addresses = '*'" "port = $port" "unix_socket_directories = '$sockets'" |
        as_owner tee -a "$pg_data/postgresql.conf" >/dev/null
}

[ -z "$must_copy" ] || /usr/libexec/ocf-aws/postgresql can-import "$programs" "$import" "$clients"
require_port "$directory/postgresql/postgresql.conf" port
plan_filling create_database postgresql
