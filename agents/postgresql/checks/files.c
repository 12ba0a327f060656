/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Check the files in and beside the data directory of this node. */
#include "checks/subject.h"
#include "server/volumes.h"

#include <glob.h>
#include <sys/stat.h>

void
check_installation(const struct subject *db, struct findings *ret)
{
    static const char *const programs[] = {"postgres", "pg_controldata", "pg_rewind"};
    const char *socket = PATH("/tmp/.s.PGSQL.%u", db->server.port);
    struct stat status;

    if (strcmp(db->server.sockets, "/tmp") == 0 && lstat(socket, &status) == 0 &&
        S_ISSOCK(status.st_mode)) {
        FINDING(ret, "socket-unprotected", "resource", db->id, "file", socket);
    }
    for (size_t i = 0; db->is_own_clone && i < ARRAY_LEN(programs); i++) {
        const char *path = PATH("%s/%s", db->server.programs, programs[i]);

        if (stat(path, &status) < 0 || !S_ISREG(status.st_mode) || access(path, X_OK) < 0) {
            FINDING(ret, "program-missing", "resource", db->id, "program", path);
        }
    }
}

bool
is_passive_node(const struct subject *db)
{
    return db->is_own_clone &&
           file_exists(&db->server, PATH("%s/passive", db->replica.state_directory));
}

static bool
has_stray_record(const struct server *s)
{
    OCF_BUF struct buf line = BUF_INIT(SMALL_FILE_MAX);
    struct wal_memory *memory = nullptr;
    struct promotion record = {};
    const bool answer = file_read_line(s, PATH("%s/" RECORD_FILE, s->data), &line, nullptr) == 0 &&
                        promotion_parse(buf_str(&line), &memory, &record) && is_stray(&record);

    wal_memory_free(memory);
    return answer;
}

void
check_data(const struct subject *db, struct findings *ret)
{
    const char *needed = known_postgresql_needs_standby(db->cib, db->resource) ? "yes" : "";
    /* A rewind saves either the WAL or the whole data. */
    const char *pattern = PATH("%s-{wal-,}before-rewind-*", db->server.data);
    enum volume_state volumes = VOLUMES_OWN;
    struct err e = {};
    glob_t saved = {};

    if (has_stray_record(&db->server)) {
        FINDING(ret, "database-stray", "resource", db->id, "node", db->node, "needed", needed);
    }
    if (glob(pattern, GLOB_BRACE, nullptr, &saved) == 0) {
        FINDING(ret, "rewound-records-saved", "resource", db->id, "database", db->node, "count",
                NUMBER(saved.gl_pathc), "pattern", pattern);
    }
    globfree(&saved);
    /* A passive node is compared by take-over. */
    if (!db->is_own_clone || is_passive_node(db)) {
        return;
    }
    if (volumes_compare(&db->replica, &volumes, &e) < 0) {
        FINDING(ret, "database-not-asked", "resource", db->id, "error", e.text);
    } else if (volumes != VOLUMES_OWN) {
        FINDING(ret, "database-restored", "resource", db->id, "node", db->node, "needed", needed);
    }
}
