/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Ask the PostgreSQL of this node what would keep it from serving, now or after a promotion. */
#include "base/config_file.h"
#include "base/parse.h"
#include "check/database.h"
#include "cluster/resources.h"

#include <errno.h>
#include <stdio.h>
#include <sys/statvfs.h>

/* Queries on a standby hold up its replay for up to 30 s, unless the operator allows more. */
constexpr int STALL_S = 45;

/* A promotion begins a new WAL segment, which usually has 16 MiB. */
constexpr uint64_t LOW_BYTES = UINT64_C(32) << 20;
constexpr uint64_t FULL_BYTES = UINT64_C(1) << 20;

/* The other queries need a superuser and PostgreSQL 11. */
static const char access_query[] = "SELECT 'able' WHERE current_setting('is_superuser')::bool "
                                   "AND current_setting('server_version_num')::int >= 110000 ";

/* The first column says what a row is about. A tab in the second one begins a further column. */
static const char state_query[] =
    /* The settings that guard commits: first those of the server. */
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

    "SELECT 'role', CASE WHEN pg_is_in_recovery() THEN 'standby' ELSE 'active' END "

    "UNION ALL SELECT 'full', '' WHERE NOT pg_is_in_recovery() "
    "AND (SELECT count(*) FROM pg_stat_activity "
    "WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()) "
    ">= current_setting('max_connections')::int "
    "- current_setting('superuser_reserved_connections')::int "
    "- coalesce(current_setting('reserved_connections', true)::int, 0) "

    "UNION ALL SELECT 'read-only', '' FROM pg_settings WHERE NOT pg_is_in_recovery() "
    "AND name = 'default_transaction_read_only' AND setting = 'on' "
    "AND source IN ('configuration file', 'command line', 'global') "

    /* Files and defaults keep a value as it was typed. */
    "UNION ALL (SELECT "
    "CASE WHEN value ~* '^(off|false|no|0)$' THEN 'unsafe' ELSE 'unsafe-if-replicated' END, "
    "concat_ws(chr(9), name, CASE WHEN is_default THEN value END) "
    "FROM guard WHERE value !~* '^(on|true|yes|1|remote_apply)$' "
    "ORDER BY is_default, 1, 2 LIMIT 13) "

    "UNION ALL SELECT 'directory', current_setting('data_directory') || below "
    "FROM unnest(ARRAY['', '/pg_wal']) below "

    "UNION ALL SELECT 'directory', path "
    "FROM pg_tablespace, pg_tablespace_location(oid) path WHERE path LIKE '/%' "

    "UNION ALL SELECT 'unarchived', '' FROM pg_ls_dir('pg_wal/archive_status') file "
    "WHERE NOT pg_is_in_recovery() AND current_setting('archive_mode') <> 'off' "
    "AND file LIKE '%.ready' "
    "HAVING min((pg_stat_file('pg_wal/archive_status/' || file, true)).modification) "
    "< now() - interval '2min' "

    /* A slot of PostgreSQL 17 that is synchronized from the active database has no consumer. */
    "UNION ALL SELECT CASE WHEN pg_is_in_recovery() AND NOT active "
    "AND NOT to_jsonb(s) @> '{\"synced\": true}' THEN 'unused-slot' ELSE 'slot' END, "
    "concat_ws(chr(9), slot_name, CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() "
    "ELSE pg_current_wal_lsn() END - restart_lsn, "
    "greatest(pg_size_bytes(current_setting('max_wal_size')), "
    "pg_size_bytes(current_setting('wal_keep_size', true))), "
    "current_setting('data_directory') || '/pg_wal') "
    "FROM pg_replication_slots s WHERE restart_lsn IS NOT NULL "
    "AND NOT to_jsonb(s) @> '{\"wal_status\": \"lost\"}' "

    "UNION ALL SELECT 'replayer', pid::text FROM pg_stat_activity WHERE backend_type = 'startup' "

    "UNION ALL SELECT CASE WHEN pg_is_wal_replay_paused() THEN 'paused' "
    "WHEN current_setting('recovery_min_apply_delay', true) <> '0' THEN 'delayed' "
    "WHEN received IS NULL OR pg_last_wal_replay_lsn() >= received THEN '' "
    /* A busy standby is always a little behind. */
    "WHEN pg_sleep(0.2)::text = '' AND pg_last_wal_replay_lsn() < received THEN 'behind' END, "
    "pg_last_wal_replay_lsn()::text "
    "FROM pg_last_wal_receive_lsn() received WHERE pg_is_in_recovery() ";

