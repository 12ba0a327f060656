# SPDX-License-Identifier: GPL-2.0-or-later
need /usr/lib/ocf/resource.d/aws/postgresql ocf-aws-postgresql
pg_data=$directory/postgresql
[ -z "$must_copy" ] || /usr/libexec/ocf-aws/postgresql can-import "$programs" "$import" "$clients"
# A database of an earlier version keeps its socket in /tmp.
if ! is_configured || cib_has "/resources//primitive[@id='${prefix}postgres']//nvpair[@name='socketdir'][@value='$sockets']"; then
    if [ ! -L "/tmp/.s.PGSQL.$port" ] || [ ! -e "/etc/tmpfiles.d/ocf-aws-postgresql-$port.conf" ]; then
        require_free_port "$pg_data"
        change "+ link /tmp/.s.PGSQL.$port to the socket, at each boot" /usr/libexec/ocf-aws/postgresql reserve-socket "$port"
    fi
fi
plan_port "$pg_data/postgresql.conf" port "${prefix}postgres"
! is_port_changing || plan_link_deletion "$former_port"
