# SPDX-License-Identifier: GPL-2.0-or-later
need /usr/bin/mysqld_safe 'the server of MariaDB'
need mysql_install_db 'the server of MariaDB'
need mysql 'the client of MariaDB'
need_user "$service_user"
for unit in $units; do
    served=$(directory_of "$unit") || cannot_look "$unit"
    [ -n "$served" ] || continue
    ! is_active_here || [ "$served" = "$(realpath -m "$directory/mariadb")" ] || keep_units "$unit" "$served"
    # The unit may be one of MySQL 8, whose tables have no .frm.
    files=$(find "$served" -ignore_readdir_race '(' -name '*.frm' -o -name '*.ibd' ')' -printf '%P\n') || cannot_look "$unit"
    ! printf %s "$files" | grep -qvE '^(mysql|performance_schema|sys)/' || spare "$unit" "$served"
done
plan_port "$directory/my.cnf" port "${prefix}mariadb"
