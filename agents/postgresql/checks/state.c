/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Ask the PostgreSQL of this node what would keep it from serving, now or after a promotion. */
#include "base/config_file.h"
#include "base/parse.h"
#include "checks/subject.h"
#include "cluster/known_services.h"

#include <errno.h>
#include <sys/statvfs.h>

/* Queries on a standby hold up its replay for up to 30 s, unless the operator allows more. */
constexpr int STALL_S = 45;

/* A promotion begins a new WAL segment, which usually has 16 MiB. */
constexpr uint64_t LOW_BYTES = UINT64_C(32) << 20;
constexpr uint64_t FULL_BYTES = UINT64_C(1) << 20;

/* The settings that guard commits: first those of the server. */
static const char guards_query[] =
    "WITH guard(name, value, is_default) AS ("
    "SELECT name, setting, false FROM pg_settings WHERE name ~ '^(" DATABASE_GUARDS ")$' "
    "AND source IN ('configuration file', 'command line') "
    /* A default for the role of this connection hides the value of the files. */
    "UNION ALL SELECT s.name, f.setting, false FROM pg_file_settings f, pg_settings s "
    "WHERE s.name = 'synchronous_commit' AND lower(f.name) = s.name AND applied "
    "AND source ~ 'global|database|user' "
    /* Roles and databases have defaults. A function's SET clause ends before the commit. */
    "UNION ALL SELECT regexp_replace(concat_ws(' IN ', "
    "CASE WHEN setrole <> 0 THEN 'ROLE ' || quote_ident(rolname) "
    "WHEN setdatabase = 0 THEN 'ROLE ALL' END, "
    "'DATABASE ' || quote_ident(datname)), '[[:cntrl:]]', '?', 'g'), value, true "
    "FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole "
    "LEFT JOIN pg_database d ON d.oid = setdatabase, "
    "unnest(setconfig) entry, substring(entry, '^synchronous_commit=(.*)') value "
    "WHERE NOT pg_is_in_recovery() AND rolcanlogin IS NOT FALSE) "
    /* Files and defaults keep a value as it was typed. */
    "SELECT name, CASE WHEN is_default THEN value END, value ~* '^(off|false|no|0)$' AS is_off "
    "FROM guard WHERE value !~* '^(on|true|yes|1|remote_apply)$' "
    "ORDER BY is_default, is_off DESC, 1, 2 LIMIT 13";

/* A slot of PostgreSQL 17 that is synchronized from the active database has no consumer. */
enum { SLOT, IS_UNUSED, HELD_BYTES, USUAL_BYTES, WAL_DIRECTORY };
static const char slots_query[] = "SELECT slot_name, pg_is_in_recovery() AND NOT active "
                                  "AND NOT to_jsonb(s) @> '{\"synced\": true}', "
                                  "CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() "
                                  "ELSE pg_current_wal_lsn() END - restart_lsn, "
                                  "greatest(pg_size_bytes(current_setting('max_wal_size')), "
                                  "pg_size_bytes(current_setting('wal_keep_size', true))), "
                                  "current_setting('data_directory') || '/pg_wal' "
                                  "FROM pg_replication_slots s WHERE restart_lsn IS NOT NULL "
                                  "AND NOT to_jsonb(s) @> '{\"wal_status\": \"lost\"}'";

