/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Run a query on the PostgreSQL of this node. */
#include "base/program.h"
#include "check/database.h"
#include "check/node_checks.h"
#include "cluster/known_services.h"
#include "cluster/resources.h"

#include <limits.h>
#include <stdio.h>

constexpr int PSQL_NO_CONNECTION = 2;

struct request {
    const struct cib *cib;
    const struct xml_node *resource;
    const char *database;
    const char *query;
    struct deadline deadline;
};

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

    (void)snprintf(ret, PATH_MAX, "%.*s/psql", end == nullptr ? 0 : (int)(end - directory),
                   directory);
    if (access(ret, X_OK) != 0) {
        (void)snprintf(ret, PATH_MAX, "psql");
    }
}

const char *
database_host(const struct cib *c, const struct xml_node *r)
{
    static const char *const defaults[] = {[POSTGRESQL_NONE] = "",
                                           [POSTGRESQL_NATIVE] = "/run/postgresql",
                                           [POSTGRESQL_PGSQL] = "",
                                           [POSTGRESQL_PAF] = "/tmp"};
    const char *usual = defaults[known_postgresql_agent(c, r)];

    return resource_parameter(c, r, "pghost", resource_parameter(c, r, "socketdir", usual));
}

/*
 * Run psql with the parameters and the defaults of the resource's agent. Trust neither the
 * settings, which the owner of a database can change, nor a socket of another user.
 */
static int
run_psql(const struct request *q, const char *connection, struct buf *ret, struct err *e)
{
    const struct cib *c = q->cib;
    const struct xml_node *r = q->resource;
    static const char options[] = "PGOPTIONS=-c search_path=pg_catalog,pg_temp"
                                  " -c statement_timeout=0"
                                  " -c default_transaction_isolation=read\\ committed";
    bool is_paf = known_postgresql_agent(c, r) == POSTGRESQL_PAF;
    const char *user = resource_parameter(c, r, is_paf ? "system_user" : "pgdba", "postgres");
    char peer[sizeof("PGREQUIREPEER=") + LOGIN_NAME_MAX];
    char database[sizeof("PGDATABASE=") + NAME_MAX];
    char psql[PATH_MAX];
    const char *const argv[] = {"runuser",   "-u",
                                user,        "--",
                                "env",       "--chdir=/",
                                options,     peer,
                                database,    psql,
                                "-XAtqw",    "--field-separator=\t",
                                "--host",    database_host(c, r),
                                "--port",    resource_parameter(c, r, "pgport", "5432"),
                                "--dbname",  connection,
                                "--command", q->query,
                                nullptr};

    (void)snprintf(peer, sizeof(peer), "PGREQUIREPEER=%s", user);
    (void)snprintf(database, sizeof(database), "PGDATABASE=%s", q->database);
    find_psql(c, r, psql);
    return program_run(argv, nullptr, q->deadline, ret, e);
}

/*
 * Clients can use up all connections, even those for superusers. A connection for replication can
 * run SQL too, and counts towards max_wal_senders instead. No node can have the name that it shows.
 */
int
database_query_in(const struct cib *c, const struct xml_node *r, const char *name,
                  const char *query, struct deadline d, struct buf *ret, struct err *e)
{
    static const char reserve[] = "replication=database application_name=ocf-aws@monitor";
    const struct request q = {c, r, name, query, cib_deadline(deadline_cap(d, DATABASE_LIMIT_MS))};
    OCF_BUF struct buf first = BUF_INIT(CIB_OUTPUT_MAX);
    OCF_BUF struct buf second = BUF_INIT(CIB_OUTPUT_MAX);
    const struct buf *answer = &first;
    int rc = run_psql(&q, "replication=false", &first, e);

    if (rc == PSQL_NO_CONNECTION && run_psql(&q, reserve, &second, e) == 0) {
        answer = &second;
        rc = 0;
    }
    if (rc > 0) {
        return err_set(e, ERR_SYSTEM, "psql returned %d: %.200s", rc, buf_str(&first));
    }
    (void)buf_adds(ret, buf_str(answer));
    return rc;
}

int
database_query(const struct cib *c, const struct xml_node *r, const char *query, struct deadline d,
               struct buf *ret, struct err *e)
{
    return database_query_in(c, r, resource_parameter(c, r, "pgdb", "template1"), query, d, ret, e);
}

bool
database_next_row(char **rest, const char *ret[DATABASE_COLUMNS])
{
    char *line = strsep(rest, "\n");

    if (line == nullptr) {
        return false;
    }
    for (size_t i = 0; i < DATABASE_COLUMNS; i++) {
        const char *field = strsep(&line, "\t");

        ret[i] = field == nullptr ? "" : field;
    }
    return true;
}
