/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/look.h"

#include "base/parse.h"
#include "server/data.h"
#include "server/sql.h"

#include <strings.h>

/*
 * A standby gives one row, and a primary one more for each standby. Unlike flush_lsn, replay_lsn is
 * always the end of a record. A standby that is ahead reports more than it was sent.
 */
static const char query[] =
    "SELECT 'standby', CASE WHEN concat(current_setting('recovery_target'), "
    "current_setting('recovery_target_lsn'), current_setting('recovery_target_name'), "
    "current_setting('recovery_target_time'), current_setting('recovery_target_xid')) <> '' "
    "OR current_setting('recovery_target_timeline') = 'current' THEN 'targeted' WHEN "
    "pg_is_wal_replay_paused() "
    "OR current_setting('recovery_min_apply_delay') <> '0' THEN 'held' END, received_tli::text, "
    "pg_last_wal_replay_lsn(), flushed_lsn, NULL::int, NULL::bool "
    "FROM (SELECT) one LEFT JOIN pg_stat_wal_receiver ON status = 'streaming' "
    "WHERE pg_is_in_recovery() "
    "UNION ALL SELECT 'primary', '', "
    "('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint::text, NULL, "
    "pg_current_wal_flush_lsn(), NULL::int, current_setting('synchronous_standby_names') <> '' "
    "WHERE NOT pg_is_in_recovery() "
    "UNION ALL (SELECT 'sender', application_name, NULL, replay_lsn, flush_lsn, "
    "CASE WHEN state = 'streaming' AND flush_lsn <= sent_lsn THEN pid END, "
    "sync_state IN ('sync', 'quorum') FROM pg_stat_replication "
    "WHERE state IN ('catchup', 'streaming') AND replay_lsn <= sent_lsn "
    "AND usename = '" REPLICATION_ROLE "' ORDER BY backend_start)";

/* A database without members may be of any version. */
static const char plain_query[] =
    "SELECT CASE WHEN pg_is_in_recovery() THEN 'standby' ELSE 'primary' END, '', '', "
    "pg_last_wal_replay_lsn()";

enum column { KIND, NAME, TIMELINE, REPLAYED, RECEIVED, LINK, IS_AWAITED };

/* Linux has no higher pid. */
constexpr int PID_BITS = 22;

static uint32_t
timeline_of(const struct rows *rows, size_t row)
{
    uint64_t timeline = 0;

    return parse_number(rows_get(rows, row, TIMELINE), &timeline) ? (uint32_t)timeline : 0;
}

static uint64_t
lsn_of(const struct rows *rows, size_t row, enum column column)
{
    uint64_t lsn = 0;

    return lsn_parse(rows_get(rows, row, column), &lsn) ? lsn : 0;
}

static void
take_standbys(const struct server *s, const struct rows *rows, struct position current,
              const char *const names[], size_t n_names, struct server_view *ret)
{
    struct wal_memory *memory = nullptr;
    bool is_known = n_names > 0 && wal_add_history(s, &current, &memory, nullptr) == 0;
    const uint64_t began_lsn = current.origin == nullptr ? 0 : current.origin->lsn;

    wal_memory_free(memory);
    for (size_t row = 0; is_known && row < rows_count(rows); row++) {
        for (size_t i = 0; i < n_names; i++) {
            if (strcasecmp(rows_get(rows, row, NAME), names[i]) == 0 &&
                lsn_of(rows, row, REPLAYED) > began_lsn) {
                ret->standbys[i] = (struct position){.timeline = current.timeline,
                                                     .lsn = lsn_of(rows, row, REPLAYED)};
            }
        }
    }
}

