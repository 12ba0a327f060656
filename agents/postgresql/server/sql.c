/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/sql.h"

#include "server/processes.h"

#include <libpq-fe.h>
#include <poll.h>

#define OCF_CONNECTION OCF_CLEANUP(finish)

/* The owner of a database can change these settings. A standby refuses the level serializable. */
#define OPTIONS                                                                                    \
    "-c search_path=pg_catalog,pg_temp -c statement_timeout=0 "                                    \
    "-c default_transaction_isolation=read\\ committed"

/* Another node that is off or frozen gets this long to accept a connection. */
constexpr int REMOTE_CONNECT_MS = 3000;

/*
 * Clients can use up all connections, even those for superusers, but not those that are kept for
 * replication. A dump with --clean drops each of the two databases for a moment.
 */
static const struct way {
    const char *database;
    const char *replication;
} ways[] = {{"postgres", "false"}, {"postgres", "database"}, {"template1", "false"}};

constexpr size_t WAYS_TO_ONE_DATABASE = 2;

static void
finish(PGconn **c)
{
    PQfinish(*c);
}

void
rows_done(struct rows **rows)
{
    PQclear((PGresult *)*rows);
    *rows = nullptr;
}

size_t
rows_count(const struct rows *rows)
{
    return (size_t)PQntuples((const PGresult *)rows);
}

const char *
rows_get(const struct rows *rows, size_t row, size_t column)
{
    const PGresult *r = (const PGresult *)rows;

    return row < rows_count(rows) && column < (size_t)PQnfields(r)
               ? PQgetvalue(r, (int)row, (int)column)
               : "";
}

bool
rows_is_true(const struct rows *rows, size_t row, size_t column)
{
    return strcmp(rows_get(rows, row, column), "t") == 0;
}

static int
await(const PGconn *c, struct deadline d, short events, struct err *e)
{
    int rc = deadline_poll(d, PQsocket(c), events);

    return rc < 0 ? err_set(e, (enum err_code)(-rc), "PostgreSQL does not answer") : 0;
}

/* Further lines are hints, and the same failure without TLS. */
static int
fail(const PGconn *c, enum err_code code, struct err *e)
{
    const char *text = PQerrorMessage(c);

    (void)err_set(e, code, "%.*s", (int)strcspn(text, "\n"), text);
    return err_advise(e, "see the log of PostgreSQL");
}

static void
ignore_notice(void *, const char *)
{
}

static int
log_in(const struct server *s, const char *remote, const struct way *way, PGconn **ret,
       struct err *e)
{
    const bool is_local = remote == nullptr;
    const struct postmaster own = is_local ? postmaster_find(s) : (struct postmaster){};
    /* libpq expands the first dbname, and skips empty values. Any user can make a socket in /tmp.
     */
    const char *const pairs[][2] = {{"dbname", is_local ? "sslmode=disable" : remote},
                                    {"dbname", way->database},
                                    {"replication", way->replication},
                                    {"host", own.sockets},
                                    {"port", PATH("%u", s->port)},
                                    {"user", is_local ? s->user : ""},
                                    {"requirepeer", is_local ? s->user : ""},
                                    {"gssencmode", "disable"},
                                    {"application_name", "ocf-aws@monitor"}, /* no name of a node */
                                    {"options", OPTIONS},
                                    {}};
    const struct deadline d = is_local ? s->deadline : deadline_cap(s->deadline, REMOTE_CONNECT_MS);
    const char *keywords[ARRAY_LEN(pairs)];
    const char *values[ARRAY_LEN(pairs)];

    for (size_t i = 0; i < ARRAY_LEN(pairs); i++) {
        keywords[i] = pairs[i][0];
        values[i] = pairs[i][1];
    }
    if (is_local && own.state == POSTMASTER_ABSENT) {
        return err_set(e, ERR_CONNECT, "PostgreSQL does not run");
    }
    PGconn *c = *ret = must_have(PQconnectStartParams(keywords, values, true));
    PostgresPollingStatusType next = PGRES_POLLING_WRITING;

    (void)PQsetNoticeProcessor(c, ignore_notice, nullptr);
    while (PQstatus(c) != CONNECTION_BAD && next != PGRES_POLLING_OK) {
        TRY(await(c, d, next == PGRES_POLLING_READING ? POLLIN : POLLOUT, e));
        next = PQconnectPoll(c);
    }
    return PQstatus(c) == CONNECTION_OK ? 0 : fail(c, ERR_CONNECT, e);
}

