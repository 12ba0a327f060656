/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "regions/databases.h"

#include "regions/files.h"
#include "regions/heartbeat.h"
#include "rules/lineage_text.h"

#include <pthread.h>

#define IS_PASSIVE "current_setting('ocf_aws.passive', true) = 'on'"

enum column { ROLE, END, LINEAGE, RECORD, EPOCH, WRITTEN, IS_PAUSED, IS_FULL };

static const char columns[] =
    "CASE WHEN " IS_PASSIVE " THEN 'passive' WHEN pg_is_in_recovery() THEN 'standby' "
    "ELSE 'primary' END, "
    /*
     * A copy without a source was told the end of its WAL at its start. For another one it is what
     * it has replayed, or received while the replay is paused. Only the name of that segment has
     * the timeline.
     */
    "(SELECT coalesce(nullif(current_setting('ocf_aws.end', true), ''), upper(coalesce("
    "(SELECT max(left(file, 8)) FROM pg_ls_dir('pg_wal', false, false) file "
    "WHERE substr(file, 9) = upper(lpad(to_hex((lsn - 1) >> 32), 8, '0') || "
    "lpad(to_hex(((lsn - 1) & 4294967295) / bytes_per_wal_segment), 8, '0'))), "
    "lpad(to_hex(timeline_id), 8, '0')) || '-' || lpad(to_hex(lsn), 16, '0'))) "
    "FROM pg_control_init(), pg_control_checkpoint(), int8("
    "CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_lsn() WHEN pg_is_wal_replay_paused() "
    "THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) "
    "ELSE pg_last_wal_replay_lsn() END - '0/0') lsn), "
    "encode(pg_read_binary_file('" LINEAGE_FILE "'), 'escape'), "
    /* A copy that somebody has promoted is a stray before its monitor has noticed. */
    "CASE WHEN " IS_PASSIVE " AND NOT pg_is_in_recovery() THEN 'stray:0::' ELSE rtrim(encode("
    "pg_read_binary_file('" RECORD_FILE "', 0, 8192, true), 'escape'), chr(10)) END, "
    "granted, " HEARTBEAT_WRITTEN ", "
    "CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() END, "
    /* sql_query() takes a connection for replication if it gets no other. */
    "(SELECT backend_type = 'walsender' FROM pg_stat_get_activity(pg_backend_pid()))";

/* The question to one database. A thread asks it, so that silent ones are awaited together. */
struct question {
    const struct server *server;
    const char *address; /* nullptr for the server of this node */
    struct buf conninfo;
    pthread_t thread;
    struct rows *rows;       /* the answer */
    enum database_role role; /* if there are no rows */
    bool has_thread;
};

static void *
ask(void *arg)
{
    struct question *q = arg;
    const bool is_own = q->address == nullptr;

    if ((is_own || sql_ping(q->server, q->address) == SQL_OPEN) &&
        heartbeat_select(q->server, is_own ? nullptr : buf_str(&q->conninfo), columns, &q->rows,
                         &(struct err){}) < 0) {
        rows_done(&q->rows);
        if (!is_own && sql_ping(q->server, q->address) == SQL_OPEN) {
            q->role = DATABASE_UNREADABLE;
        }
    }
    return nullptr;
}

/* A region that is not upgraded yet gets a record with a new copy, and promotes without renewing
 * it. */
static bool
has_stale_record(const struct database *d)
{
    return !is_stray(&d->record) && d->n_grants > 0 &&
           d->record.epoch < d->grants[d->n_grants - 1].epoch &&
           d->end.timeline > d->record.base.timeline + 1;
}

/* Another node may have a damaged lineage. */
static struct database
parse(const struct rows *rows, struct wal_memory **memory)
{
    static const char *const roles[] = {[DATABASE_PASSIVE] = "passive",
                                        [DATABASE_STANDBY] = "standby"};
    struct database d = {.role = DATABASE_PASSIVE,
                         .heartbeat_epoch = heartbeat_number(rows, EPOCH),
                         .written_s = heartbeat_number(rows, WRITTEN),
                         .is_paused = rows_get(rows, 0, IS_PAUSED)[0] == 't',
                         .is_full = rows_get(rows, 0, IS_FULL)[0] == 't'};

    while (d.role < DATABASE_PRIMARY && strcmp(rows_get(rows, 0, ROLE), roles[d.role]) != 0) {
        d.role++;
    }
    if (!position_parse(rows_get(rows, 0, END), memory, &d.end) || !position_exists(d.end) ||
        !lineage_parse(rows_get(rows, 0, LINEAGE), memory, &d) ||
        !promotion_parse(rows_get(rows, 0, RECORD), memory, &d.record)) {
        return (struct database){.role = DATABASE_UNREADABLE};
    }
    d.record = has_stale_record(&d) ? (struct promotion){} : d.record;
    return d;
}

void
databases_describe(struct site *s, size_t first, size_t end, struct database ret[PEERS_MAX])
{
    struct world *w = region_of(s)->world;
    /* All threads have the same user, so none of them may change it. */
    AS_OWNER(&w->server);
    struct question questions[PEERS_MAX] = {};

    for (size_t i = first; i < end; i++) {
        struct question *q = &questions[i];

        *q = (struct question){.server = &w->server,
                               .address = i == PEER_OWN ? nullptr : address_of(s, i),
                               .conninfo = BUF_INIT(SMALL_FILE_MAX)};
        replica_conninfo(&w->replica, address_of(s, i), &q->conninfo);
        q->has_thread = pthread_create(&q->thread, nullptr, ask, q) == 0;
    }
    for (size_t i = first; i < end; i++) {
        struct question *q = &questions[i];

        if (q->has_thread) {
            (void)pthread_join(q->thread, nullptr);
        } else {
            (void)ask(q);
        }
        ret[i] =
            q->rows == nullptr ? (struct database){.role = q->role} : parse(q->rows, &w->memory);
        rows_done(&q->rows);
        buf_done(&q->conninfo);
    }
}

enum answer
databases_has_remote(struct site *s)
{
    for (size_t i = PEER_REMOTE; i < s->n; i++) {
        if (sql_ping(region_of(s)->server, address_of(s, i)) != SQL_SILENT) {
            return ANSWER_YES;
        }
    }
    return ANSWER_UNKNOWN;
}
