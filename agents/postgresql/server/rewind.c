/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/rewind.h"

#include "base/log.h"
#include "base/parse.h"
#include "base/text.h"
#include "server/life.h"
#include "server/look.h"
#include "server/recovery.h"
#include "server/sql.h"

#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>

#define REWINDING(r) PATH("%s/rewinding", (r)->directory)

constexpr int CONNINFO_MAX = 4096;

/* The recovery after a rewind needs this many further segments. */
constexpr uint64_t SEGMENTS_SPARE = 4;

bool
replica_is_unusable(const struct replica *r)
{
    return file_exists(r->server, REWINDING(r));
}

int
replica_set_unusable(const struct replica *r, bool is_unusable, struct err *e)
{
    return is_unusable ? file_overwrite(r->server, REWINDING(r), "", e)
                       : file_remove(r->server, REWINDING(r), e);
}

/* --- copies --- */

/* The parent of the data may belong to root, so only root can remove or rename a copy. */
static void
remove_copy(const struct server *s, const char *copy)
{
    if (file_exists(s, copy)) {
        (void)!OWNER_RUN(s, nullptr, nullptr, "find", copy, "-xdev", "-mindepth", "1", "-delete");
        (void)rmdir(copy);
    }
}

static int
begin_copy(const struct server *s, const char *copy, struct err *e)
{
    remove_copy(s, copy);
    return directory_make(s, copy, 0700, e);
}

/* `rc` is the result of the copying. */
static int
end_copy(const struct server *s, const char *copy, const char *kind, int rc, struct err *e)
{
    const time_t now = deadline_wall_s(s->deadline);
    char stamp[sizeof("20270101T000000Z")] = "";
    struct tm utc;

    (void)strftime(stamp, sizeof(stamp), "%Y%m%dT%H%M%SZ", gmtime_r(&now, &utc));
    const char *saved = PATH("%s-%sbefore-rewind-%s", s->data, kind, stamp);

    rc = rc < 0 ? rc : OWNER_RUN(s, nullptr, e, "sync", "--file-system", copy);
    if (rc == 0 && rename(copy, saved) < 0) {
        rc = file_error("create", saved, e);
    }
    if (rc < 0) {
        remove_copy(s, copy);
        return rc;
    }
    log_notice("what the rewind removes is saved in %s", saved);
    return file_sync(s, PATH("%s/..", saved), e);
}

/* Besides the copy, the WAL of the active database must fit, because the rewind brings it. */
static int
require_room(const struct replica *r, const char *address, uint64_t saved_bytes, struct err *e)
{
    const char *parent = PATH("%s/..", r->server->data);
    OCF_BUF struct buf conninfo = BUF_INIT(CONNINFO_MAX);
    OCF_SEGMENTS struct segments own = {};
    OCF_ROWS struct rows *rows = nullptr;
    struct statvfs volume;
    struct control c;
    uint64_t n_theirs = 0;

    replica_conninfo(r, address, &conninfo);
    TRY(control_read(r->server, &c, e));
    TRY(segments_list(r->server, &own, e));
    TRY(sql_query(r->server, buf_str(&conninfo),
                  "SELECT count(*) FROM pg_ls_dir('pg_wal', false, false) name "
                  "WHERE name ~ '^[0-9A-F]{24}$'",
                  &rows, e));
    if (!parse_number(rows_get(rows, 0, 0), &n_theirs) || statvfs(parent, &volume) < 0) {
        return file_error("measure", parent, e);
    }
    const uint64_t n_coming = (n_theirs > own.n ? n_theirs - own.n : 0) + SEGMENTS_SPARE;

    return (uint64_t)volume.f_bavail * volume.f_frsize >= saved_bytes + n_coming * c.segment_size
               ? 0
               : err_set(e, ERR_SYSTEM, "there is no room beside %s for what a rewind removes",
                         r->server->data);
}

