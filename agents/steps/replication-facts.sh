# SPDX-License-Identifier: GPL-2.0-or-later
pg_data=$volume/postgresql
# This name must be free on all nodes.
pg_aside=$pg_data.old-$(date +%Y%m%d-%H%M%S)
how_to_discard="mv -T $pg_data $pg_aside"

has_data() {
    [ -e "$pg_data/PG_VERSION" ]
}

import_record() {
    read_record "$pg_data/ocf-aws-import"
}
