# SPDX-License-Identifier: GPL-2.0-or-later
if ! is_configured; then
    if is_prepared; then
        [ -z "$must_copy" ] || fail "$import has not been copied to $pg_data"
        /usr/libexec/ocf-aws/postgresql can-hand-over
    fi
    change "~ database in $pg_data: stops, for the cluster to start it" /usr/libexec/ocf-aws/postgresql hand-over
fi
