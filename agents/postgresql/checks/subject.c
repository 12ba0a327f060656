/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "checks/subject.h"

#include "base/parse.h"

void
subject_describe(struct subject *db, struct deadline d)
{
    const enum postgresql_agent agent = known_postgresql_agent(db->cib, db->resource);
    uint64_t port = 0;

    (void)!parse_number(PARAMETER(db, "pgport", "5432"), &port);
    db->id = resource_id(db->resource);
    db->is_replicated = resource_is_promotable(db->resource);
    db->is_own_clone = db->is_replicated && agent == POSTGRESQL_NATIVE;
    db->server = (struct server){
        .data = PARAMETER(db, "pgdata", "/var/lib/pgsql/data"),
        .programs = PARAMETER(db, "bindir", ""),
        .sockets = database_host(db->cib, db->resource),
        .user = PARAMETER(db, agent == POSTGRESQL_PAF ? "system_user" : "pgdba", "postgres"),
        .port = (uint16_t)port,
        .deadline = d};
    db->replica = (struct replica){
        .server = &db->server,
        .resource = db->id,
        .name = db->node,
        .directory = PARAMETER(db, "node_directory", "/srv/postgresql-node"),
        .state_directory = PARAMETER(db, "state_directory", "/srv/postgresql-state")};
}

int
subject_open(const struct subject *db, const char *database, struct session **ret, struct err *e)
{
    OCF_BUF struct buf conninfo = BUF_INIT(SMALL_FILE_MAX);
    struct server s = db->server;

    s.deadline = deadline_cap(s.deadline, QUERY_MS);
    if (known_postgresql_agent(db->cib, db->resource) == POSTGRESQL_NATIVE) {
        return sql_open(&s, nullptr, database, ret, e);
    }
    /* Other agents may connect by TCP, and their pgdata may have only the configuration. */
    sql_add_option(&conninfo, "user", s.user);
    sql_add_option(&conninfo, "requirepeer", s.user);
    sql_add_option(&conninfo, "host", s.sockets);
    return sql_open(&s, buf_str(&conninfo),
                    database != nullptr ? database : PARAMETER(db, "pgdb", "template1"), ret, e);
}

int
subject_ask(const struct subject *db, const char *query, struct rows **ret, struct err *e)
{
    return sql_ask(db->session, query, deadline_cap(db->server.deadline, QUERY_MS), ret, e);
}
