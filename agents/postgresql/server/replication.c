/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/replication.h"

#include "base/log.h"
#include "base/parse.h"
#include "base/program.h"
#include "base/text.h"
#include "server/former.h"
#include "server/life.h"
#include "server/look.h"
#include "server/recovery.h"
#include "server/sql.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <sys/param.h>
#include <sys/stat.h>

#define PASSWORD_FILE(s) PATH(RUN_DIRECTORY "/ocf-aws-%u.pgpass", (s)->port)
#define LABEL            "# source: "
#define INCLUDED         "ocf_aws.includes_source"
#define DETACHED         INCLUDED " = on\nprimary_conninfo = ''\n"
#define ALONE            DETACHED "synchronous_standby_names = ''\n"

/* pg_rewind skips a name like this one. */
#define SPARE_DIRECTORY "pg_wal/pgsql_tmp_spare"

/*
 * A copy of a standby that somebody starts beside it reads the same source. Under the standby's
 * name it would confirm commits that the standby lacks. So the WAL receiver finds the password by
 * this link in its own data directory. Backups skip such a name, and a stopped standby has no link.
 */
#define PASSWORD_LINK "global/pgsql_tmp_ocf_aws"

constexpr int CONNINFO_MAX = 4096;
constexpr int SHORT_RECOVERY_MS = 2000;
constexpr int CONFLICT_MS = 1000;
constexpr int ASK_MS = 10000;

/* PostgreSQL reuses ten spare segments for a new timeline. */
constexpr uint64_t SPARE_KEPT = 16;

/*
 * Commits wait for the first standby after a failover, and a WAL receiver ignores connect_timeout.
 * These settings of TCP end an attempt to connect to a node that is off or was frozen.
 *
 * The certificate is never verified. The channel binding of SCRAM proves instead that the other end
 * knows the password. libpq would use certificates in ~/.postgresql.
 */
static void
add_conninfo(const struct replica *r, const char *address, const char *passwords, struct buf *ret)
{
    buf_addf(ret,
             "host=%s port=%u user=" REPLICATION_ROLE " passfile=%s connect_timeout=3 "
             "sslrootcert=/nonexistent sslcert=/nonexistent gssencmode=disable",
             address, r->server->port, passwords);
    if (file_exists(r->server, PATH("%s/ocf-aws-tls-required", r->server->data))) {
        buf_adds(ret, " sslmode=require channel_binding=require");
    }
}

void
replica_conninfo(const struct replica *r, const char *address, struct buf *ret)
{
    add_conninfo(r, address, PATH("%s/pgpass", r->directory), ret);
    buf_adds(ret, " tcp_user_timeout=60000 keepalives_idle=10 keepalives_interval=5");
}

static int
ask(const struct replica *r, const char *address, const char *query, struct rows **ret,
    struct err *e)
{
    OCF_BUF struct buf conninfo = BUF_INIT(CONNINFO_MAX);
    struct server limited = *r->server;

    limited.deadline = deadline_cap(limited.deadline, ASK_MS);
    replica_conninfo(r, address, &conninfo);
    return sql_query(&limited, buf_str(&conninfo), query, ret, e) < 0 ? err_prefix(e, "%s", address)
                                                                      : 0;
}

/* The first column of the answer has the source's bytes at a mark. A standby refuses the query. */
static int
ask_with_mark(const struct replica *r, const char *address, const struct wal_mark *mark,
              struct rows **ret, struct err *e)
{
    OCF_BUF struct buf query = BUF_INIT(CONNINFO_MAX);

    buf_addf(
        &query,
        "SELECT encode(pg_read_binary_file('pg_wal/%s', %" PRIu64
        ", %zu, true), 'hex'), timeline, lsn, "
        "encode(pg_read_binary_file('pg_wal/' || timeline || '.history', 0, %d, true), 'escape'), "
        "rtrim(encode(pg_read_binary_file('" RECORD_FILE "', 0, %d, true), 'escape'), E'\\n'), "
        "system_identifier FROM pg_current_wal_flush_lsn() lsn, "
        "substr(pg_walfile_name(lsn), 1, 8) timeline, pg_control_system()",
        mark->hex[0] == '\0' ? "none" : mark->segment.text, mark->offset, strlen(mark->hex) / 2,
        SMALL_FILE_MAX, SMALL_FILE_MAX);
    return ask(r, address, buf_str(&query), ret, e);
}

static bool
contradicts(const struct rows *answer, const struct wal_mark *mark)
{
    const char *theirs = rows_get(answer, 0, 0);

    return theirs[0] != '\0' && strcmp(theirs, mark->hex) != 0;
}

int
replica_compare_records(const struct replica *r, const char *address, const struct control *c,
                        struct position own_end, struct source_view *view, struct err *e)
{
    OCF_ROWS struct rows *rows = nullptr;