int
replica_save_wal(const struct replica *r, const char *address, struct position from,
                 struct position to, struct err *e)
{
    const struct server *s = r->server;
    const char *copy = PATH("%s-wal.ocf-aws-incomplete", s->data);
    OCF_SEGMENTS struct segments all = {};
    struct control c;
    size_t first = 0;
    size_t end = 0;
    int rc = 0;

    TRY(control_read(s, &c, e));
    TRY(segments_list(s, &all, e));
    for (size_t i = 0; i < all.n; i++) {
        first += strcmp(all.items[i].text, segment_at(from, c.segment_size).text) < 0;
        end += strcmp(all.items[i].text, segment_at(to, c.segment_size).text) <= 0;
    }
    TRY(require_room(r, address, (end - first) * c.segment_size, e));
    TRY(begin_copy(s, copy, e));
    for (size_t i = first; i < end && rc == 0; i++) {
        rc = OWNER_RUN(s, nullptr, e, "cp", "--reflink=auto",
                       PATH("%s/pg_wal/%s", s->data, all.items[i].text), copy);
    }
    return end_copy(s, copy, "wal-", rc, e);
}

/* Replaces a link in the copy by the directories that match a pattern behind the original. */
static int
copy_linked(const struct server *s, const char *copy, const char *link, const char *pattern,
            struct err *e)
{
    const char *place = PATH("%s/%s", copy, link);
    glob_t found = {};
    int rc = 0;

    {
        AS_OWNER(s);

        if (unlink(place) < 0) {
            return errno == EISDIR ? 0 : file_error("replace", place, e);
        }
        if (mkdir(place, 0700) < 0 ||
            glob(PATH("%s/%s/%s", s->data, link, pattern), 0, nullptr, &found) != 0) {
            rc = file_error("copy", link, e);
        }
    }
    for (size_t i = 0; i < found.gl_pathc && rc == 0; i++) {
        rc = OWNER_RUN(s, nullptr, e, "cp", "-a", "--reflink=auto", found.gl_pathv[i], place);
    }
    globfree(&found);
    return rc;
}

/* Other versions of PostgreSQL may share the location of a tablespace. */
static int
copy_tablespaces(const struct server *s, const char *copy, struct err *e)
{
    OCF_BUF struct buf version = BUF_INIT(SMALL_FILE_MAX);
    glob_t links = {};
    int rc = 0;

    TRY(file_read_line(s, PATH("%s/PG_VERSION", s->data), &version, e));
    (void)glob(PATH("%s/pg_tblspc/*", s->data), 0, nullptr, &links);
    for (size_t i = 0; i < links.gl_pathc && rc == 0; i++) {
        const char *oid = strrchr(links.gl_pathv[i], '/') + 1;
        const char *link = PATH("%s/pg_tblspc/%s", copy, oid);

        /* PostgreSQL wants a link here. */
        rc = copy_linked(s, copy, PATH("pg_tblspc/%s", oid), PATH("PG_%s_*", buf_str(&version)), e);
        AS_OWNER(s);

        if (rc == 0 && (rename(link, PATH("%s/tablespace-%s", copy, oid)) < 0 ||
                        symlink(PATH("../tablespace-%s", oid), link) < 0)) {
            rc = file_error("replace", link, e);
        }
    }
    globfree(&links);
    return rc;
}

int
replica_save_data(const struct replica *r, const char *address, struct err *e)
{
    const struct server *s = r->server;
    const char *copy = PATH("%s-saved.ocf-aws-incomplete", s->data);
    OCF_BUF struct buf usage = BUF_INIT(SMALL_FILE_MAX);
    uint64_t bytes = 0;

    TRY(OWNER_RUN(s, &usage, e, "du", "--summarize", "--dereference", "--block-size=1", s->data));
    char *line = usage.data;

    if (line == nullptr || !parse_number(strsep(&line, "\t"), &bytes)) {
        return err_set(e, ERR_MALFORMED, "du does not measure %s", s->data);
    }
    TRY(require_room(r, address, bytes, e));
    TRY(begin_copy(s, copy, e));
    int rc = OWNER_RUN(s, nullptr, e, "cp", "-a", "--reflink=auto", PATH("%s/.", s->data), copy);

    rc = rc < 0 ? rc : copy_linked(s, copy, "pg_wal", ".", e);
    rc = rc < 0 ? rc : copy_tablespaces(s, copy, e);
    return end_copy(s, copy, "", rc, e);
}