int
sql_open(const struct server *s, const char *remote, const char *database, struct session **ret,
         struct err *e)
{
    AS_OWNER(s);
    struct err first = {};

    for (size_t i = 0; i < (database == nullptr ? ARRAY_LEN(ways) : WAYS_TO_ONE_DATABASE); i++) {
        const struct way way = {database == nullptr ? ways[i].database : database,
                                ways[i].replication};
        OCF_CONNECTION PGconn *c = nullptr;
        struct err why = {};

        if (log_in(s, remote, &way, &c, &why) == 0) {
            *ret = (struct session *)OCF_STEAL(c);
            return 0;
        }
        first = i == 0 || why.code != -ERR_CONNECT ? why : first;
        if (why.code != -ERR_CONNECT) {
            break;
        }
    }
    *e = first;
    return e->code;
}

void
sql_close(struct session **session)
{
    PQfinish((PGconn *)*session);
    *session = nullptr;
}

/* `ret` gets the first result. libpq takes another query only when it has given out all. */
static int
receive(PGconn *c, struct deadline d, struct rows **ret, struct err *e)
{
    for (;;) {
        while (PQisBusy(c) != 0) {
            TRY(await(c, d, POLLIN, e));
            if (PQconsumeInput(c) == 0) {
                return fail(c, ERR_REJECTED, e);
            }
        }
        PGresult *result = PQgetResult(c);

        if (result == nullptr) {
            return 0;
        }
        /* Of several statements, the last result counts. None runs after an error. */
        rows_done(ret);
        *ret = (struct rows *)result;
    }
}

int
sql_ask(struct session *session, const char *query, struct deadline d, struct rows **ret,
        struct err *e)
{
    PGconn *c = (PGconn *)session;
    OCF_ROWS struct rows *rows = nullptr;

    TRY(PQsendQuery(c, query) == 0 ? fail(c, ERR_REJECTED, e) : receive(c, d, &rows, e));
    const ExecStatusType status = PQresultStatus((PGresult *)rows);

    if (ret != nullptr) {
        *ret = OCF_STEAL(rows);
    }
    return status == PGRES_TUPLES_OK || status == PGRES_COMMAND_OK ? 0 : fail(c, ERR_REJECTED, e);
}

int
sql_query(const struct server *s, const char *remote, const char *query, struct rows **ret,
          struct err *e)
{
    OCF_SESSION struct session *session = nullptr;

    TRY(sql_open(s, remote, nullptr, &session, e));
    return sql_ask(session, query, s->deadline, ret, e);
}

int
sql_run(const struct server *s, const char *const statements[], struct err *e)
{
    OCF_SESSION struct session *session = nullptr;

    TRY(sql_open(s, nullptr, ways[0].database, &session, e));
    for (size_t i = 0; statements[i] != nullptr; i++) {
        TRY(sql_ask(session, statements[i], s->deadline, nullptr, e));
    }
    return 0;
}

void
sql_add_option(struct buf *conninfo, const char *name, const char *value)
{
    BUF_CAT(conninfo, " ", name, "='");
    for (const char *c = value; *c != '\0'; c++) {
        buf_adds(conninfo, *c == '\\' || *c == '\'' ? "\\" : "");
        buf_add(conninfo, c, 1);
    }
    buf_adds(conninfo, "'");
}

enum sql_presence
sql_ping(const struct server *s, const char *address)
{
    AS_OWNER(s);

    switch (PQping(PATH("host=%s port=%u user=" REPLICATION_ROLE " dbname=postgres "
                        "connect_timeout=%d passfile=/nonexistent sslrootcert=/nonexistent "
                        "sslcert=/nonexistent gssencmode=disable",
                        address, s->port, (int)(REMOTE_CONNECT_MS / MS_PER_S)))) {
    case PQPING_OK:
        return SQL_OPEN;
    case PQPING_REJECT:
        return SQL_CLOSED;
    default:
        return SQL_SILENT;
    }
}

int
sql_hash_password(const char *password, struct buf *ret, struct err *e)
{
    /* libpq wants a connection for its error. With an unknown option it connects to nothing. */
    OCF_CONNECTION PGconn *c = must_have(PQconnectStart("none=none"));
    char *hash = PQencryptPasswordConn(c, password, "", "scram-sha-256");

    if (hash == nullptr) {
        return fail(c, ERR_SYSTEM, e);
    }
    buf_adds(ret, hash);
    PQfreemem(hash);
    return 0;
}