    if (!position_exists(view->shared) || !position_exists(own_end)) {
        return 0;
    }
    own_end.lsn = MIN(own_end.lsn, view->shared.lsn);
    const struct wal_mark mark = wal_read_before(r->server, c->segment_size, own_end);

    TRY(ask_with_mark(r, address, &mark, &rows, e));
    view->shared = contradicts(rows, &mark) ? (struct position){} : view->shared;
    return 0;
}

int
replica_ask(const struct replica *r, const char *address, const struct control *c,
            struct position own_end, struct wal_memory **memory, struct source_view *ret,
            struct err *e)
{
    enum { TIMELINE = 1, END, HISTORY, RECORD, SYSTEM };
    const struct wal_mark mark = wal_read_beginning(r->server, c->segment_size, own_end);
    OCF_ROWS struct rows *rows = nullptr;
    uint64_t system = 0;

    TRY(ask_with_mark(r, address, &mark, &rows, e));
    *ret =
        (struct source_view){.end.timeline = (uint32_t)hex_value(rows_get(rows, 0, TIMELINE), 8)};
    if (!lsn_parse(rows_get(rows, 0, END), &ret->end.lsn) ||
        !position_add_history(&ret->end, rows_get(rows, 0, HISTORY), memory) ||
        !promotion_parse(rows_get(rows, 0, RECORD), memory, &ret->record) ||
        !parse_number(rows_get(rows, 0, SYSTEM), &system)) {
        return err_set(e, ERR_MALFORMED, "%s: the history of the database is damaged", address);
    }
    /* Databases that do not know of each other give their timelines the same number and origin. */
    if (system == c->system && !contradicts(rows, &mark)) {
        ret->shared = shared_end(ret->end, own_end);
    }
    return 0;
}

int
replica_fetch_history(const struct replica *r, const char *address, uint32_t timeline,
                      struct err *e)
{
    const char *name = PATH("pg_wal/%08" PRIX32 ".history", timeline);
    OCF_ROWS struct rows *rows = nullptr;

    TRY(ask(r, address, PATH("SELECT encode(pg_read_binary_file('%s'), 'escape')", name), &rows,
            e));
    return file_replace(r->server, PATH("%s/%s", r->server->data, name), rows_get(rows, 0, 0), e);
}

/* --- the source --- */

static int
set_source(const struct server *s, const char *text, struct err *e)
{
    OCF_BUF struct buf present = BUF_INIT(SMALL_FILE_MAX);

    TRY(directory_make(s, RUN_DIRECTORY, 02775, e));
    TRY(file_read(s, SOURCE_FILE(s), &present, e));
    if (strcmp(buf_str(&present), text) != 0) {
        TRY(file_replace(s, SOURCE_FILE(s), text, e));
        server_signal(s, SIGHUP);
    }
    return 0;
}

/* Under SELinux, PostgreSQL could not follow a link to the node's own file. */
int
replica_renew_password(const struct replica *r, const char *address, struct err *e)
{
    static const char any_host[] = "*:";
    const struct server *s = r->server;
    const char *path = PATH("%s/pgpass", r->directory);
    OCF_BUF struct buf own = BUF_INIT_SECRET(SMALL_FILE_MAX);
    OCF_BUF struct buf present = BUF_INIT_SECRET(SMALL_FILE_MAX);
    OCF_BUF struct buf wanted = BUF_INIT_SECRET(SMALL_FILE_MAX);

    TRY(file_read(s, path, &own, e));
    if (!text_begins_with(buf_str(&own), any_host)) {
        return err_set(e, ERR_NOT_FOUND, "%s lacks the line *:*:*:" REPLICATION_ROLE ":PASSWORD",
                       path);
    }
    for (const char *c = address; *c != '\0'; c++) {
        buf_adds(&wanted, *c == ':' ? "\\" : "");
        buf_add(&wanted, c, 1);
    }
    BUF_CAT(&wanted, ":", buf_str(&own) + strlen(any_host));
    TRY(file_read(s, PASSWORD_FILE(s), &present, e));
    return strcmp(buf_str(&present), buf_str(&wanted)) == 0
               ? 0
               : file_replace(s, PASSWORD_FILE(s), buf_str(&wanted), e);
}

int
replica_withdraw_password(const struct replica *r, struct err *e)
{
    return file_remove(r->server, PASSWORD_FILE(r->server), e);
}

void
replica_admitted_conninfo(const struct replica *r, const char *address, struct buf *ret)
{
    add_conninfo(r, address, PASSWORD_FILE(r->server), ret);
}