/* The first column says what a row is about. */
static const char state_query[] =
    "SELECT 'full', '' WHERE NOT pg_is_in_recovery() "
    "AND (SELECT count(*) FROM pg_stat_activity "
    "WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()) "
    ">= current_setting('max_connections')::int "
    "- current_setting('superuser_reserved_connections')::int "
    "- coalesce(current_setting('reserved_connections', true)::int, 0) "

    "UNION ALL SELECT 'read-only', '' FROM pg_settings WHERE NOT pg_is_in_recovery() "
    "AND name = 'default_transaction_read_only' AND setting = 'on' "
    "AND source IN ('configuration file', 'command line', 'global') "

    "UNION ALL SELECT 'directory', current_setting('data_directory') || below "
    "FROM unnest(ARRAY['', '/pg_wal']) below "

    "UNION ALL SELECT 'directory', path "
    "FROM pg_tablespace, pg_tablespace_location(oid) path WHERE path LIKE '/%' "

    "UNION ALL SELECT 'unarchived', '' FROM pg_ls_dir('pg_wal/archive_status') file "
    "WHERE NOT pg_is_in_recovery() AND current_setting('archive_mode') <> 'off' "
    "AND file LIKE '%.ready' "
    "HAVING min((pg_stat_file('pg_wal/archive_status/' || file, true)).modification) "
    "< now() - interval '2min' "

    "UNION ALL SELECT 'replayer', pid::text FROM pg_stat_activity WHERE backend_type = 'startup' "

    "UNION ALL SELECT 'held', '' FROM pg_settings WHERE name = 'recovery_min_apply_delay' "
    "AND CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() OR setting::int > 10000 END "

    "UNION ALL SELECT CASE WHEN pg_is_wal_replay_paused() THEN 'paused' "
    "WHEN current_setting('recovery_min_apply_delay', true) <> '0' THEN 'delayed' "
    "WHEN received IS NULL OR pg_last_wal_replay_lsn() >= received THEN '' "
    /* A busy standby is always a little behind. */
    "WHEN pg_sleep(0.2)::text = '' AND pg_last_wal_replay_lsn() < received THEN 'behind' END, "
    "pg_last_wal_replay_lsn()::text "
    "FROM pg_last_wal_receive_lsn() received WHERE pg_is_in_recovery() ";

/* Return the free bytes in a directory, or UINT64_MAX after it has added a finding. */
static uint64_t
room_in(const struct subject *db, const char *directory, struct findings *ret)
{
    struct statvfs volume;

    if (statvfs(directory, &volume) < 0) {
        struct err e = {};

        if (errno == ENOENT) {
            FINDING(ret, "database-directory-missing", "resource", db->id, "database", db->node,
                    "directory", directory);
            return UINT64_MAX;
        }
        (void)err_set(&e, ERR_SYSTEM, "%s: %s", directory, strerror(errno));
        FINDING(ret, "database-not-checked", "resource", db->id, "database", db->node, "error",
                e.text);
        return UINT64_MAX;
    }
    /* Some file systems do not count their inodes. */
    return volume.f_files == 0 || volume.f_favail > 0 ? (uint64_t)volume.f_bavail * volume.f_frsize
                                                      : 0;
}

static void
check_room(const struct subject *db, const char *directory, struct findings *ret)
{
    uint64_t bytes = room_in(db, directory, ret);

    if (bytes >= LOW_BYTES) {
        return;
    }
    if (db->is_standby) {
        FINDING(ret, "standby-volume-full", "resource", db->id, "node", db->node, "directory",
                directory);
    } else if (bytes < FULL_BYTES) {
        FINDING(ret, "database-volume-full", "resource", db->id, "directory", directory);
    } else {
        FINDING(ret, "database-volume-low", "resource", db->id, "directory", directory);
    }
}

/* A volume may be smaller than the settings assume, so half of its room is a limit too. */
static int
check_slots(const struct subject *db, struct findings *ret, struct err *e)
{
    OCF_ROWS struct rows *rows = nullptr;

    TRY(subject_ask(db, slots_query, &rows, e));
    for (size_t row = 0; row < rows_count(rows); row++) {
        const char *slot = rows_get(rows, row, SLOT);
        uint64_t held = 0;
        uint64_t usual = 0;

        if (rows_is_true(rows, row, IS_UNUSED)) {
            FINDING(ret, "slot-left-on-standby", "resource", db->id, "database", db->node, "slot",
                    slot);
        } else if (parse_number(rows_get(rows, row, HELD_BYTES), &held) &&
                   parse_number(rows_get(rows, row, USUAL_BYTES), &usual) &&
                   (held > usual || held > room_in(db, rows_get(rows, row, WAL_DIRECTORY), ret))) {
            FINDING(ret, "slot-holds-wal", "resource", db->id, "database", db->node, "slot", slot);
        }
    }
    return 0;
}

/* A standby connects to a new source only when it has replayed all that it has. */
static void
report_held(const struct subject *db, struct findings *ret)
{
    if (known_postgresql_needs_standby(db->cib, db->resource)) {
        FINDING(ret, "standby-cannot-follow", "resource", db->id, "database", db->node, "node",
                db->node);
    }
}

