# SPDX-License-Identifier: GPL-2.0-or-later
# --- a copy of another node's database ------------------------------------------------------------

# A tablespace is copied into this directory at its location, where the old one may still be.
staging=ocf-aws-incomplete

# Prints the connection string of the database at an address.
origin() {
    echo "host=$1 user=replicator dbname=postgres $patience"
}

# Sets $needed to a line "KIB OID DIRECTORY" for each tablespace of the database at an address, and
# "KIB 0 ." for its data directory. The sizes allow for some growth, and for the WAL of the copy.
measure_origin() {
    needed=$(query as_postgres "$programs/psql" -Xw "$(origin "$1")" -qAt -F ' ' -c "
        WITH RECURSIVE place(id, directory) AS (
            SELECT oid, format('%s/PG_%s_%s', pg_tablespace_location(oid),
                current_setting('server_version_num')::int / 10000, catalog_version_no)
            FROM pg_tablespace, pg_control_system() WHERE starts_with(pg_tablespace_location(oid), '/')
            UNION ALL SELECT 0, '.'
        ), file(id, path, size, isdir) AS (
            SELECT id, CASE id WHEN 0 THEN '.' ELSE format('pg_tblspc/%s/%s', id, split_part(directory, '/', -1)) END,
                CASE id WHEN 0 THEN 4 * pg_size_bytes(current_setting('wal_segment_size')) ELSE 0 END, true FROM place
            UNION ALL SELECT id, path || '/' || name, entry.size, entry.isdir
            FROM file, pg_ls_dir(CASE WHEN file.isdir THEN path END, true, false) name,
                pg_stat_file(path || '/' || name, true) entry
            WHERE name NOT IN ('pg_wal', 'pg_tblspc', 'pgsql_tmp', 'lost+found')
        ) SELECT ceil(sum(size) * 1.1 / 1024), id, directory FROM place JOIN file USING (id) GROUP BY id, directory") ||
        fail "The data is unchanged, because the database on $1 cannot be read." \
            --ja "$1 のデータベースを読めないため、データは変更していません。"
}

# Calls a function with the OID and the directory of each tablespace in $needed.
each_tablespace() {
    while read -r _ space_id space; do
        [ "$space_id" = 0 ] || "$1" "$space_id" "$space" </dev/null
    done <<E
$needed
E
}

# Prints a path, or the nearest directory above it that exists.
existing_part() {
    if [ -e "$1" ]; then echo "$1"; else existing_part "$(dirname "$1")"; fi
}

# Prints the directories outside a data directory that belong to it. Other versions may share their locations.
tablespaces_of() {
    [ -d "$1/pg_tblspc" ] || return 0
    as_postgres find -L "$1/pg_tblspc" -mindepth 2 -maxdepth 2 -name "PG_$(major_version)_*" -exec realpath {} +
}

check_tablespace() {
    case $2 in "${data%".$staging"}"/*)
        fail "The data is unchanged, because the tablespace in ${2%/*} is inside the data directory. Move it elsewhere." \
            --ja "テーブル空間 ${2%/*} がデータディレクトリ内にあるため、データは変更していません。別の場所に移してください。"
        ;;
    esac
    as_postgres test -w "$(existing_part "${2%/*}")" ||
        fail "The data is unchanged, because the user postgres cannot write the tablespace in ${2%/*}." \
            "Mount or create that directory, and give it to postgres." \
            --ja "ユーザー postgres がテーブル空間 ${2%/*} に書き込めないため、データは変更していません。そのディレクトリをマウントまたは作成し、所有者を postgres にしてください。"
    is_empty "$2" || tablespaces_of "$data" | grep -qxF "$(realpath "$2")" ||
        fail "The data is unchanged, because $2 has the tablespace of another or a former database. Move it away." \
            --ja "$2 に別の (または以前の) データベースのテーブル空間があるため、データは変更していません。退避してください。"
}

erase_staged() {
    as_postgres rm -rf "${2%/*}/$staging"
}

# fetch_database ADDRESS DIRECTORY
fetch_database() {
    # Links between regions are slow, and each byte is paid for.
    case " ${remote-} " in *" $1 "*) compression=server-gzip:1 ;; *) compression=none ;; esac
    set -- --dbname="$(origin "$1") tcp_user_timeout=60000 keepalives_count=60" -D "$2" --compress="$compression"
    while read -r _ space_id space; do
        space=$(printf %s "${space%/*}" | sed 's/=/\\=/g')
        [ "$space_id" = 0 ] || set -- "$@" --tablespace-mapping="$space=$space/$staging"
    done <<E
$needed
E
    as_postgres "$programs/pg_basebackup" --no-password -c fast "$@"
}

# The link comes first, because it tells the next attempt that the tablespace is ours.
place_tablespace() {
    as_postgres ln -sfT "${2%/*}" "$data/pg_tblspc/$1"
    as_postgres sync "$data/pg_tblspc"
    as_postgres mv -T "${2%/*}/$staging/${2##*/}" "$2"
    erase_staged "$@"
    as_postgres sync "${2%/*}"
}

# Makes the fetched database in $data that of this node. The former data must be gone.
adopt_fetched() {
    each_tablespace place_tablespace
    if is_pair; then
        record_end
        create_durably "$replicated"
    fi
    rm -f "$lock" "$rewinding" "$confirmed" "$alone"
    accept_volumes
}

# Fills the empty directory $data.
copy_database() {
    measure_origin "$1"
    each_tablespace check_tablespace
    each_tablespace erase_staged
    fetch_database "$1" "$data"
    adopt_fetched
}
