# SPDX-License-Identifier: GPL-2.0-or-later
for program in pg_ctl postgres psql initdb pg_controldata; do
    need "$programs/$program" PostgreSQL
done
need_user "$service_user"
# The data directories of the databases that stop with their units.
stopping=''
for unit in $units; do
    served=$(directory_of "$unit") || cannot_look "$unit"
    [ -n "$served" ] || continue
    ! is_active_here || [ "$served" = "$(realpath -m "${pg_data:-${directory-}/postgresql}")" ] || keep_units "$unit" "$served"
    files=$(find "$served/base" -ignore_readdir_race -printf '%f\n') || cannot_look "$unit"
    # The files of a new database have numbers below 16384.
    echo "$files" | awk '$0 + 0 >= 16384 { exit 1 }' || spare "$unit" "$served"
    stopping="$stopping $served "
done

will_stop() {
    case $stopping in *" $(realpath -m "$1") "*) ;; *) return 1 ;; esac
}

# require_free_port DIRECTORY: only the database in this directory may go on using the port.
require_free_port() {
    listeners=$(ss -Hltnp "sport = :$port" && ss -Hlxp src "/tmp/.s.PGSQL.$port")
    for pid in $(echo "$listeners" | grep -o 'pid=[0-9]*' | cut -d = -f 2); do
        served=$(readlink "/proc/$pid/cwd") || continue
        [ "$served" = "$(realpath -m "$1")" ] || will_stop "$served" ||
            fail "the process $pid in $served has the port $port, and is no unit of PostgreSQL; stop it"
    done
}

[ -d /var/log/postgresql ] ||
    change "+ directory /var/log/postgresql" install -d -o "$service_user" -g "$service_user" /var/log/postgresql