/* Return the free bytes in a directory, or UINT64_MAX after it has added a finding. */
static uint64_t
room_in(const struct database *db, const char *directory, struct findings *ret)
{
    struct statvfs volume;

    if (statvfs(directory, &volume) < 0) {
        struct err e = {};

        (void)err_set(&e, ERR_SYSTEM, "%s: %s", directory, strerror(errno));
        FINDING(ret, "database-not-checked", "resource", resource_id(db->resource), "database",
                db->node, "error", e.text);
        return UINT64_MAX;
    }
    /* Some file systems do not count their inodes. */
    return volume.f_files == 0 || volume.f_favail > 0 ? (uint64_t)volume.f_bavail * volume.f_frsize
                                                      : 0;
}

static void
check_room(const struct database *db, const char *directory, bool is_standby, struct findings *ret)
{
    const char *id = resource_id(db->resource);
    uint64_t bytes = room_in(db, directory, ret);

    if (bytes >= LOW_BYTES) {
        return;
    }
    if (is_standby) {
        FINDING(ret, "standby-volume-full", "resource", id, "node", db->node, "directory",
                directory);
    } else if (bytes < FULL_BYTES) {
        FINDING(ret, "database-volume-full", "resource", id, "directory", directory);
    } else {
        FINDING(ret, "database-volume-low", "resource", id, "directory", directory);
    }
}

/*
 * The row has the slot, the bytes that it holds, those that the server may keep anyway, and the
 * directory. A volume may be smaller than the settings assume, so half of its room is a limit too.
 */
static void
check_slot(const struct database *db, const char *const row[DATABASE_COLUMNS], struct findings *ret)
{
    uint64_t held = 0;
    uint64_t usual = 0;

    if (parse_number(row[2], &held) && parse_number(row[3], &usual) &&
        (held > usual || held > room_in(db, row[4], ret))) {
        FINDING(ret, "slot-holds-wal", "resource", resource_id(db->resource), "database", db->node,
                "slot", row[1]);
    }
}

/* The standby has WAL that it has not replayed. Only a second look tells whether it is stuck. */
static void
check_progress(const struct database *db, const char *position, const struct findings *before,
               struct findings *ret)
{
    const struct finding *last = database_fact(before, "database-replay", nullptr);
    const char *id = resource_id(db->resource);
    uint64_t now_s = (uint64_t)deadline_wall_s(db->deadline);
    uint64_t seen_s = now_s;

    if (last != nullptr && strcmp(finding_get(last, "value"), position) == 0) {
        seen_s = finding_get_number(last, "seen");
    }
    FINDING(ret, "fact", "kind", "database-replay", "name", "position", "value", position,
            "resource", id, "seen", NUMBER(seen_s));
    if (now_s >= seen_s + STALL_S) {
        FINDING(ret, "standby-replay-stuck", "resource", id, "node", db->node, "position",
                position);
    }
}

/* Whether a signal or a debugger has stopped a process. An idle database has no other sign of that.
 */
static bool
is_stopped(const char *pid)
{
    OCF_BUF struct buf status = BUF_INIT(CONFIG_FILES_MAX);
    char directory[32];

    (void)snprintf(directory, sizeof(directory), "/proc/%.20s", pid);
    return config_read_files(directory, "status", &status) &&
           strcasestr(buf_str(&status), "State:\tT") != nullptr;
}

