# SPDX-License-Identifier: GPL-2.0-or-later
pg_settings=/etc/ocf-aws/postgresql.conf pg_password=/etc/ocf-aws/postgresql.password

# setting_of FILE NAME: print the words of a setting in sorted order.
setting_of() {
    sed -n "s/^$2=//p" "$1" | xargs -n 1 | sort | xargs
}

require_same_database() {
    kept='agent nodes programs data remote replica ticket'
    # The standbys of three nodes replicate through the address.
    ! grep -qx agent=pgsqlms postgresql.conf || kept="$kept active"
    for key in $kept; do
        [ "$(setting_of "$pg_settings" "$key")" = "$(setting_of postgresql.conf "$key")" ] ||
            fail "the database has $key=$(setting_of "$pg_settings" "$key") in $pg_settings, which cannot change to" \
                "$(setting_of postgresql.conf "$key"). Run ocf-aws setup with the former value; or remove the service," \
                "move $pg_data away on all nodes, and set it up again with --import of the last active node's data"
    done
}

new_settings=$(cat postgresql.conf)
if [ -e "$pg_settings" ]; then
    ! is_configured || require_same_database
    # The operator may have added this line.
    new_settings=$(cat postgresql.conf && sed -n '/^sources=/p' "$pg_settings")
fi

# A database keeps its password, also if these files are of another run of `setup`.
if has_data && [ -s "$pg_password" ]; then
    password_source=$pg_password
else
    password_source=$PWD/password
    [ -s password ] || [ ! -s "$pg_password" ] || password_source=$pg_password
    [ -s "$password_source" ] ||
        fail "copy the file password to $PWD, from the directory or from $pg_password of a node that has the database"
fi

if ! has_data; then
    place=$volume
    until [ -e "$place" ]; do place=$(dirname "$place"); done
    require_lasting --volume "$volume" "$(findmnt --noheadings --raw --output MAJ:MIN --target "$place" | tail -n 1)"
fi
lines=$(printf '%s\n' "$new_settings" | /usr/libexec/ocf-aws/postgresql plan /dev/stdin "$password_source")
is_configured || require_free_port "$pg_data"
[ -z "$must_copy" ] || will_stop "$import" || importer unused

plan_file "$pg_password" 600 "$(cat "$password_source")" "the password for the replication"
plan_file "$pg_settings" 644 "$new_settings" "the settings of the replication"
plan_lines_of "$lines" /usr/libexec/ocf-aws/postgresql prepare
# After a removal the databases are as after a stop of the whole cluster.
if has_data && ! is_configured && [ ! -e "$pg_settings" ]; then
    change "~ database in $pg_data: examined as at a start of the cluster" /usr/libexec/ocf-aws/postgresql rejoin
fi
