/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ask a replicated PostgreSQL about its commits. The monitors of its agents only read, so they
 * succeed while each commit waits for a standby. All agents name a standby after its node.
 */
#include "base/config_file.h"
#include "base/text.h"
#include "checks/subject.h"
#include "findings/finding_text.h"
#include "server/role.h"

/* Commits that wait are asked about again after this many seconds. */
#define AGAIN_S "5"

static const char waiting_query[] =
    "SELECT current_setting('synchronous_standby_names') <> '' "
    "AND current_setting('synchronous_commit') NOT IN ('off', 'local') "
    "AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')) "
    "OR EXISTS (SELECT FROM pg_stat_activity "
    "WHERE wait_event = 'SyncRep' AND query_start < now() - interval '10s')";

/*
 * The second column says that a standby has more to replay than a promotion has time for. The third
 * says that two servers have its name. The connection of a lost node has been silent for longer.
 */
static const char standbys_query[] =
    "SELECT lower(application_name), "
    "bool_or(pg_current_wal_flush_lsn() - replay_lsn > pg_size_bytes('256MB')), "
    "count(*) > 1 AND min(reply_time) > max(backend_start) "
    "FROM pg_stat_replication WHERE state = 'streaming' GROUP BY 1";

/* The role is open unless a rule rejects it elsewhere, and plain if a rule needs no TLS. */
enum { IS_OPEN, IS_PLAIN, IS_UNLIMITED, STANDBY_NAMES, THEIR_FILE };
static const char settings_query[] =
    "WITH rule AS (SELECT *, min(line_number) FILTER (WHERE type = 'host' AND address = 'all' "
    "AND auth_method = 'reject') OVER () AS last FROM pg_hba_file_rules "
    "WHERE user_name = '{replicator}') "
    "SELECT is_open, is_plain, current_setting('restore_command') !~ '^$|timeout', "
    "setting, sourcefile FROM pg_settings, "
    "(SELECT bool_or(last IS NULL) AS is_open, bool_or(type <> 'hostssl') AS is_plain FROM rule "
    "WHERE auth_method <> 'reject' AND (last IS NULL OR line_number < last)) admitting "
    "WHERE name = 'synchronous_standby_names'";

static int
check_commits(const struct subject *db, struct findings *ret, struct err *e)
{
    const char *port = NUMBER(db->server.port);
    OCF_ROWS struct rows *waiting = nullptr;
    OCF_ROWS struct rows *standbys = nullptr;

    TRY(subject_ask(db, waiting_query, &waiting, e));
    TRY(subject_ask(db, standbys_query, &standbys, e));
    if (rows_is_true(waiting, 0, 0)) {
        FINDING(ret, "commits-wait", "resource", db->id, "port", port, "again", AGAIN_S);
    } else {
        PASSED(ret, "commits-flow", "resource", db->id);
    }
    for (const struct xml_node *n = xml_first(db->cib->nodes); n != nullptr; n = xml_next(n)) {
        const char *node = cib_attribute(n, "uname");
        size_t row = 0;

        while (row < rows_count(standbys) && strcasecmp(rows_get(standbys, row, 0), node) != 0) {
            row++;
        }
        if (rows_is_true(standbys, row, 2)) {
            FINDING(ret, "standby-has-twin", "resource", db->id, "node", node);
        } else if (rows_is_true(standbys, row, 1)) {
            FINDING(ret, "standby-far-behind", "resource", db->id, "node", node);
        } else if (row == rows_count(standbys) && strcmp(node, db->node) != 0) {
            FINDING(ret, "standby-not-replicating", "resource", db->id, "node", node, "port", port);
        }
    }
    return 0;
}

/* While this file exists, the other one of two nodes is taken to have each commit. */
static bool
claims_replication(const struct subject *db)
{
    return file_exists(&db->server, PATH("%s/replicated", db->replica.state_directory));
}

