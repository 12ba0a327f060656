/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "regions/heartbeat.h"

#include "base/parse.h"
#include "base/program.h"
#include "base/text.h"
#include "server/passive.h"
#include "server/role.h"

#include <inttypes.h>

/* A dump that is being made or restored holds locks on the table. */
#define BRIEFLY "SET lock_timeout = '2s'; SET synchronous_commit = local; "

/* A dump can give the table to another role, whose triggers would run as the superuser. */
#define IS_OWN_TABLE                                                                               \
    "EXISTS (SELECT FROM pg_class, pg_roles owner WHERE pg_class.oid = "                           \
    "to_regclass('ocf_aws.heartbeat') AND owner.oid = relowner AND rolsuper)"

#define REQUIRE(condition)                                                                         \
    "DO $$BEGIN IF NOT " condition " THEN RAISE insufficient_privilege; END IF; END$$; "

#define PLACE_NOTE "placed"

/* A dump with --clean creates the database postgres anew, and so removes the rights of the role. */
static const char creation[] = BRIEFLY REQUIRE(
    "current_database() = 'postgres'") "CREATE SCHEMA IF NOT EXISTS ocf_aws; ALTER SCHEMA ocf_aws "
                                       "OWNER TO CURRENT_USER; "
                                       "DO $$BEGIN IF NOT " IS_OWN_TABLE
                                       " THEN DROP TABLE IF EXISTS ocf_aws.heartbeat; END IF; "
                                       "END$$; "
                                       "CREATE TABLE IF NOT EXISTS ocf_aws.heartbeat (time bigint, "
                                       "granted bigint, acknowledged text); "
                                       "DELETE FROM ocf_aws.heartbeat; "
                                       "ALTER TABLE ocf_aws.heartbeat ADD IF NOT EXISTS certain "
                                       "bigint, DROP IF EXISTS single, "
                                       "ADD single boolean PRIMARY KEY DEFAULT true CHECK "
                                       "(single); "
                                       "INSERT INTO ocf_aws.heartbeat (time, granted, "
                                       "acknowledged) VALUES (0, 0, ''); "
                                       "GRANT USAGE ON SCHEMA ocf_aws TO " REPLICATION_ROLE "; "
                                       "GRANT SELECT ON ocf_aws.heartbeat TO " REPLICATION_ROLE
                                       "; " ROLE_RIGHTS "; ";

constexpr int QUERY_MAX = 16384;
constexpr int QUERY_MS = 15000;
constexpr uint64_t IDLE_S = 20;
constexpr uint64_t PLACE_PERIOD_S = 3600;

static int
query(const struct server *s, const char *remote, const char *first, const char *second,
      struct rows **ret, struct err *e)
{
    OCF_BUF struct buf text = BUF_INIT(QUERY_MAX);
    struct server limited = *s;

    limited.deadline = deadline_cap(s->deadline, QUERY_MS);
    BUF_CAT(&text, first, second);
    if (ret != nullptr) {
        rows_done(ret);
    }
    return sql_query(&limited, remote, buf_str(&text), ret, e);
}

uint64_t
heartbeat_number(const struct rows *rows, size_t column)
{
    uint64_t number = 0;

    return parse_number(rows_get(rows, 0, column), &number) ? number : 0;
}

/* --- reading --- */

int
heartbeat_select(const struct server *s, const char *remote, const char *expressions,
                 struct rows **ret, struct err *e)
{
    static const char row[] =
        " FROM (SELECT coalesce(min(time), 0) AS time, coalesce(min(granted), 0) AS granted, "
        "max(acknowledged) AS acknowledged, coalesce(min((to_jsonb(h) ->> 'certain')::bigint), 0) "
        "AS certain FROM ocf_aws.heartbeat h) heartbeat";
    static const char zeros[] =
        " FROM (VALUES (0, 0, '', 0)) heartbeat (time, granted, acknowledged, certain)";
    OCF_BUF struct buf select = BUF_INIT(QUERY_MAX);

    BUF_CAT(&select, BRIEFLY "SELECT ", expressions);
    const int rc = query(s, remote, buf_str(&select), row, ret, e);

    return rc == -ERR_REJECTED ? query(s, remote, buf_str(&select), zeros, ret, e) : rc;
}

