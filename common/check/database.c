/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ask a replicated PostgreSQL about its commits. The monitors of its agents only read, so they
 * succeed while each commit waits for a standby. All agents name a standby after its node.
 */
#include "check/database.h"

#include "base/message.h"
#include "base/program.h"
#include "check/node_checks.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"
#include "findings/finding_text.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>

#define PASSIVE  "/srv/postgresql-state/passive"
#define SETTINGS "/etc/ocf-aws/postgresql.conf"

/*
 * Prints "standby", "flowing" or "waiting", then the streaming standbys. A comma follows each. A
 * standby is repeated as "NAME behind" if it has more to replay than a promotion has time for.
 */
#define QUERY                                                                                      \
    "SELECT CASE WHEN pg_is_in_recovery() THEN 'standby' "                                         \
    "WHEN current_setting('synchronous_standby_names') <> '' "                                     \
    "AND current_setting('synchronous_commit') NOT IN ('off', 'local') "                           \
    "AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')) "     \
    "OR EXISTS (SELECT FROM pg_stat_activity "                                                     \
    "WHERE wait_event = 'SyncRep' AND query_start < now() - interval '10s') "                      \
    "THEN 'waiting' ELSE 'flowing' END || ',' || "                                                 \
    "(SELECT coalesce(string_agg(application_name || ',' || CASE WHEN pg_is_in_recovery() THEN "   \
    "'' "                                                                                          \
    "WHEN pg_current_wal_flush_lsn() - replay_lsn > pg_size_bytes('256MB') "                       \
    "THEN application_name || ' behind,' ELSE '' END, ''), '') "                                   \
    "FROM pg_stat_replication WHERE state = 'streaming')"

/* Prints "open," unless a rule rejects replicator elsewhere, and "plain," if it needs no TLS. */
#define ACCESS_QUERY                                                                               \
    "WITH rule AS (SELECT *, min(line_number) FILTER (WHERE type = 'host' AND address = 'all' "    \
    "AND auth_method = 'reject') OVER () AS last FROM pg_hba_file_rules "                          \
    "WHERE user_name = '{replicator}') "                                                           \
    "SELECT CASE WHEN last IS NULL THEN 'open,' END, CASE WHEN type <> 'hostssl' THEN 'plain,' "   \
    "END "                                                                                         \
    "FROM rule WHERE auth_method <> 'reject' AND (last IS NULL OR line_number < last) "            \
    "UNION ALL " SETTINGS_QUERY

/* Adds to that a word and a comma for each setting that would undermine a failover. */
#define SETTINGS_QUERY                                                                             \
    "SELECT CASE WHEN sourcefile NOT LIKE '/srv/postgresql-node/%' THEN 'overridden,' "            \
    "WHEN setting = '' THEN 'asynchronous,' END, "                                                 \
    "CASE WHEN current_setting('restore_command', true) !~ '^$|timeout' THEN 'unlimited,' END "    \
    "FROM pg_settings WHERE name = 'synchronous_standby_names'"

bool
database_has_own_agent()
{
    return access("/usr/lib/ocf/resource.d/aws/postgresql", X_OK) == 0;
}

bool
database_is_known(const struct cib *c, const struct xml_node *resource)
{
    return known_postgresql_agent(c, resource) != POSTGRESQL_NONE &&
           !known_postgresql_is_former(c, resource) &&
           (resource_is_promotable(resource) ||
            (!resource_is_cloned(resource) && !known_postgresql_needs_standby(c, resource)));
}

void
database_socket_check(const struct cib *c, const struct xml_node *resource, struct findings *ret)
{
    char path[PATH_MAX];
    struct stat status;

    if (known_postgresql_agent(c, resource) == POSTGRESQL_NONE ||
        strcmp(database_host(c, resource), "/tmp") != 0) {
        return;
    }
    (void)snprintf(path, sizeof(path), "/tmp/.s.PGSQL.%s",
                   resource_parameter(c, resource, "pgport", "5432"));
    if (lstat(path, &status) == 0 && S_ISSOCK(status.st_mode)) {
        FINDING(ret, "socket-unprotected", "resource", resource_id(resource), "file", path);
    }
}

/* The program postgresql knows only the resource db. */
static bool
has_program(const char *id)
{
    return strcmp(id, "db") == 0 && access(SETTINGS, F_OK) == 0;
}

