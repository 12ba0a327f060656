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

/* Whether each node that gets the service gets this path with it. */
static bool
moves(const struct subject *db, const char *path)
{
    OCF_FREE char *real = realpath(path, nullptr);

    return real != nullptr && service_moving_directory(db->cib, db->service, real) != nullptr;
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

    TRY(start_list_files(db, &rows, e));
    for (size_t row = 0; row < rows_count(rows) && moves(db, db->server.data); row++) {
        const char *path = rows_get(rows, row, START_PATH);
        const bool is_key = rows_is_true(rows, row, START_IS_KEY);

        if (start_can_use(&db->server, path, is_key) && !moves(db, path)) {
            FINDING(ret, "fact", "kind", NEEDS, "name", path, "value", is_key ? "key" : "",
                    "resource", db->id);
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
        const struct finding *f = &p->findings.items[i];
        const char *path = finding_get(f, "name");

        if (database_is_fact(f, NEEDS) &&
            !start_can_use(&s->db->server, path, finding_get(f, "value")[0] != '\0')) {
            FINDING(s->found, "database-file-unusable", "resource", s->db->id, "file", path, "user",
                    s->db->server.user);
        }
    }
}

int
check_needs(const struct subject *db, struct findings *ret, struct err *e)
{
    return node_attribute_each(REPORT_ATTRIBUTE, db->server.deadline, look_for_needs,
                               &(struct search){db, ret}, e);
}
