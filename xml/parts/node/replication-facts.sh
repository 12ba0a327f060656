# SPDX-License-Identifier: GPL-2.0-or-later
pg_data=$volume/postgresql
how_to_discard="mv -T $pg_data $pg_data.old"

has_data() {
    [ -e "$pg_data/PG_VERSION" ]
}

import_record() {
    read_record "$pg_data/ocf-aws-import"
}
