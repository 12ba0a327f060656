/* SPDX-License-Identifier: GPL-2.0-or-later */
/* List what only the active database has, because streaming replication does not copy it. */
#include "check/database.h"
#include "cluster/resources.h"

/*
 * The files show which databases have unlogged rows, so the others need no connection. An unlogged
 * relation has an initialization fork, which is empty unless the relation is an index.
 * Source: PostgreSQL's manual, "Database File Layout".
 */
static const char server_query[] =
    "WITH place(path) AS (SELECT 'base' UNION ALL SELECT format('pg_tblspc/%s/PG_%s_%s', oid, "
    "current_setting('server_version_num')::int / 10000, catalog_version_no) "
    "FROM pg_tablespace, pg_control_system()) "

    "SELECT 'slot', slot_name::text FROM pg_replication_slots "
    "WHERE slot_type = 'logical' AND NOT temporary "

    "UNION ALL SELECT 'database', translate(datname, chr(9) || chr(10), '?\?') FROM pg_database d "
    "WHERE EXISTS (SELECT FROM place, format('%s/%s/', path, d.oid) directory, "
    "pg_ls_dir(directory, true, false) file WHERE CASE WHEN file ~ '^[0-9]+_init$' "
    "THEN (pg_stat_file(directory || file, true)).size = 0 "
    "AND (pg_stat_file(directory || split_part(file, '_', 1), true)).size > 0 END) "

    "ORDER BY 1, 2";

/*
 * This judges by the size of a file. A query of the table would wait for its locks, and its plan
 * could run a function of the table's owner as a superuser.
 */
static const char tables_query[] =
    "SELECT 'tables', array_to_string((array_agg(name ORDER BY name))[1:10], ', ') "
    "|| CASE WHEN count(*) > 10 THEN ', ...' ELSE '' END, count(*) "
    "FROM pg_class c, translate(c.oid::regclass::text, chr(9) || chr(10), '?\?') name "
    "WHERE relpersistence = 'u' AND relkind = 'r' "
    "AND (pg_stat_file(pg_relation_filepath(c.oid), true)).size > 0 HAVING count(*) > 0";

static struct finding *
add_loss(const struct database *db, const char *what, const char *value, struct findings *ret)
{
    return FINDING(ret, "fact", "kind", "database-loss", "name", what, "value", value, "resource",
                   resource_id(db->resource));
}

static int
list_tables(const struct database *db, const char *name, struct findings *ret, struct err *e)
{
    OCF_BUF struct buf answer = BUF_INIT(CIB_OUTPUT_MAX);
    const char *row[DATABASE_COLUMNS];

    TRY(database_query_in(db->cib, db->resource, name, tables_query, db->deadline, &answer, e));
    for (char *rest = answer.data; database_next_row(&rest, row);) {
        if (strcmp(row[0], "tables") == 0) {
            struct finding *f = add_loss(db, "tables", row[1], ret);

            finding_set(f, "count", row[2]);
            finding_set(f, "in", name);
        }
    }
    return 0;
}

/* A database that refuses the connection does not keep the others from being listed. */
static void
list(const struct database *db, struct findings *ret, struct err *e)
{
    OCF_BUF struct buf answer = BUF_INIT(CIB_OUTPUT_MAX);
    const char *row[DATABASE_COLUMNS];

    if (database_query(db->cib, db->resource, server_query, db->deadline, &answer, e) < 0) {
        return;
    }
    for (char *rest = answer.data; database_next_row(&rest, row);) {
        struct err own = {};

        if (strcmp(row[0], "slot") == 0) {
            (void)add_loss(db, "slot", row[1], ret);
        } else if (strcmp(row[0], "database") == 0 && list_tables(db, row[1], ret, &own) < 0) {
            *e = own;
        }
    }
}

void
database_losses_list(const struct database *db, struct findings *ret)
{
    struct database limited = *db;
    struct err e = {};

    limited.deadline = deadline_cap(db->deadline, DATABASE_LIMIT_MS);
    list(&limited, ret, &e);
    finding_set(add_loss(db, "end", "", ret), "error", e.text);
}

void
database_losses_keep(const struct findings *before, struct findings *ret)
{
    for (size_t i = 0; i < before->n; i++) {
        if (database_is_fact(&before->items[i], "database-loss")) {
            (void)findings_add_copy(ret, &before->items[i]);
        }
    }
}