static int
link_password(const struct server *s, struct err *e)
{
    AS_OWNER(s);
    const char *path = PATH("%s/" PASSWORD_LINK, s->data);

    return symlink(PASSWORD_FILE(s), path) < 0 && errno != EEXIST ? file_error("create", path, e)
                                                                  : 0;
}

/* A volume that has become read-only must not fail a stop. */
static void
unlink_password(const struct server *s)
{
    AS_OWNER(s);

    (void)unlink(PATH("%s/" PASSWORD_LINK, s->data));
}

int
replica_admit(const struct replica *r, const char *address, const char *label, struct err *e)
{
    const struct server *s = r->server;
    OCF_BUF struct buf text = BUF_INIT(CONNINFO_MAX);

    TRY(directory_make(s, RUN_DIRECTORY, 02775, e));
    TRY(replica_renew_password(r, address, e));
    TRY(link_password(s, e));
    /* A source that has become a standby would pass on a timeline that was never compared. */
    buf_addf(&text, LABEL "%s\nprimary_conninfo = '", label);
    add_conninfo(r, address, PASSWORD_LINK, &text);
    buf_addf(&text,
             " application_name=%s target_session_attrs=primary tcp_user_timeout=2000 "
             "keepalives_idle=1 keepalives_interval=1'\n",
             r->name);
    return set_source(s, buf_str(&text), e);
}

void
replica_source(const struct replica *r, struct buf *ret)
{
    OCF_BUF struct buf line = BUF_INIT(CONNINFO_MAX);

    if (file_exists(r->server, PASSWORD_FILE(r->server)) &&
        file_read_line(r->server, SOURCE_FILE(r->server), &line, nullptr) == 0 &&
        text_begins_with(buf_str(&line), LABEL)) {
        buf_adds(ret, buf_str(&line) + strlen(LABEL));
    }
}

int
replica_detach(const struct replica *r, struct err *e)
{
    const struct server *s = r->server;
    OCF_PROCESSES struct processes all = {};

    TRY(replica_withdraw_password(r, e));
    unlink_password(s);
    /* If this fails, the next start names the missing file. */
    (void)!former_drop_includes(s, r->directory, nullptr);
    TRY(set_source(s, DETACHED, e));
    if (postmaster_find(s).state == POSTMASTER_ABSENT) {
        return 0;
    }
    /* A later receiver has no password. This one flushes what it has received before it ends. */
    TRY(processes_find(s, &all, e));
    const struct process *receiver = processes_first(&all, PROCESS_RECEIVER);

    /* SIGCONT wakes one that a debugger or a signal has stopped. */
    for (int number = SIGTERM; receiver != nullptr && kill(receiver->pid, number) == 0;
         number = SIGCONT) {
        if (deadline_sleep(s->deadline, 1) < 0) {
            return err_set(e, ERR_TIMEOUT, "the WAL receiver %d does not end", receiver->pid);
        }
    }
    return 0;
}

int
replica_keep_source(const struct replica *r, const char *setting, struct err *e)
{
    return set_source(r->server, setting, e);
}

int
replica_let_commit_alone(const struct replica *r, bool is_alone, struct err *e)
{
    return set_source(r->server, is_alone ? ALONE : DETACHED, e);
}

bool
replica_commits_alone(const struct replica *r)
{
    OCF_BUF struct buf text = BUF_INIT(SMALL_FILE_MAX);

    return file_read(r->server, SOURCE_FILE(r->server), &text, nullptr) == 0 &&
           strcmp(buf_str(&text), ALONE) == 0;
}

/* --- start and promotion --- */

/* Pacemaker keeps only the beginning of a reason, so the setting must come early in it. */
static int
name_wrong_setting(const char *output, struct err *e)
{
    static const char level[] = "LOG:  ";
    const char *cause = strstr(output, level);

    if (cause == nullptr) {
        return e->code;
    }
    cause += strlen(level);
    return err_set(e, ERR_SERVICE, "PostgreSQL does not start: %.*s", (int)strcspn(cause, "\n"),
                   cause);
}

int
replica_check_settings(const struct replica *r, struct err *e)
{
    const struct server *s = r->server;
    OCF_BUF struct buf source = BUF_INIT(SMALL_FILE_MAX);

    if (OWNER_RUN(s, &source, e, PATH("%s/postgres", s->programs), "-C", "primary_conninfo", "-D",
                  s->data) < 0) {
        return name_wrong_setting(buf_str(&source), e);
    }
    if (strchr(buf_str(&source), '=') != nullptr || strstr(buf_str(&source), "://") != nullptr) {
        (void)err_set(e, ERR_CONFLICT, "the settings have primary_conninfo");
        return err_advise(e, "remove it, or run: ocf-aws repair %s", r->resource);
    }
    if (OWNER_RUN(s, nullptr, e, PATH("%s/postgres", s->programs), "-C", INCLUDED, "-D", s->data) <
        0) {
        (void)err_set(e, ERR_CONFLICT, "the settings lack an include");
        (void)err_add_detail(e, "include_if_exists '%s'", SOURCE_FILE(s));
        return err_advise(e, "run: ocf-aws repair %s", r->resource);
    }
    return 0;
}

