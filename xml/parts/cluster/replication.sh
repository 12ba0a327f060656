# SPDX-License-Identifier: GPL-2.0-or-later
if ! is_configured && ! is_removing; then
    [ -z "$must_copy" ] || fail "$import has not been copied to $pg_data; run node.sh on each node"
    /usr/libexec/ocf-aws/postgresql can-hand-over
    change "~ database in $pg_data: stops, for the cluster to start it" /usr/libexec/ocf-aws/postgresql hand-over
fi
