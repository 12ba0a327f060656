/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find what in the settings of a running server would keep it from starting again. */
#include "checks/subject.h"

#include <fcntl.h>
#include <sys/stat.h>

/*
 * pg_file_settings also has an error for a valid value that needs a restart. Reading that view sets
 * pending_restart for this connection, which tells the two apart.
 */
static const char reading_query[] = "SELECT FROM pg_file_settings WHERE seqno < 0";
static const char errors_query[] =
    "SELECT DISTINCT coalesce(sourcefile || ':' || sourceline, current_setting('config_file')) "
    "FROM pg_file_settings f WHERE error NOT LIKE '%without restarting%' AND NOT EXISTS "
    "(SELECT FROM pg_settings s WHERE lower(s.name) = lower(f.name) AND pending_restart) "
    "ORDER BY 1 LIMIT 5";

/* A library is the first of its candidates that exists, as in PostgreSQL's own search. */
static const char files_query[] = SETTINGS_IN_FILES
    ", next AS (SELECT name, coalesce(entry, boot_val) AS entry, place "
    "FROM pg_settings LEFT JOIN file ON key = name), "
    "library AS (SELECT place, coalesce(item[1], rtrim(item[2])) AS name "
    "FROM next, regexp_matches(entry, '\"([^\"]*)\"|([^, ][^,]*)', 'g') item "
    "WHERE name IN ('shared_preload_libraries', 'session_preload_libraries')), "
    "candidate AS (SELECT library.*, suffix, n, regexp_replace("
    "CASE WHEN library.name LIKE '%/%' THEN '' ELSE directory || '/' END || library.name, "
    "'^[$]libdir', setting) || suffix AS path "
    "FROM library, next, unnest(string_to_array(coalesce(nullif(entry, ''), '.'), ':')) "
    "WITH ORDINALITY d(directory, n), unnest(ARRAY['', '.so']) suffix, pg_config c "
    "WHERE next.name = 'dynamic_library_path' AND c.name = 'PKGLIBDIR' AND library.name <> ''), "
    "needed AS ((SELECT DISTINCT ON (place, name) path, place, false AS is_key FROM candidate "
    "ORDER BY place, name, (pg_stat_file(path, true)).isdir, suffix, n) "
    "UNION SELECT next.entry, coalesce(next.place, tls.place), name = 'ssl_key_file' "
    "FROM next, file tls WHERE tls.key = 'ssl' AND tls.entry ~* '^(on|t|y|1)' "
    "AND name ~ '^ssl_[a-z_]*_file$' AND next.entry <> '' "
    "UNION SELECT entry, place, false FROM file WHERE key = 'hba_file' "
    "UNION SELECT sourcefile, sourcefile, false FROM pg_file_settings WHERE sourcefile <> '') "
    "SELECT CASE WHEN path LIKE '/%' THEN '' ELSE current_setting('data_directory') || '/' END "
    "|| path, place, is_key FROM needed ORDER BY 1 LIMIT 50";

int
start_list_files(const struct subject *db, struct rows **ret, struct err *e)
{
    return subject_ask(db, files_query, ret, e);
}

bool
start_can_use(const struct server *s, const char *path, bool is_key)
{
    AS_OWNER(s);
    struct stat status;

    if (faccessat(AT_FDCWD, path, R_OK, AT_EACCESS) < 0 || stat(path, &status) < 0) {
        return false;
    }
    return !is_key || (status.st_uid == 0 ? (status.st_mode & 037) == 0
                                          : status.st_uid == s->uid && (status.st_mode & 077) == 0);
}

int
check_start(const struct subject *db, struct findings *ret, struct err *e)
{
    OCF_ROWS struct rows *errors = nullptr;
    OCF_ROWS struct rows *files = nullptr;

    TRY(subject_ask(db, reading_query, nullptr, e));
    TRY(subject_ask(db, errors_query, &errors, e));
    for (size_t row = 0; row < rows_count(errors); row++) {
        report_wrong_place(db, rows_get(errors, row, 0), ret);
    }
    TRY(start_list_files(db, &files, e));
    for (size_t row = 0; row < rows_count(files); row++) {
        if (!start_can_use(&db->server, rows_get(files, row, START_PATH),
                           rows_is_true(files, row, START_IS_KEY))) {
            report_wrong_place(db, rows_get(files, row, START_PLACE), ret);
        }
    }
    return 0;
}

void
report_wrong_place(const struct subject *db, const char *place, struct findings *ret)
{
    if (is_passive_node(db)) {
        FINDING(ret, "copy-cannot-serve", "resource", db->id, "database", db->node, "place", place,
                "shared", "1");
    } else {
        FINDING(ret, "database-file-wrong", "resource", db->id, "database", db->node, "place",
                place);
    }
}