int
replica_start(const struct replica *r, uint32_t timeline, struct err *e)
{
    const struct server *s = r->server;
    struct server brief = *s;
    struct err why = {};

    TRY(replica_check_settings(r, e));
    TRY(timeline == ANY_TIMELINE ? recovery_choose_timeline(s, &timeline, e) : 0);
    TRY(data_set_for_standby(s, true, e));
    TRY(server_launch(
        s, (const char *const[]){NO_RECOVERY_TARGET, TIMELINE_OPTION(timeline), nullptr}, e));
    brief.deadline = deadline_cap(s->deadline, SHORT_RECOVERY_MS);
    if (server_await(&brief, nullptr, &why) < 0 && why.code != -ERR_DEADLINE) {
        *e = why;
        return e->code;
    }
    return 0;
}

/*
 * PostgreSQL removes its spare segments in a promotion, and syncs the directory after each one.
 * With a large max_wal_size, clients would wait seconds for that. A move takes no sync.
 */
static void
move_spare_segments(const struct server *s, const struct control *c, struct position end)
{
    AS_OWNER(s);
    OCF_SEGMENTS struct segments all = {};
    struct err e = {};

    (void)!segments_list(s, &all, &e);
    for (size_t i = 0; i < all.n && e.code == 0; i++) {
        const char *name = all.items[i].text;
        const struct position start = segment_start(name, c->segment_size);

        if (start.timeline == end.timeline && start.lsn > end.lsn + SPARE_KEPT * c->segment_size) {
            (void)mkdir(PATH("%s/" SPARE_DIRECTORY, s->data), 0700);
            if (rename(PATH("%s/pg_wal/%s", s->data, name),
                       PATH("%s/" SPARE_DIRECTORY "/%s", s->data, name)) < 0) {
                (void)file_error("move", name, &e);
            }
        }
    }
    if (e.code != 0) {
        log_warning("the promotion waits for the removal of spare segments: %s", e.text);
    }
}

void
replica_tidy(const struct replica *r)
{
    const struct server *s = r->server;
    const char *path = PATH("%s/" SPARE_DIRECTORY, s->data);
    const char *const argv[] = {"setpriv",
                                PATH("--reuid=%u", s->uid),
                                PATH("--regid=%u", s->gid),
                                "--keep-groups",
                                "rm",
                                "-rf",
                                path,
                                nullptr};

    if (file_exists(s, path)) {
        (void)!program_detach(argv, nullptr, nullptr);
    }
}

static bool
is_promoted(const struct server *s)
{
    struct look look;

    return !data_is_for_standby(s) && server_look(s, nullptr, 0, &look, &(struct err){}) == 0 &&
           look.view.role == SERVER_PRIMARY && (look.view.is_open || look.refusal.code != 0) &&
           !look.is_recovering;
}

/* The replay gives a query max_standby_streaming_delay, which may be for ever, also in a promotion.
 */
static bool
is_promoted_despite_queries(const struct server *s)
{
    struct server limited = *s;

    limited.deadline = deadline_cap(s->deadline, ASK_MS);
    (void)!sql_query(
        &limited, nullptr,
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity "
        "WHERE backend_type = 'client backend' AND pid <> pg_backend_pid() "
        "AND pg_is_in_recovery() AND state <> 'idle' AND EXISTS (SELECT FROM pg_stat_activity "
        "WHERE backend_type = 'startup' AND (wait_event LIKE 'RecoveryConflict%' "
        "OR wait_event_type IN ('Lock', 'BufferPin', 'Buffer')))",
        nullptr, &(struct err){});
    return is_promoted(s);
}

/* This is what pg_ctl does. It also reaches a standby that accepts no connection. */
int
replica_promote(const struct replica *r, const struct control *c, struct position end,
                struct err *e)
{
    const struct server *s = r->server;
    struct server brief = *s;

    move_spare_segments(s, c, end);
    {
        AS_OWNER(s);
        const char *path = PATH("%s/promote", s->data);
        OCF_CLOSE int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | O_NONBLOCK, 0600);

        if (fd < 0) {
            return file_error("create", path, e);
        }
    }
    server_signal(s, SIGUSR1);
    brief.deadline = deadline_cap(s->deadline, CONFLICT_MS);
    if (server_await(&brief, is_promoted, &(struct err){}) == 0) {
        return 0;
    }
    return server_await(s, is_promoted_despite_queries, e);
}
