/* SPDX-License-Identifier: GPL-2.0-or-later */
/* List what only the active database has, because streaming replication does not copy it. */
#include "checks/subject.h"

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

    "UNION ALL SELECT 'database', datname::text FROM pg_database d "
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
    "SELECT array_to_string((array_agg(name ORDER BY name))[1:10], ', ') "
    "|| CASE WHEN count(*) > 10 THEN ', ...' ELSE '' END, count(*) "
    "FROM pg_class c, concat(c.oid::regclass) name "
    "WHERE relpersistence = 'u' AND relkind = 'r' "
    "AND (pg_stat_file(pg_relation_filepath(c.oid), true)).size > 0 HAVING count(*) > 0";

static struct finding *
add_loss(const struct subject *db, const char *what, const char *value, struct findings *ret)
{
    return FINDING(ret, "fact", "kind", "database-loss", "name", what, "value", value, "resource",
                   db->id);
}

static int
list_tables(const struct subject *db, const char *name, struct findings *ret, struct err *e)
{
    OCF_SESSION struct session *session = nullptr;
    OCF_ROWS struct rows *rows = nullptr;

    TRY(subject_open(db, name, &session, e));
    TRY(sql_ask(session, tables_query, db->server.deadline, &rows, e));
    if (rows_count(rows) > 0) {
        struct finding *f = add_loss(db, "tables", rows_get(rows, 0, 0), ret);

        finding_set(f, "count", rows_get(rows, 0, 1));
        finding_set(f, "in", name);
    }
    return 0;
}

void
list_losses(const struct subject *db, struct findings *ret)
{
    OCF_ROWS struct rows *rows = nullptr;
    struct subject limited = *db;
    struct err e = {};

    limited.server.deadline = deadline_cap(db->server.deadline, QUERY_MS);
    const size_t n = subject_ask(&limited, server_query, &rows, &e) < 0 ? 0 : rows_count(rows);

    /* A database that refuses the connection does not keep the others from being listed. */
    for (size_t row = 0; row < n; row++) {
        struct err own = {};

        if (strcmp(rows_get(rows, row, 0), "slot") == 0) {
            (void)add_loss(db, "slot", rows_get(rows, row, 1), ret);
        } else if (list_tables(&limited, rows_get(rows, row, 1), ret, &own) < 0) {
            e = own;
        }
    }
    finding_set(add_loss(db, "end", "", ret), "error", e.text);
}

void
keep_losses(const struct subject *db, struct findings *ret)
{
    for (size_t i = 0; i < db->before->n; i++) {
        if (database_is_fact(&db->before->items[i], "database-loss")) {
            (void)findings_add_copy(ret, &db->before->items[i]);
        }
    }
}