/* Only the program postgresql knows which programs its hooks run, and where they are. */
void
database_programs_check(const struct xml_node *resource, struct deadline d, struct findings *ret)
{
    static const char *const argv[] = {DATABASE_PROGRAM, "missing-programs", nullptr};
    OCF_BUF struct buf answer = BUF_INIT(CIB_OUTPUT_MAX);
    struct err e = {};
    const char *id = resource_id(resource);
    char *rest = nullptr;
    int rc = 0;

    if (!has_program(id)) {
        return;
    }
    rc = program_run(argv, nullptr, cib_deadline(deadline_cap(d, DATABASE_LIMIT_MS)), &answer, &e);
    rest = answer.data;
    if (rc != 0) {
        FINDING(ret, "programs-not-checked", "resource", id, "error",
                rc < 0 ? e.text : strsep(&rest, "\n"));
        return;
    }
    while (rest != nullptr && rest[0] != '\0') {
        FINDING(ret, "program-missing", "resource", id, "program", strsep(&rest, "\n"));
    }
}

/* Get the first line of a command of that program. If it fails, the line is empty. */
static void
ask_program(const char *command, struct deadline d, char line[MESSAGE_MAX], struct findings *ret)
{
    const char *const argv[] = {DATABASE_PROGRAM, command, nullptr};
    OCF_BUF struct buf answer = BUF_INIT(CIB_OUTPUT_MAX);
    struct err e = {};
    int rc =
        program_run(argv, nullptr, cib_deadline(deadline_cap(d, DATABASE_LIMIT_MS)), &answer, &e);
    const char *text = buf_str(&answer);

    (void)snprintf(line, MESSAGE_MAX, "%.*s", (int)strcspn(text, "\n"), text);
    if (rc != 0) {
        FINDING(ret, "database-not-asked", "resource", "db", "error", rc < 0 ? e.text : line);
        line[0] = '\0';
    }
}

static void
check_volumes(const struct cib *c, const struct xml_node *resource, const char *node,
              struct deadline d, struct findings *ret)
{
    char line[MESSAGE_MAX];

    ask_program("is-restored", d, line, ret);
    if (strcmp(line, "yes") == 0) {
        FINDING(ret, "database-restored", "resource", resource_id(resource), "node", node, "needed",
                known_postgresql_needs_standby(c, resource) ? "yes" : "");
    }
}

static void
check_role(const struct cib *c, const char *id, const char *active, struct deadline d,
           struct findings *ret)
{
    static const char unusable[] = "unusable: ";
    char line[MESSAGE_MAX];

    ask_program("check-role", d, line, ret);
    if (strncmp(line, unusable, strlen(unusable)) == 0) {
        for (const struct xml_node *n = xml_first(c->nodes); n != nullptr; n = xml_next(n)) {
            if (!cib_is(n, "uname", active)) {
                FINDING(ret, "replication-role-broken", "resource", id, "node",
                        cib_attribute(n, "uname"), "error", line + strlen(unusable));
            }
        }
    }
}

static void
check_password(const char *id, const char *node, struct deadline d, struct findings *ret)
{
    char line[MESSAGE_MAX];

    ask_program("check-password", d, line, ret);
    if (strcmp(line, "rejected") == 0) {
        FINDING(ret, "replication-password-rejected", "resource", id, "node", node);
    } else if (strcmp(line, "differs") == 0) {
        FINDING(ret, "replication-password-differs", "resource", id, "database", node);
    }
}

static void
check_configuration(const struct cib *c, const struct xml_node *resource, const char *node,
                    struct deadline d, struct findings *ret)
{
    const char *id = resource_id(resource);
    OCF_BUF struct buf answer = BUF_INIT(CIB_OUTPUT_MAX);
    struct err e = {};

    if (database_query(c, resource, ACCESS_QUERY, d, &answer, &e) < 0) {
        FINDING(ret, "database-not-asked", "resource", id, "error", e.text);
        return;
    }
    if (strstr(buf_str(&answer), "open,") != nullptr) {
        FINDING(ret, "replication-open", "resource", id);
    }
    if (strstr(buf_str(&answer), "plain,") != nullptr && resource_find(c, "db-copy") != nullptr) {
        FINDING(ret, "replication-unencrypted", "resource", id);
    }
    /* The agent pgsql empties the setting itself, and then promotes no standby. */
    if (strstr(buf_str(&answer), "overridden,") != nullptr ||
        (strstr(buf_str(&answer), "asynchronous,") != nullptr &&
         known_postgresql_needs_standby(c, resource))) {
        FINDING(ret, "standby-names-overridden", "resource", id, "database", node);
    }
    if (strstr(buf_str(&answer), "unlimited,") != nullptr) {
        FINDING(ret, "restore-command-unlimited", "resource", id, "database", node);
    }
}

