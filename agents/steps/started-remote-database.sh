# SPDX-License-Identifier: GPL-2.0-or-later
# An earlier run may have ended after it had added the resources.
if is_prepared || [ -e /etc/ocf-aws/postgresql.conf ]; then is_new=$(/usr/libexec/ocf-aws/postgresql is-new); else is_new=yes; fi
if [ "$is_new" != no ]; then
    change "+ ticket: this region becomes the active one, if its database is new" /usr/libexec/ocf-aws/postgresql begin
elif ! is_configured; then
    note "this region stays passive, because its database has served before. To make it the active one, run afterwards:" \
        "ocf-aws take-over db"
fi