/* The standby has WAL that it has not replayed. Only a second look tells whether it is stuck. */
static void
check_progress(const struct subject *db, const char *position, struct findings *ret)
{
    const struct finding *last = database_fact(db->before, "database-replay", nullptr);
    uint64_t now_s = (uint64_t)deadline_wall_s(db->server.deadline);
    uint64_t seen_s = now_s;

    if (last != nullptr && strcmp(finding_get(last, "value"), position) == 0) {
        seen_s = finding_get_number(last, "seen");
    }
    FINDING(ret, "fact", "kind", "database-replay", "name", "position", "value", position,
            "resource", db->id, "seen", NUMBER(seen_s));
    if (now_s >= seen_s + STALL_S) {
        FINDING(ret, "standby-replay-stuck", "resource", db->id, "node", db->node, "position",
                position);
        report_held(db, ret);
    }
}

/* Whether a signal or a debugger has stopped a process. An idle database has no other sign of that.
 */
static bool
is_stopped(const char *pid)
{
    OCF_BUF struct buf status = BUF_INIT(CONFIG_FILES_MAX);

    return config_read_files(PATH("/proc/%s", pid), "status", &status) &&
           strcasestr(buf_str(&status), "State:\tT") != nullptr;
}

/* Only the default of a role or a database has a value. Without a standby, only off is unsafe. */
static int
check_guards(const struct subject *db, struct findings *ret, struct err *e)
{
    OCF_ROWS struct rows *rows = nullptr;

    TRY(subject_ask(db, guards_query, &rows, e));
    for (size_t row = 0; row < rows_count(rows); row++) {
        const char *name = rows_get(rows, row, 0);
        const char *value = rows_get(rows, row, 1);

        if (!db->is_replicated && !rows_is_true(rows, row, 2)) {
            continue;
        }
        if (value[0] == '\0') {
            FINDING(ret, "commits-unsafe", "resource", db->id, "database", db->node, "name", name);
        } else {
            FINDING(ret, "commits-unsafe-by-default", "resource", db->id, "owner", name, "value",
                    value);
        }
    }
    return 0;
}

static void
report_row(const struct subject *db, const char *what, const char *value, struct findings *ret)
{
    if (strcmp(what, "full") == 0) {
        FINDING(ret, "database-connections-full", "resource", db->id);
    } else if (strcmp(what, "read-only") == 0) {
        FINDING(ret, "database-read-only", "resource", db->id);
    } else if (strcmp(what, "unarchived") == 0) {
        FINDING(ret, "archive-behind", "resource", db->id);
    } else if (strcmp(what, "directory") == 0) {
        check_room(db, value, ret);
        check_place(db, value, ret);
    } else if (strcmp(what, "paused") == 0) {
        FINDING(ret, "standby-replay-paused", "resource", db->id, "node", db->node);
    } else if (strcmp(what, "replayer") == 0 && is_stopped(value)) {
        FINDING(ret, "standby-replay-stopped", "resource", db->id, "node", db->node, "pid", value);
        report_held(db, ret);
    } else if (strcmp(what, "delayed") == 0) {
        FINDING(ret, "standby-replay-delayed", "resource", db->id, "node", db->node);
    } else if (strcmp(what, "held") == 0) {
        report_held(db, ret);
    } else if (strcmp(what, "behind") == 0) {
        check_progress(db, value, ret);
    }
}

int
check_state(const struct subject *db, struct findings *ret, struct err *e)
{
    OCF_ROWS struct rows *rows = nullptr;

    TRY(subject_ask(db, state_query, &rows, e));
    FINDING(ret, "fact", "kind", "database-role", "name", "role", "value",
            db->is_standby ? "standby" : "active", "resource", db->id);
    for (size_t row = 0; row < rows_count(rows); row++) {
        report_row(db, rows_get(rows, row, 0), rows_get(rows, row, 1), ret);
    }
    if (db->is_standby && !db->is_replicated &&
        known_postgresql_agent(db->cib, db->resource) == POSTGRESQL_NATIVE) {
        FINDING(ret, "database-in-recovery", "resource", db->id, "directory", db->server.data);
    }
    TRY(check_guards(db, ret, e));
    return check_slots(db, ret, e);
}