static int
check_settings(const struct subject *db, struct findings *ret, struct err *e)
{
    const bool had_claim = claims_replication(db);
    OCF_ROWS struct rows *rows = nullptr;

    TRY(subject_ask(db, settings_query, &rows, e));
    const char *file = rows_get(rows, 0, THEIR_FILE);
    const bool waits = rows_get(rows, 0, STANDBY_NAMES)[0] != '\0';
    /* The agent of two nodes empties the setting in this file, but never while it has the claim. */
    const bool is_by_agent = waits ? text_begins_with(file, PATH("%s/", db->replica.directory))
                                   : known_postgresql_is_pair(db->cib, db->resource) &&
                                         text_begins_with(file, RUN_DIRECTORY "/ocf-aws-") &&
                                         (db->is_standby || !had_claim || !claims_replication(db));

    if (!is_by_agent) {
        /* On the active node, this keeps each standby from being trusted. */
        FINDING(ret, "standby-names-overridden", "resource", db->id, "database", db->node, "shared",
                db->is_standby ? "" : "1");
    } else if (!waits && !db->is_standby) {
        FINDING(ret, "commits-alone", "resource", db->id, "database", db->node);
    }
    if (rows_is_true(rows, 0, IS_OPEN)) {
        FINDING(ret, "replication-open", "resource", db->id);
    }
    if (rows_is_true(rows, 0, IS_PLAIN) && resource_find(db->cib, POSTGRESQL_COPY) != nullptr) {
        FINDING(ret, "replication-unencrypted", "resource", db->id);
    }
    if (rows_is_true(rows, 0, IS_UNLIMITED)) {
        FINDING(ret, "restore-command-unlimited", "resource", db->id, "database", db->node);
    }
    return 0;
}

static void
report_refusal(const struct subject *db, const struct err *why, struct findings *ret)
{
    const char *after_address = strstr(why->text, " failed: ");

    if (db->is_standby) {
        FINDING(ret, "replication-password-rejected", "resource", db->id, "node", db->node);
        return;
    }
    for (const struct xml_node *n = xml_first(db->cib->nodes); n != nullptr; n = xml_next(n)) {
        if (!cib_is(n, "uname", db->node)) {
            FINDING(ret, "replication-role-broken", "resource", db->id, "node",
                    cib_attribute(n, "uname"), "error",
                    after_address == nullptr ? why->text : after_address + strlen(" failed: "));
        }
    }
}

/* Standbys stay connected when the role changes, so only a new login shows that it still works. */
static int
check_role(const struct subject *db, struct findings *ret, struct err *e)
{
    OCF_FREE char *address = known_postgresql_address(db->cib, db->resource, db->node);
    OCF_BUF struct buf password = BUF_INIT_SECRET(CONFIG_FILES_MAX);
    struct err why = {};

    if (address == nullptr) {
        return 0;
    }
    if ((db->is_standby ? role_log_in(&db->replica, address, nullptr, "", &why)
                        : role_check(&db->replica, address, &why)) < 0) {
        /* A database that is slow, or is being stopped, says nothing about the role. */
        *e = why;
        TRY(why.code == -ERR_TIMEOUT ? why.code : subject_ask(db, "SELECT", nullptr, e));
        report_refusal(db, &why, ret);
        if (db->is_standby) {
            return 0;
        }
    }
    (void)config_read_files("/etc/ocf-aws", "postgresql.password", &password);
    OCF_BUF struct buf line = BUF_INIT_SECRET(CONFIG_FILES_MAX);

    buf_add(&line, buf_str(&password), strcspn(buf_str(&password), "\n"));
    if (!role_has_stored(&db->replica, buf_str(&line))) {
        FINDING(ret, "replication-password-differs", "resource", db->id, "database", db->node);
    }
    return 0;
}

int
check_replication(const struct subject *db, struct findings *ret, struct err *e)
{
    TRY(db->is_standby ? 0 : check_commits(db, ret, e));
    /* The rest is about the files and the role that `prepare` has made for the resource db. */
    if (!db->is_own_clone || strcmp(db->id, "db") != 0 ||
        access("/etc/ocf-aws/postgresql.conf", F_OK) < 0) {
        return 0;
    }
    TRY(check_settings(db, ret, e));
    return check_role(db, ret, e);
}
