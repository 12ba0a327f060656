# SPDX-License-Identifier: GPL-2.0-or-later
directory_mark='# ocf-aws has written the paths below for '

# The settings may have passwords.
install_imported_settings() {
    printf '%s\n%s' "$directory_mark$directory/" "$imported_settings" | cat my.cnf - |
        install -g "$service_user" -m 640 /dev/stdin "$directory/my.cnf"
    [ -n "$tls_files" ] || return 0
    install -d -m 700 "$directory/mariadb-tls"
    printf %s "$tls_files" | while read -r setting path; do
        cp -RLT --remove-destination "$path" "$directory/mariadb-tls/$setting"
    done
    chgrp -R "$service_user" "$directory/mariadb-tls"
    chmod -R u=rwX,g=rX,o= "$directory/mariadb-tls"
}

create_database() {
    if [ -n "$import" ]; then
        copy_import "$directory/mariadb"
        install_imported_settings
        # The lists of binary logs may name the files of the original.
        find "$directory/mariadb" -maxdepth 1 -type f -name '*.index' -exec sed -i 's|^/.*/|./|' {} +
    else
        install -m 644 my.cnf "$directory"
        install -d -o "$service_user" -g "$service_user" -m 700 "$directory/mariadb"
        runuser -u "$service_user" -- env --chdir=/ mysql_install_db --no-defaults --auth-root-socket-user="$service_user" \
            --datadir="$directory/mariadb" --skip-test-db --skip-name-resolve >/dev/null
    fi
}

adopt_database() {
    adopt_port "$directory/my.cnf" port
    sed -i "s|^socket = /run/$name-mariadb/|socket = $run_directory/|" "$directory/my.cnf"
    adopt_paths "$directory/my.cnf" "$(sed -n "s|^$directory_mark\(.*\)/\$|\1|p" "$directory/my.cnf")"
}

! is_port_changing || require_mounted port
plan_filling create_database mariadb
plan_adoption adopt_database "~ $directory/my.cnf: port $port, and paths in $directory"
is_configured || note "on the active node, connect with: mysql --defaults-file=$directory/my.cnf"
