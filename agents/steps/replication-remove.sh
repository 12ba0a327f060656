# SPDX-License-Identifier: GPL-2.0-or-later
# The data works only with its password and its settings, so a removal keeps these here.
pg_kept=/etc/ocf-aws/removed

control_database() {
    runuser -u postgres -- env --chdir=/ "$programs/pg_ctl" -D "$pg_data" --timeout=3600 "$1" >/dev/null
}

if is_removing && grep -qsxF "data=$pg_data" /etc/ocf-aws/postgresql.conf; then
    is_looking || ! cib_has "/resources//primitive[@id='db' or @id='db-copy']" ||
        fail "the cluster still has a replicated database; delete it first"
    # The cluster stops it before this, unless it has never got it.
    ! has_data || { ! is_looking && ! control_database status; } || change "~ database in $pg_data: stops" control_database stop
    # Corosync would not start with the drop-in but without the settings.
    plan_deletion /etc/systemd/system/corosync.service.d/postgresql.conf
    queue systemctl daemon-reload
    for file in postgresql.password postgresql.conf; do
        ! has_data || [ ! -e "/etc/ocf-aws/$file" ] ||
            plan_file "$pg_kept/$file" 600 "$(cat "/etc/ocf-aws/$file")" "for a later setup with this data"
    done
    ! has_data || plan_file "$left_identity" 600 "$(identity_of "$pg_data" "$pg_data")" "to recognize this data under another name"
    plan_deletion /etc/ocf-aws/postgresql.had-data /etc/ocf-aws/postgresql.password /etc/ocf-aws/postgresql.conf
    note "the data stays in $pg_data"
fi
