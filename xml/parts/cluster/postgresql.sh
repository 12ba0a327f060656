# SPDX-License-Identifier: GPL-2.0-or-later
as_owner() {
    runuser -u "$service_user" -- env --chdir=/ "$@"
}

create_database() {
    if [ -n "$import" ]; then
        /usr/libexec/ocf-aws/postgresql copy-data "$import" "$new" "$clients"
    else
        install -d -o "$service_user" -g "$service_user" -m 700 "$new"
        as_owner "$programs/initdb" -D "$new" --data-checksums -E UTF8 --locale=C.UTF-8 \
            --auth-local=peer --auth-host=scram-sha-256 >/dev/null
        for network in $clients; do
            echo "host all all $network scram-sha-256"
        done | as_owner tee -a "$new/pg_hba.conf" >/dev/null
    fi
    printf '%s\n' "listen_addresses = '*'" "port = $port" "unix_socket_directories = '$sockets'" |
        as_owner tee -a "$new/postgresql.conf" >/dev/null
}
create_once "$directory/postgresql" create_database