static bool
lists_standby(const struct buf *answer, const char *node, const char *remark)
{
    char entry[MESSAGE_MAX];

    (void)snprintf(entry, sizeof(entry), ",%s%s,", node, remark);
    return strcasestr(buf_str(answer), entry) != nullptr;
}

static void
check_replication(const struct cib *c, const struct xml_node *resource, const char *node,
                  struct deadline d, struct findings *ret)
{
    const char *id = resource_id(resource);
    const char *port = resource_parameter(c, resource, "pgport", "5432");
    OCF_BUF struct buf answer = BUF_INIT(CIB_OUTPUT_MAX);
    struct err e = {};

    if (database_query(c, resource, QUERY, d, &answer, &e) < 0) {
        FINDING(ret, "database-not-asked", "resource", id, "error", e.text);
        return;
    }
    if (has_program(id)) {
        check_configuration(c, resource, node, d, ret);
        check_password(id, node, d, ret);
        if (strncmp(buf_str(&answer), "standby,", strlen("standby,")) != 0) {
            check_role(c, id, node, d, ret);
        }
    }
    if (strstr(buf_str(&answer), "waiting,") != nullptr) {
        FINDING(ret, "commits-wait", "resource", id, "port", port);
    } else if (strstr(buf_str(&answer), "flowing,") != nullptr) {
        PASSED(ret, "commits-flow", "resource", id);
    } else {
        return;
    }
    for (const struct xml_node *n = xml_first(c->nodes); n != nullptr; n = xml_next(n)) {
        const char *standby = cib_attribute(n, "uname");

        if (lists_standby(&answer, standby, " behind")) {
            FINDING(ret, "standby-far-behind", "resource", id, "node", standby);
        } else if (strcmp(standby, node) != 0 && !lists_standby(&answer, standby, "")) {
            FINDING(ret, "standby-not-replicating", "resource", id, "node", standby, "port", port);
        }
    }
}

/* The data directory of a database that moves with its disk is on the active node only. */
static bool
may_run_here(const struct cib *c, const struct xml_node *resource)
{
    char path[PATH_MAX];

    (void)snprintf(path, sizeof(path), "%s/postmaster.pid",
                   resource_parameter(c, resource, "pgdata", "/var/lib/pgsql/data"));
    return access(path, F_OK) == 0 || errno != ENOENT;
}

/* A started instance of the native agent may have no server. Its agent publishes the reason. */
static bool
is_resting(const struct cib *c, const struct xml_node *resource)
{
    return known_postgresql_agent(c, resource) == POSTGRESQL_NATIVE && !may_run_here(c, resource);
}

/*
 * Only a planned move needs the list, and it asks for a new check. A mere repetition keeps the
 * list, because the command may still be waiting for the other nodes.
 */
static void
check_losses(const struct database *db, const struct report_part *before, struct findings *ret)
{
    const struct finding *role = database_fact(ret, "database-role", nullptr);

    if (!before->is_due) {
        database_losses_keep(&before->findings, ret);
    } else if (role != nullptr && strcmp(finding_get(role, "value"), "active") == 0) {
        database_losses_list(db, ret);
    }
}

void
database_check(const struct cib *c, const struct xml_node *resource, const char *node,
               const struct report_part *before, struct deadline d, struct findings *ret)
{
    const struct database db = {.cib = c, .resource = resource, .node = node, .deadline = d};

    if (resource_is_promotable(resource)) {
        database_timelines_check(&db, ret);
        /* A passive node of two regions is compared by take-over. */
        if (has_program(resource_id(resource)) && access(PASSIVE, F_OK) != 0) {
            check_volumes(c, resource, node, d, ret);
        }
        if (is_resting(c, resource)) {
            return;
        }
        check_replication(c, resource, node, d, ret);
    } else if (!may_run_here(c, resource)) {
        return;
    }
    if (database_state_check(&db, &before->findings, ret)) {
        database_facts_list(&db, ret);
    }
    if (resource_is_promotable(resource)) {
        check_losses(&db, before, ret);
    }
}
