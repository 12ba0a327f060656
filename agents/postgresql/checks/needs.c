/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A database that moves with its disk runs on no standby, so it cannot show there what is missing.
 * The active node lists the files outside the disk that a start needs, and the others look for
 * them.
 */
#include "check/report.h"
#include "check/service_checks.h"
#include "checks/subject.h"
#include "cluster/node_attribute.h"

#include <linux/magic.h>
#include <sys/vfs.h>

#define NEEDS "database-needs"

/* The settings count as the files have them. A library may be named with or without its suffix. */
static const char needs_query[] =
    "WITH next AS (SELECT DISTINCT ON (lower(name)) lower(name) AS name, setting "
    "FROM pg_file_settings ORDER BY lower(name), seqno DESC), "
    "library AS (SELECT replace(CASE WHEN entry LIKE '%/%' THEN entry ELSE '$libdir/' || entry "
    "END, "
    "'$libdir', (SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR')) AS path "
    "FROM next, regexp_split_to_table(setting, ',') item, btrim(item, ' \"') entry "
    "WHERE name LIKE '%\\_preload\\_libraries' AND entry <> '') "
    "SELECT path || suffix FROM library, unnest(ARRAY['', '.so']) suffix "
    "UNION SELECT setting FROM next WHERE name ~ '^(hba|ident|ssl_[a-z_]*)_file$' "
    "UNION SELECT sourcefile FROM pg_file_settings ORDER BY 1 LIMIT 50";

/* Whether each node that gets the service gets this path with it. */
static bool
moves(const struct subject *db, const char *path)
{
    OCF_FREE char *real = realpath(path, nullptr);

    return real != nullptr && service_moving_directory(db->cib, real) != nullptr;
}

void
check_place(const struct subject *db, const char *directory, struct findings *ret)
{
    struct statfs volume;

    if (!db->is_replicated && moves(db, db->server.data) && !moves(db, directory) &&
        statfs(directory, &volume) == 0 && volume.f_type != NFS_SUPER_MAGIC) {
        FINDING(ret, "database-beside-disk", "resource", db->id, "directory", directory, "database",
                db->node, "shared", "1");
    }
}

int
list_needs(const struct subject *db, struct findings *ret, struct err *e)
{
    OCF_ROWS struct rows *rows = nullptr;

    TRY(subject_ask(db, needs_query, &rows, e));
    for (size_t row = 0; row < rows_count(rows) && moves(db, db->server.data); row++) {
        const char *path = rows_get(rows, row, 0);

        if (path[0] == '/' && file_exists(&db->server, path) && !moves(db, path)) {
            FINDING(ret, "fact", "kind", NEEDS, "name", path, "value", "", "resource", db->id);
        }
    }
    return 0;
}

struct search {
    const struct subject *db;
    struct findings *found;
};

static void
look_for_needs(void *arg, const char *, const char *text)
{
    const struct search *s = arg;
    OCF_REPORT struct report r = {};
    const struct report_part *p =
        report_parse(text, &r) ? report_find(&r, PART_DATABASE, s->db->id) : nullptr;

    for (size_t i = 0; p != nullptr && i < p->findings.n; i++) {
        const char *path = finding_get(&p->findings.items[i], "name");

        if (database_is_fact(&p->findings.items[i], NEEDS) && !file_exists(&s->db->server, path)) {
            FINDING(s->found, "program-missing", "resource", s->db->id, "program", path);
        }
    }
}

int
check_needs(const struct subject *db, struct findings *ret, struct err *e)
{
    return node_attribute_each(REPORT_ATTRIBUTE, db->server.deadline, look_for_needs,
                               &(struct search){db, ret}, e);
}
