# SPDX-License-Identifier: GPL-2.0-or-later
pg_settings=/etc/ocf-aws/postgresql.conf pg_password=/etc/ocf-aws/postgresql.password

# setting_of FILE NAME: print the words of a setting in sorted order.
setting_of() {
    sed -n "s/^$2=//p" "$1" | xargs -n 1 | sort | xargs
}

require_same_database() {
    for key in nodes programs data remote replica ticket; do
        [ "$(setting_of "$pg_settings" "$key")" = "$(setting_of postgresql.conf "$key")" ] ||
            fail "the database has $key=$(setting_of "$pg_settings" "$key") in $pg_settings, which cannot change to" \
                "$(setting_of postgresql.conf "$key"). Give the former value; or remove the service," \
                "move $pg_data to $pg_aside on all nodes, and set it up again with import of the last active node's data"
    done
}

is_removed_database() {
    has_data && [ ! -e "$pg_settings" ] && grep -qsxF "data=$pg_data" "$pg_kept/postgresql.conf"
}

require_former_settings() {
    for key in nodes network active programs; do
        former=$(setting_of "$pg_kept/postgresql.conf" "$key")
        [ "$former" = "$(setting_of postgresql.conf "$key")" ] ||
            fail "the database in $pg_data was removed with $key=$former, and is unchanged.
  Set it up with the former value; clients and ip can change once the cluster has it.
  Or, if $first_node was the last active node, import it. Run on each node: $how_to_discard
  and then give import: $pg_aside"
    done
}

need /usr/lib/ocf/resource.d/aws/postgresql ocf-aws-postgresql
! is_removed_database || require_former_settings
new_settings=$(cat postgresql.conf)
if [ -e "$pg_settings" ]; then
    ! is_configured || require_same_database
    # The operator may have added this line.
    new_settings=$(cat postgresql.conf && sed -n '/^sources=/p' "$pg_settings")
fi

# A database keeps its password, also if the job has another one.
if has_data && [ -s "$pg_password" ]; then
    password_source=$pg_password
elif is_removed_database && [ -s "$pg_kept/postgresql.password" ]; then
    password_source=$pg_kept/postgresql.password
else
    password_source=$PWD/password
    [ -s password ] || [ ! -s "$pg_password" ] || password_source=$pg_password
    [ -s "$password_source" ] ||
        fail "no node that answers has the password of the database in $pg_password"
fi

if ! has_data; then
    place=$volume
    until [ -e "$place" ]; do place=$(dirname "$place"); done
    require_lasting volume "$volume" "$(findmnt --noheadings --raw --output MAJ:MIN --target "$place" | tail -n 1)"
fi
lines=$(printf '%s\n' "$new_settings" | /usr/libexec/ocf-aws/postgresql plan /dev/stdin "$password_source")
is_configured || require_free_port "$pg_data"
[ -z "$must_copy" ] || will_stop "$import" || importer unused

plan_file "$pg_password" 600 "$(cat "$password_source")" "the password for the replication"
plan_file "$pg_settings" 644 "$new_settings" "the settings of the replication"
! grep -qsxF "data=$pg_data" "$pg_kept/postgresql.conf" || plan_deletion "$pg_kept/postgresql.password" "$pg_kept/postgresql.conf"
plan_lines_of "$lines" /usr/libexec/ocf-aws/postgresql prepare
# An interrupted import still needs this record.
! grep -qsxF "data=$pg_data" "$left_identity" || plan_deletion "$left_identity"
