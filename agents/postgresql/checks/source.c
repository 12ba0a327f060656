/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find what in the files of a replicated database would keep it from starting, or from following.
 */
#include "checks/subject.h"

/*
 * The last entry of a setting counts. A slot exists only on the node that was active when somebody
 * made it. Each form of the agent's file has a setting, so it shows here if it is included.
 */
#define SOURCE_QUERY                                                                               \
    "WITH last AS (SELECT DISTINCT ON (lower(name)) * FROM pg_file_settings "                      \
    "WHERE lower(name) IN ('primary_conninfo', 'primary_slot_name') "                              \
    "ORDER BY lower(name), seqno DESC) "                                                           \
    "SELECT lower(name) || ' in ' || sourcefile FROM last "                                        \
    "WHERE setting <> '' AND sourcefile <> '%1$s' "                                                \
    "UNION ALL SELECT 'include_if_exists' "                                                        \
    "WHERE (pg_stat_file('%1$s', true)).size > 0 "                                                 \
    "AND NOT EXISTS (SELECT FROM pg_file_settings WHERE sourcefile = '%1$s') LIMIT 1"

/* See passive_show_rules(). A file that a rule names is in the data directory for a takeover. */
static const char passive_query[] =
    "SELECT 'pg_hba.conf:' || line_number - (SELECT min(line_number) FROM pg_hba_file_rules "
    "WHERE type = 'host' AND database = '{all}' AND user_name = '{all}') "
    "FROM pg_hba_file_rules WHERE error IS NOT NULL AND (pg_stat_file(substring(split_part(error, "
    "regexp_replace(current_setting('hba_file'), '[^/]*$', ''), 2) FROM '^[^\"]+'), true)).size "
    "IS NULL LIMIT 1";

int
check_source(const struct subject *db, struct findings *ret, struct err *e)
{
    const bool is_passive = is_passive_node(db);
    OCF_ROWS struct rows *rows = nullptr;

    TRY(subject_ask(db, PATH(SOURCE_QUERY, SOURCE_FILE(&db->server)), &rows, e));
    if (is_passive && rows_count(rows) == 0) {
        rows_done(&rows);
        TRY(subject_ask(db, passive_query, &rows, e));
    }
    if (rows_count(rows) > 0 && is_passive) {
        report_wrong_place(db, rows_get(rows, 0, 0), ret);
    } else if (rows_count(rows) > 0) {
        FINDING(ret, "database-would-not-follow", "resource", db->id, "database", db->node, "place",
                rows_get(rows, 0, 0), "shared", "1");
    }
    return is_passive ? check_start(db, ret, e) : 0;
}
