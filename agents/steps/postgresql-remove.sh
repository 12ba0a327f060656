# SPDX-License-Identifier: GPL-2.0-or-later
# plan_link_deletion PORT: another database of the cluster may have got the port since.
plan_link_deletion() {
    [ -e "/etc/tmpfiles.d/ocf-aws-postgresql-$1.conf" ] || return 0
    own_ids="@id='${prefix}postgres'"
    # The plan is made while the cluster still has the replicated database.
    [ "$data" != replication ] || ! is_looking || own_ids="@id='db' or @id='db-copy'"
    ! cib_has "/resources//primitive[starts-with(@type, 'pgsql') or @provider='aws' and @type='postgresql'][not($own_ids)]
        [*/nvpair[@name='pgport']/@value='$1' or ($1=5432 and not(*/nvpair[@name='pgport']))]" || return 0
    [ ! -L "/tmp/.s.PGSQL.$1" ] || plan_deletion "/tmp/.s.PGSQL.$1"
    plan_deletion "/etc/tmpfiles.d/ocf-aws-postgresql-$1.conf"
}

! is_removing || plan_link_deletion "$port"
