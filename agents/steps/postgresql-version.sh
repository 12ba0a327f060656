# SPDX-License-Identifier: GPL-2.0-or-later
# Programs of another major version cannot start the database on the disk.
require_same_version() {
    data_version=$(disk_record postgresql/PG_VERSION) || fail "the version of the database on the disk cannot be read"
    [ -z "$data_version" ] || "$programs/pg_ctl" --version | grep -qE "\(PostgreSQL\) $data_version([^0-9]|\$)" ||
        fail "the disk has a database of PostgreSQL $data_version, but $programs lacks that version; correct programs," \
            "or run pg_upgrade first"
}

! has_data || require_same_version