/* Of two connections with one name, the later one counts. */
static void
take_link(const struct rows *rows, size_t row, const char *const names[], size_t n_names,
          struct server_view *ret)
{
    for (size_t i = 0; i < n_names; i++) {
        if (strcasecmp(rows_get(rows, row, NAME), names[i]) == 0) {
            ret->links[i] =
                (struct sender){.flushed_lsn = lsn_of(rows, row, RECEIVED),
                                .is_awaited = rows_get(rows, row, IS_AWAITED)[0] == 't'};
            (void)!parse_number(rows_get(rows, row, LINK), &ret->links[i].id);
        }
    }
}

static void
take_rows(const struct server *s, const struct rows *rows, const char *const names[],
          size_t n_names, struct server_view *ret)
{
    ret->is_open = true;
    for (size_t row = 0; row < rows_count(rows); row++) {
        const struct position at = {.timeline = timeline_of(rows, row),
                                    .lsn = lsn_of(rows, row, RECEIVED)};

        if (strcmp(rows_get(rows, row, KIND), "standby") == 0) {
            ret->role = SERVER_STANDBY;
            ret->replayed_lsn = lsn_of(rows, row, REPLAYED);
            ret->is_held = strcmp(rows_get(rows, row, NAME), "held") == 0;
            ret->is_streaming = position_exists(at);
            ret->received = at;
        } else if (strcmp(rows_get(rows, row, KIND), "primary") == 0) {
            ret->role = SERVER_PRIMARY;
            ret->flushed = at;
            ret->waits_for_none = rows_get(rows, row, IS_AWAITED)[0] == 'f';
            take_standbys(s, rows, (struct position){.timeline = at.timeline}, names, n_names, ret);
        } else {
            take_link(rows, row, names, n_names, ret);
        }
    }
}

static int
look_at_processes(const struct server *s, struct look *ret, struct err *e)
{
    OCF_PROCESSES struct processes all = {};

    TRY(processes_find(s, &all, e));
    const struct process *startup = processes_first(&all, PROCESS_STARTUP);

    if (processes_first(&all, PROCESS_POSTMASTER) == nullptr) {
        ret->view.role = all.n == 0 ? SERVER_DOWN : SERVER_ORPHANED;
        ret->view.run = RUN_NONE;
    } else if (startup != nullptr) {
        /* An open standby has this process too. */
        ret->is_recovering = ret->refusal.code == 0 || ret->view.role == SERVER_PRIMARY;
        ret->work = processes_work(&all, deadline_now_ms(s->deadline));
        /* A standby that stays closed begins to receive when it has replayed all that it had. */
        ret->may_idle = processes_first(&all, PROCESS_RECEIVER) != nullptr;
        memcpy(ret->segment, startup->segment, sizeof(ret->segment));
    }
    return 0;
}

int
server_look(const struct server *s, const char *const names[], size_t n_names, struct look *ret,
            struct err *e)
{
    const struct postmaster postmaster = postmaster_find(s);
    const enum postmaster_state state = postmaster.state;
    OCF_ROWS struct rows *rows = nullptr;

    *ret = (struct look){.view.role = data_is_for_standby(s) ? SERVER_STANDBY : SERVER_PRIMARY};
    if (postmaster.started_s != 0) {
        ret->view.run = (postmaster.started_s << PID_BITS) + (uint64_t)postmaster.pid;
    }
    if (state == POSTMASTER_STOPPING) {
        return err_set(e, ERR_SERVICE, "PostgreSQL is shutting down");
    }
    if (state == POSTMASTER_READY) {
        int rc = sql_query(s, nullptr, n_names == 0 ? plain_query : query, &rows, &ret->refusal);

        if (rc == 0) {
            take_rows(s, rows, names, n_names, &ret->view);
            /* A promotion would end at the target, before commits that this standby has confirmed.
             */
            return strcmp(rows_get(rows, 0, NAME), "targeted") == 0
                       ? err_set(e, ERR_CONFLICT, "the standby was started with a recovery target")
                       : 0;
        }
        if (rc != -ERR_CONNECT && rc != -ERR_REJECTED) {
            *e = ret->refusal;
            return rc;
        }
    }
    return look_at_processes(s, ret, e);
}
