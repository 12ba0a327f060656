# SPDX-License-Identifier: GPL-2.0-or-later
create_database() {
    if [ -n "$import" ]; then
        [ -d "$import/mysql" ] || fail "$import is no data directory of MariaDB; correct --import"
        [ -z "$(find /proc/[0-9]*/cwd -maxdepth 0 -lname "$(realpath "$import")" 2>/dev/null)" ] ||
            fail "a process uses $import; stop the database"
        cp -a "$import" "$new"
    else
        install -d -o "$service_user" -g "$service_user" -m 700 "$new"
        runuser -u "$service_user" -- env --chdir=/ \
            mysql_install_db --no-defaults --auth-root-socket-user="$service_user" --datadir="$new" --skip-test-db --skip-name-resolve >/dev/null
    fi
}
[ -e "$directory/my.cnf" ] || install -m 644 my.cnf "$directory"
create_once "$directory/mariadb" create_database
echo "on the active node, connect with: mysql --defaults-file=$directory/my.cnf"