/* An idle database in maintenance mode writes nothing, so the copy asks whether it has all. */
static void
ask_idle_source(const struct world *w, const char *address, uint64_t *current_s)
{
    OCF_BUF struct buf conninfo = BUF_INIT(QUERY_MAX);
    OCF_ROWS struct rows *theirs = nullptr;
    OCF_ROWS struct rows *ours = nullptr;
    struct err e = {};
    uint64_t sent_lsn = 0;
    uint64_t replayed_lsn = 0;

    replica_conninfo(&w->replica, address, &conninfo);
    if (query(&w->server, buf_str(&conninfo),
              "SELECT floor(extract(epoch FROM now())), pg_current_wal_flush_lsn()", "", &theirs,
              &e) == 0 &&
        query(&w->server, nullptr, "SELECT pg_last_wal_replay_lsn()", "", &ours, &e) == 0 &&
        lsn_parse(rows_get(theirs, 0, 1), &sent_lsn) &&
        lsn_parse(rows_get(ours, 0, 0), &replayed_lsn) && replayed_lsn >= sent_lsn) {
        *current_s = heartbeat_number(theirs, 0);
    }
}

#define OF_RECEIVER(column)                                                                        \
    ", (SELECT " column " FROM pg_stat_wal_receiver WHERE status = 'streaming')"

struct copy_view
heartbeat_read_copy(struct site *s)
{
    enum { EPOCH, WRITTEN, CERTAIN, ACKNOWLEDGED, TIMELINE, LSN, SOURCE };
    struct world *w = region_of(s)->world;
    OCF_ROWS struct rows *rows = nullptr;

    if (heartbeat_select(&w->server, nullptr,
                         "granted, " HEARTBEAT_WRITTEN ", certain, acknowledged" OF_RECEIVER(
                             "received_tli") OF_RECEIVER("flushed_lsn") OF_RECEIVER("sender_host"),
                         &rows, &(struct err){}) < 0) {
        return (struct copy_view){};
    }
    struct copy_view v = {.is_open = true,
                          .received.timeline = (uint32_t)heartbeat_number(rows, TIMELINE),
                          .epoch = heartbeat_number(rows, EPOCH),
                          .written_s = heartbeat_number(rows, WRITTEN),
                          .current_s = heartbeat_number(rows, WRITTEN),
                          .certain_s = heartbeat_number(rows, CERTAIN)};

    if (!position_parse(rows_get(rows, 0, ACKNOWLEDGED), &w->memory, &v.acknowledged)) {
        v.acknowledged = (struct position){};
    }
    if (!position_exists(v.received)) {
        return v;
    }
    /* The stream may end between the parts of the query. It then counts for one more watch. */
    (void)!lsn_parse(rows_get(rows, 0, LSN), &v.received.lsn);
    (void)!wal_add_history(&w->server, &v.received, &w->memory, nullptr);
    if (v.written_s + IDLE_S < s->now_s && peer_at(s, rows_get(rows, 0, SOURCE)) != NO_PEER) {
        ask_idle_source(w, rows_get(rows, 0, SOURCE), &v.current_s);
    }
    return v;
}

/* --- writing --- */

/* Appends the copies in the other region that replicate from this database. */
static void
add_remote_copies(const struct site *s, struct buf *ret)
{
    buf_adds(ret, "pg_stat_replication WHERE state = 'streaming' AND flush_lsn <= sent_lsn "
                  "AND application_name IN (NULL");
    for (size_t i = PEER_REMOTE; i < s->n; i++) {
        BUF_CAT(ret, ", '" PASSIVE_NAME_PREFIX, address_of(s, i), "'");
    }
    buf_adds(ret, ")");
}

bool
heartbeat_has_remote_copy(struct site *s)
{
    OCF_BUF struct buf copies = BUF_INIT(QUERY_MAX);
    OCF_ROWS struct rows *rows = nullptr;

    add_remote_copies(s, &copies);
    return query(region_of(s)->server, nullptr, "SELECT FROM ", buf_str(&copies), &rows,
                 &(struct err){}) == 0 &&
           rows_count(rows) > 0;
}

/* Appends the SQL for the column `acknowledged`. A database that is alone has no failover. */
static int
add_acknowledged(const struct region *r, struct buf *ret)
{
    struct position confirmed = {};
    struct claim claim = {};

    TRY(DO(r->db, read_claim, &claim));
    if (!claim.is_replicated) {
        buf_adds(ret, "(SELECT left(pg_walfile_name(lsn), 8) || '-' || "
                      "upper(lpad(to_hex((lsn - '0/0')::bigint), 16, '0')) "
                      "FROM pg_current_wal_flush_lsn() lsn)");
        return 0;
    }
    TRY(DO(r->db, read_confirmed, &confirmed));
    buf_adds(ret, "'");
    position_format(ret, confirmed);
    buf_adds(ret, "'");
    return 0;
}

