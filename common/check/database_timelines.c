/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Report what promotions and rewinds have left in and beside the data directory of this node. */
#include "check/database.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"

#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>

/* agents/postgresql/rules/wal_text.h has the format. The user postgres may replace the file. */
static bool
is_stray(const char *data)
{
    char path[PATH_MAX];
    char state[sizeof("outdated:")] = "";

    (void)snprintf(path, sizeof(path), "%s/ocf-aws-promotion", data);
    OCF_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);

    return fd >= 0 && read(fd, state, sizeof(state) - 1) > 0 &&
           (strncmp(state, "stray:", strlen("stray:")) == 0 || strcmp(state, "outdated:") == 0);
}

/* A rewind saves either the WAL or the whole data. */
static void
report_saved(const struct database *db, const char *data, struct findings *ret)
{
    char pattern[PATH_MAX];
    glob_t found = {};

    (void)snprintf(pattern, sizeof(pattern), "%s-{wal-,}before-rewind-*", data);
    if (glob(pattern, GLOB_BRACE, nullptr, &found) == 0) {
        FINDING(ret, "rewound-records-saved", "resource", resource_id(db->resource), "database",
                db->node, "count", NUMBER(found.gl_pathc), "pattern", pattern);
    }
    globfree(&found);
}

void
database_timelines_check(const struct database *db, struct findings *ret)
{
    const char *data = resource_parameter(db->cib, db->resource, "pgdata", "");

    if (is_stray(data)) {
        FINDING(ret, "database-stray", "resource", resource_id(db->resource), "node", db->node,
                "needed", known_postgresql_needs_standby(db->cib, db->resource) ? "yes" : "");
    }
    report_saved(db, data, ret);
}
