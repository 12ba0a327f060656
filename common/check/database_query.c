/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Run a query on the PostgreSQL of this node. */
#include "base/program.h"
#include "check/database.h"
#include "cluster/resources.h"

#include <limits.h>
#include <stdio.h>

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
    const char *usual = resource_has_type(c, r, "pgsqlms") ? "/tmp" : "";

    return resource_parameter(c, r, "pghost", resource_parameter(c, r, "socketdir", usual));
}

/*
 * Run psql with the parameters and the defaults of the resource's agent. Trust neither the
 * settings, which the owner of a database can change, nor a socket of another user.
 */
int
database_query(const struct cib *c, const struct xml_node *r, const char *query, struct deadline d,
               struct buf *ret, struct err *e)
{
    static const char options[] = "PGOPTIONS=-c search_path=pg_catalog,pg_temp"
                                  " -c statement_timeout=0"
                                  " -c default_transaction_isolation=read\\ committed";
    bool is_paf = resource_has_type(c, r, "pgsqlms");
    const char *user = resource_parameter(c, r, is_paf ? "system_user" : "pgdba", "postgres");
    char peer[sizeof("PGREQUIREPEER=") + LOGIN_NAME_MAX];
    char psql[PATH_MAX];
    char beside[sizeof("OCF_RESKEY_pgctl=") + PATH_MAX];
    const char *const argv[] = {"runuser",   "-u",
                                user,        "--",
                                "env",       "--chdir=/",
                                options,     peer,
                                beside,      psql,
                                "-XAtqw",    "--field-separator=\t",
                                "--host",    database_host(c, r),
                                "--port",    resource_parameter(c, r, "pgport", "5432"),
                                "--dbname",  resource_parameter(c, r, "pgdb", "template1"),
                                "--command", query,
                                nullptr};
    int rc = 0;

    (void)snprintf(peer, sizeof(peer), "PGREQUIREPEER=%s", user);
    find_psql(c, r, psql);
    (void)snprintf(beside, sizeof(beside), "OCF_RESKEY_pgctl=%s", psql);
    /* This wrapper also reaches a database that has no free connection. pgsqlms has it in bindir.
     */
    if (!is_paf && psql[0] == '/' && access(DATABASE_PROGRAM "-query", X_OK) == 0) {
        (void)snprintf(psql, sizeof(psql), DATABASE_PROGRAM "-query");
    }
    rc = program_run(argv, nullptr, cib_deadline(deadline_cap(d, DATABASE_LIMIT_MS)), ret, e);
    return rc > 0 ? err_set(e, ERR_SYSTEM, "psql returned %d: %.200s", rc, buf_str(ret)) : rc;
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
