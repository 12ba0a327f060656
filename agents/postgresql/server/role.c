/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/role.h"

#include "base/text.h"
#include "server/config.h"
#include "server/sql.h"

#define PGPASS(r)    PATH("%s/pgpass", (r)->directory)
#define PGPASS_START "*:*:*:" REPLICATION_ROLE ":"

constexpr int ASK_MS = 15000;

int
role_require_no_members(const struct server *s, struct err *e)
{
    OCF_ROWS struct rows *rows = nullptr;

    TRY(sql_query(s, nullptr,
                  "SELECT string_agg(member::regrole::text, ', ') FROM pg_auth_members "
                  "WHERE roleid = to_regrole('" REPLICATION_ROLE "')",
                  &rows, e));
    if (rows_get(rows, 0, 0)[0] == '\0') {
        return 0;
    }
    return err_set(e, ERR_CONFLICT,
                   "The cluster lets the role " REPLICATION_ROLE " read all data, and its members "
                   "could do so, too: %.300s. Rename that role in the original database.",
                   rows_get(rows, 0, 0));
}

int
role_equip(const struct server *s, const char *password, struct err *e)
{
    /* There may be no standby that could confirm a commit. No log or statistics gets the hash. */
    static const char settings[] =
        "SELECT set_config(name, value, false) FROM (VALUES ('synchronous_commit', 'local'), "
        "('log_statement', 'none'), ('log_min_duration_statement', '-1'), "
        "('log_min_duration_sample', '-1'), ('log_transaction_sample_rate', '0'), "
        "('log_min_error_statement', 'panic'), ('track_activities', 'off'), "
        "('pg_stat_statements.track', 'none')) wanted(name, value)";
    OCF_BUF struct buf role = BUF_INIT_SECRET(SMALL_FILE_MAX);
    OCF_ROWS struct rows *present = nullptr;

    TRY(role_require_no_members(s, e));
    TRY(sql_query(s, nullptr, "SELECT FROM pg_roles WHERE rolname = '" REPLICATION_ROLE "'",
                  &present, e));
    BUF_CAT(&role, rows_count(present) == 0 ? "CREATE" : "ALTER",
            " ROLE " REPLICATION_ROLE
            " NOSUPERUSER REPLICATION LOGIN INHERIT VALID UNTIL 'infinity' PASSWORD '");
    TRY(sql_hash_password(password, &role, e));
    buf_adds(&role, "'");
    return sql_run(s, (const char *const[]){settings, buf_str(&role), ROLE_RIGHTS, nullptr}, e);
}

static int
ask(const struct replica *r, const char *address, const char *options, const char *query,
    struct rows **ret, struct err *e)
{
    OCF_BUF struct buf conninfo = BUF_INIT_SECRET(SMALL_FILE_MAX);
    struct server limited = *r->server;

    limited.deadline = deadline_cap(limited.deadline, ASK_MS);
    replica_conninfo(r, address, &conninfo);
    BUF_CAT(&conninfo, " ", options);
    return sql_query(&limited, buf_str(&conninfo), query, ret, e);
}

int
role_check(const struct replica *r, const char *address, struct err *e)
{
    OCF_ROWS struct rows *rows = nullptr;

    TRY(ask(r, address, "",
            "SELECT rolreplication AND pg_has_role('pg_checkpoint', 'usage') FROM pg_roles "
            "WHERE rolname = current_user AND pg_read_binary_file('PG_VERSION') <> ''",
            &rows, e));
    return strcmp(rows_get(rows, 0, 0), "t") == 0 ? 0 : err_set(e, ERR_DENIED, "it lacks a right");
}

int
role_log_in(const struct replica *r, const char *address, const char *password, const char *options,
            struct err *e)
{
    OCF_BUF struct buf all = BUF_INIT_SECRET(SMALL_FILE_MAX);

    buf_adds(&all, options);
    if (password != nullptr) {
        sql_add_option(&all, "password", password);
    }
    return ask(r, address, buf_str(&all), "SELECT", nullptr, e);
}

static void
add_pgpass_line(const char *password, struct buf *ret)
{
    buf_adds(ret, PGPASS_START);
    for (const char *c = password; *c != '\0'; c++) {
        buf_adds(ret, *c == '\\' || *c == ':' ? "\\" : "");
        buf_add(ret, c, 1);
    }
}

int
role_store_password(const struct replica *r, const char *password, struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT_SECRET(SMALL_FILE_MAX);

    add_pgpass_line(password, &text);
    buf_adds(&text, "\n");
    return file_replace(r->server, PGPASS(r), buf_str(&text), e);
}

bool
role_has_stored(const struct replica *r, const char *password)
{
    OCF_BUF struct buf text = BUF_INIT_SECRET(SMALL_FILE_MAX);
    OCF_BUF struct buf wanted = BUF_INIT_SECRET(SMALL_FILE_MAX);

    (void)!file_read(r->server, PGPASS(r), &text, nullptr);
    add_pgpass_line(password, &wanted);
    char *lines = text.data;

    for (const char *line = nullptr; (line = next_line(&lines)) != nullptr;) {
        if (text_begins_with(line, PGPASS_START)) {
            return strcmp(line, buf_str(&wanted)) == 0;
        }
    }
    return false;
}