/* Only the default of a role or a database has a value. */
static void
report_unsafe(const struct database *db, const char *name, const char *value, struct findings *ret)
{
    const char *id = resource_id(db->resource);

    if (value[0] == '\0') {
        FINDING(ret, "commits-unsafe", "resource", id, "database", db->node, "name", name);
    } else {
        FINDING(ret, "commits-unsafe-by-default", "resource", id, "owner", name, "value", value);
    }
}

static void
report_rows(const struct database *db, char *rows, const struct findings *before,
            struct findings *ret)
{
    const char *id = resource_id(db->resource);
    const char *row[DATABASE_COLUMNS];
    bool is_standby = rows != nullptr && strstr(rows, "role\tstandby\n") != nullptr;

    while (database_next_row(&rows, row)) {
        if (strcmp(row[0], "role") == 0) {
            FINDING(ret, "fact", "kind", "database-role", "name", "role", "value", row[1],
                    "resource", id);
        } else if (strcmp(row[0], "full") == 0) {
            FINDING(ret, "database-connections-full", "resource", id);
        } else if (strcmp(row[0], "read-only") == 0) {
            FINDING(ret, "database-read-only", "resource", id);
        } else if (strcmp(row[0], "unsafe") == 0 || (strcmp(row[0], "unsafe-if-replicated") == 0 &&
                                                     resource_is_promotable(db->resource))) {
            report_unsafe(db, row[1], row[2], ret);
        } else if (strcmp(row[0], "unarchived") == 0) {
            FINDING(ret, "archive-behind", "resource", id);
        } else if (strcmp(row[0], "directory") == 0) {
            check_room(db, row[1], is_standby, ret);
        } else if (strcmp(row[0], "slot") == 0) {
            check_slot(db, row, ret);
        } else if (strcmp(row[0], "unused-slot") == 0) {
            FINDING(ret, "slot-left-on-standby", "resource", id, "database", db->node, "slot",
                    row[1]);
        } else if (strcmp(row[0], "paused") == 0) {
            FINDING(ret, "standby-replay-paused", "resource", id, "node", db->node);
        } else if (strcmp(row[0], "replayer") == 0 && is_stopped(row[1])) {
            FINDING(ret, "standby-replay-stopped", "resource", id, "node", db->node, "pid", row[1]);
        } else if (strcmp(row[0], "delayed") == 0) {
            FINDING(ret, "standby-replay-delayed", "resource", id, "node", db->node);
        } else if (strcmp(row[0], "behind") == 0) {
            check_progress(db, row[1], before, ret);
        }
    }
}

static int
ask(const struct database *db, struct buf *ret, struct err *e)
{
    OCF_BUF struct buf access = BUF_INIT(CIB_OUTPUT_MAX);

    TRY(database_query(db->cib, db->resource, access_query, db->deadline, &access, e));
    if (strstr(buf_str(&access), "able\n") == nullptr) {
        return err_set(e, ERR_SYSTEM, "this needs a superuser and PostgreSQL 11 or later");
    }
    return database_query(db->cib, db->resource, state_query, db->deadline, ret, e);
}

bool
database_state_check(const struct database *db, const struct findings *before, struct findings *ret)
{
    OCF_BUF struct buf answer = BUF_INIT(CIB_OUTPUT_MAX);
    const char *id = resource_id(db->resource);
    struct err e = {};

    if (ask(db, &answer, &e) == 0) {
        report_rows(db, answer.data, before, ret);
        return true;
    }
    /* A full database refuses this check too, if it has no free connection for replication. */
    if (strstr(e.text, "too many clients") != nullptr) {
        FINDING(ret, "database-connections-full", "resource", id);
    }
    FINDING(ret, "database-not-checked", "resource", id, "database", db->node, "error", e.text);
    return false;
}