int
heartbeat_create(struct site *s)
{
    return query(region_of(s)->server, nullptr, creation, "", nullptr, s->e);
}

int
heartbeat_write(struct site *s, uint64_t epoch, enum copies *ret)
{
    const struct region *r = region_of(s);
    const size_t n_remote = s->n - PEER_REMOTE;
    OCF_BUF struct buf update = BUF_INIT(QUERY_MAX);
    OCF_ROWS struct rows *rows = nullptr;

    buf_adds(&update, "WITH copies AS (SELECT count(DISTINCT application_name) AS n, "
                      "floor(extract(epoch FROM min(reply_time))) AS replied FROM ");
    add_remote_copies(s, &update);
    buf_adds(&update, ") UPDATE ocf_aws.heartbeat SET acknowledged = ");
    TRY(add_acknowledged(r, &update));
    buf_addf(&update,
             ", time = floor(extract(epoch FROM now())), granted = %" PRIu64
             ", certain = coalesce((SELECT replied FROM copies WHERE n = %zu), certain) "
             "WHERE has_table_privilege('" REPLICATION_ROLE "', 'ocf_aws.heartbeat', 'SELECT') "
             "RETURNING (SELECT n FROM copies)",
             epoch, n_remote);
    if (query(r->server, nullptr, BRIEFLY REQUIRE(IS_OWN_TABLE), buf_str(&update), &rows,
              &(struct err){}) < 0 ||
        rows_count(rows) != 1) {
        TRY(query(r->server, nullptr, creation, buf_str(&update), &rows, s->e));
    }
    const uint64_t n = heartbeat_number(rows, 0);

    *ret = n == n_remote ? COPIES_ALL : COPIES_SOME;
    *ret = n == 0 ? COPIES_NONE : *ret;
    return 0;
}

/* --- the place --- */

static bool
is_place(const char *text)
{
    return strstr(text, " vpc-") != nullptr &&
           text[strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789- ")] == '\0';
}

void
heartbeat_note_place(struct site *s, uint64_t epoch)
{
    const struct world *w = region_of(s)->world;
    OCF_BUF struct buf period = BUF_INIT(QUERY_MAX);
    OCF_BUF struct buf last = BUF_INIT(QUERY_MAX);
    OCF_BUF struct buf output = BUF_INIT(ERR_TEXT_MAX);

    buf_addf(&period, "%" PRIu64 " %" PRIu64, epoch, s->now_s / PLACE_PERIOD_S);
    if ((ocf_entry_get(w->ctx, PLACE_NOTE, &last) &&
         strcmp(buf_str(&last), buf_str(&period)) == 0) ||
        program_run((const char *const[]){"ocf-aws", "print-place", nullptr}, nullptr,
                    deadline_cap(w->server.deadline, QUERY_MS), &output, nullptr) != 0 ||
        output.len == 0) {
        return;
    }
    const char *place = text_trim(output.data);

    if (is_place(place) &&
        query(&w->server, nullptr, BRIEFLY "COMMENT ON TABLE ocf_aws.heartbeat IS ",
              PATH("'%s %s'", address_of(s, PEER_OWN), place), nullptr, s->e) == 0) {
        ocf_entry_put(w->ctx, PLACE_NOTE, &period);
    }
}

void
heartbeat_remote_place(struct site *s, struct buf *ret)
{
    OCF_ROWS struct rows *rows = nullptr;

    if (query(region_of(s)->server, nullptr, BRIEFLY,
              "SELECT split_part(text, ' ', 1), substring(text FROM ' (.*)') "
              "FROM obj_description(to_regclass('ocf_aws.heartbeat'), 'pg_class') text",
              &rows, &(struct err){}) < 0) {
        return;
    }
    const size_t writer = peer_at(s, rows_get(rows, 0, 0));

    if (writer >= PEER_REMOTE && writer != NO_PEER && is_place(rows_get(rows, 0, 1))) {
        buf_adds(ret, rows_get(rows, 0, 1));
    }
}
