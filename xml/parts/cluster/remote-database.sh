# SPDX-License-Identifier: GPL-2.0-or-later
# An earlier run may have ended after it had added the resources.
if ! is_removing; then
    is_new=$(/usr/libexec/ocf-aws/postgresql is-new)
    if [ "$is_new" = no ]; then
        is_configured || note "this region stays passive, because its database has served before. To make it the active one," \
            "run afterwards: ocf-aws take-over db"
    elif [ "$node" = "$first_node" ]; then
        change "+ ticket: this region becomes the active one" /usr/libexec/ocf-aws/postgresql begin
    else
        note "no region has been active yet; run this on $first_node, too"
    fi
fi