/* --- the rewind --- */

/* A standby that stays closed shows only the segment that it replays. */
static bool
has_replayed_all(const struct server *s)
{
    struct wal_memory *memory = nullptr;
    struct position end = {};
    struct err e = {};
    struct control c;
    struct look look;
    bool is_known = server_look(s, nullptr, 0, &look, &e) == 0 && control_read(s, &c, &e) == 0 &&
                    wal_find_end(s, c.segment_size, &memory, &end, &e) == 0;

    wal_memory_free(memory);
    if (!is_known || look.view.is_open) {
        return is_known && look.view.replayed_lsn >= end.lsn;
    }
    return look.segment[0] != '\0' &&
           segment_start(look.segment, c.segment_size).lsn + c.segment_size >= end.lsn &&
           deadline_sleep(s->deadline, 5 * MS_PER_S) == 0;
}

/*
 * pg_rewind needs a database that was shut down after it had replayed all of its WAL. It would
 * recover a primary by itself, but without fsync.
 */
static int
complete_recovery(const struct server *s, struct err *e)
{
    uint32_t timeline = ANY_TIMELINE;
    struct control c;

    TRY(server_remove_stale_locks(s, e));
    TRY(control_read(s, &c, e));
    if (c.state == CONTROL_SHUT_DOWN) {
        return 0;
    }
    if (c.state == CONTROL_ARCHIVE_RECOVERY || c.state == CONTROL_SHUT_DOWN_IN_RECOVERY ||
        data_is_new_copy(s)) {
        TRY(data_set_for_standby(s, true, e));
        TRY(recovery_choose_timeline(s, &timeline, e));
        TRY(server_launch(s,
                          (const char *const[]){"--listen_addresses=", "--primary_conninfo=",
                                                "--recovery_min_apply_delay=0", NO_RECOVERY_TARGET,
                                                TIMELINE_OPTION(timeline), nullptr},
                          e));
        int rc = server_await(s, has_replayed_all, e);

        TRY(server_shut_down(s, e));
        return rc;
    }
    TRY(data_set_for_standby(s, false, e));
    int rc = OWNER_RUN(s, nullptr, e, PATH("%s/postgres", s->programs), "--single", "-D", s->data,
                       "-c", PATH("data_directory=%s", s->data), "template1");

    TRY(data_set_for_standby(s, true, e));
    return rc;
}

int
replica_rewind(const struct replica *r, const char *address, struct err *e)
{
    struct server s = *r->server;
    const char *program = PATH("%s/pg_rewind", s.programs);
    OCF_BUF struct buf conninfo = BUF_INIT(CONNINFO_MAX);
    OCF_BUF struct buf output = BUF_INIT(SMALL_FILE_MAX);

    replica_conninfo(r, address, &conninfo);
    TRY(complete_recovery(&s, e));
    /* pg_rewind needs to know the new timeline, which a checkpoint writes. */
    TRY(sql_query(&s, buf_str(&conninfo), "CHECKPOINT", nullptr, e));
    const char *source = PATH("--source-server=%s dbname=postgres", buf_str(&conninfo));

    /* A failure of the trial leaves the data usable. */
    TRY(r->has_far_source ? 0
                          : OWNER_RUN(&s, nullptr, e, program, "-D", s.data, source, "--dry-run"));
    s.deadline.cancel_fd = -1;
    TRY(file_overwrite(&s, REWINDING(r), "", e));
    int rc = OWNER_RUN(&s, &output, e, program, "-D", s.data, source);

    /* It connects before it touches the data, and only its first line tells that this has failed.
     */
    if (rc == 0 || text_begins_with(buf_str(&output), "pg_rewind: error: connection to server ")) {
        TRY(data_set_for_standby(&s, true, e));
        TRY(file_remove(&s, REWINDING(r), e));
    }
    return rc;
}
