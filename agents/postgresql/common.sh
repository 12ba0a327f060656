# SPDX-License-Identifier: GPL-2.0-or-later
# --- helpers --------------------------------------------------------------------------------------

become_postgres='runuser -u postgres'
postgres_home=~postgres

# The user postgres can put a link in the place of any of its files, so root opens none of them.
# The owner of a database can set its search_path, and any user can create a socket in /tmp.
as_postgres() {
    $become_postgres -- env --chdir=/ PGPASSFILE="$own/pgpass" PGOPTIONS="$session_options" \
        PGREQUIREPEER=postgres HOME="$postgres_home" "$@"
}

# make_directory PATH [GROUP MODE]: create a directory of the user postgres, who may own its parent.
make_directory() {
    (umask 022 && mkdir -p "$1")
    chown --no-dereference "postgres:${2-}" "$1"
    as_postgres chmod "${3-700}" "$1"
}

# Adds standard input to a file of the user postgres.
append() {
    as_postgres dd of="$1" oflag=append conv=notrunc,fsync status=none
}

# Creates a file for flock. Any user who can read it could hold the lock.
create_lock() {
    (umask 077 && : >>"$1")
    chmod 600 "$1"
}

is_empty() {
    [ ! -e "$1" ] || { [ -d "$1" ] && [ -z "$(ls -A "$1")" ]; }
}

major_version() {
    "$programs/pg_ctl" --version | sed 's/^[^0-9]*\([0-9]*\).*/\1/'
}

# Two nodes have the agent ocf:ocf-aws:pgsql, and three have ocf:aws:postgresql.
is_pair() {
    [ "$(echo "$nodes" | wc -w)" = 2 ]
}

is_own() {
    [ -n "$(ip -o address show to "$1")" ]
}

other_addresses() {
    hosts=''
    for node in $nodes; do
        is_own "${node#*=}" || hosts=$hosts${hosts:+,}${node#*=}
    done
    echo "$hosts"
}

# A file is only certain to survive a power loss, or to stay removed, once its directory is on disk.
create_durably() {
    # shellcheck disable=SC2016 # for the inner shell
    as_postgres sh -ec 'touch "$0"; sync "$0" "${0%/*}"' "$1"
}

remove_durably() {
    rm -f "$1"
    sync "${1%/*}"
}

# Gives the directories of the database the labels for which node.sh has added rules to SELinux.
restore_labels() {
    if command -v selinuxenabled >/dev/null && selinuxenabled; then
        restorecon -R -i "$data" "$own" "$state"
    fi
}

# Writes a line to a file of the user postgres. A line of the same length needs no free space.
overwrite() {
    echo "$2" | as_postgres dd of="$1" conv=notrunc,fsync status=none
}

sql() {
    query as_postgres "$programs/psql" -X -h /tmp -At -F ' ' -c "$1"
}

# This includes the files that the operator has installed before.
sync_set_up() {
    sync --file-system "$data" "$own" /etc/systemd/system
}

# Prints the command that a message recommends. ocf-aws takes the resource db for its service.
verb() {
    echo "ocf-aws $1 ${OCF_AWS_SERVICE:-db}"
}
