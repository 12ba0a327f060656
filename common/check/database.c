/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ask a replicated PostgreSQL about its commits. The monitors of its agents only read, so they
 * succeed while each commit waits for a standby. Both agents name a standby after its node.
 */
#include "base/message.h"
#include "base/program.h"
#include "check/node_checks.h"
#include "cluster/resources.h"

#include <limits.h>
#include <stdio.h>

#define LIMIT_MS 5000

/* Prints "standby", "flowing" or "waiting", then the streaming standbys. A comma follows each. */
#define QUERY                                                                                      \
    "SELECT CASE WHEN pg_is_in_recovery() THEN 'standby' "                                         \
    "WHEN current_setting('synchronous_standby_names') <> '' "                                     \
    "AND current_setting('synchronous_commit') NOT IN ('off', 'local') "                           \
    "AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')) "     \
    "OR EXISTS (SELECT FROM pg_stat_activity "                                                     \
    "WHERE wait_event = 'SyncRep' AND query_start < now() - interval '10s') "                      \
    "THEN 'waiting' ELSE 'flowing' END || ',' || "                                                 \
    "(SELECT coalesce(string_agg(application_name || ',', ''), '') "                               \
    "FROM pg_stat_replication WHERE state = 'streaming')"

bool
database_is_known(const struct cib *c, const struct xml_node *resource)
{
    return resource_is_promotable(resource) &&
           (resource_has_type(c, resource, "pgsql") || resource_has_type(c, resource, "pgsqlms"));
}

/*
 * Use the psql beside the server's programs. The parameter `psql` of the agent pgsql may name a
 * wrapper that takes each query for one of the agent, and changes the state of the replication.
 */
static void
find_psql(const struct cib *c, const struct xml_node *r, char ret[PATH_MAX])
{
    const char *pgctl = resource_parameter(c, r, "pgctl", "/usr/bin/pg_ctl");
    const char *directory = resource_parameter(c, r, "bindir", pgctl);
    const char *end = directory == pgctl ? strrchr(pgctl, '/') : strchr(directory, '\0');

    (void)snprintf(ret, PATH_MAX, "%.*s/psql", end == NULL ? 0 : (int)(end - directory), directory);
    if (access(ret, X_OK) != 0) {
        (void)snprintf(ret, PATH_MAX, "psql");
    }
}

/* Run psql with the parameters and the defaults of the resource's agent. */
static int
ask(const struct cib *c, const struct xml_node *r, struct deadline d, struct buf *ret,
    struct err *e)
{
    bool is_paf = resource_has_type(c, r, "pgsqlms");
    const char *host = resource_parameter(
        c, r, "pghost", resource_parameter(c, r, "socketdir", is_paf ? "/tmp" : ""));
    char psql[PATH_MAX];
    const char *const argv[] = {
        "runuser",
        "-u",
        resource_parameter(c, r, is_paf ? "system_user" : "pgdba", "postgres"),
        "--",
        "env",
        "--chdir=/",
        psql,
        "-XAtqw",
        "--host",
        host,
        "--port",
        resource_parameter(c, r, "pgport", "5432"),
        "--dbname",
        resource_parameter(c, r, "pgdb", "template1"),
        "--command",
        QUERY,
        NULL};
    int rc = 0;

    find_psql(c, r, psql);
    rc = program_run(argv, NULL, cib_deadline(deadline_cap(d, LIMIT_MS)), ret, e);
    return rc > 0 ? err_set(e, ERR_SYSTEM, "psql returned %d: %.200s", rc, buf_str(ret)) : rc;
}

void
database_check(const struct cib *c, const struct xml_node *resource, const char *node,
               struct deadline d, struct findings *ret)
{
    const char *id = resource_id(resource);
    const char *port = resource_parameter(c, resource, "pgport", "5432");
    OCF_BUF struct buf answer = BUF_INIT(CIB_OUTPUT_MAX);
    struct err e = {0};

    if (ask(c, resource, d, &answer, &e) < 0) {
        FINDING(ret, "database-not-asked", "resource", id, "error", e.text);
        return;
    }
    if (strstr(buf_str(&answer), "waiting,") != NULL) {
        FINDING(ret, "commits-wait", "resource", id, "port", port);
    } else if (strstr(buf_str(&answer), "flowing,") != NULL) {
        FINDING(ret, "passed", "resource", id, "what", "commits do not wait");
    } else {
        return;
    }
    for (const struct xml_node *n = xml_first(c->nodes); n != NULL; n = xml_next(n)) {
        char name[MESSAGE_MAX];

        (void)snprintf(name, sizeof(name), ",%s,", cib_attribute(n, "uname"));
        if (!cib_is(n, "uname", node) && strcasestr(buf_str(&answer), name) == NULL) {
            FINDING(ret, "standby-not-replicating", "resource", id, "node",
                    cib_attribute(n, "uname"), "port", port);
        }
    }
}
