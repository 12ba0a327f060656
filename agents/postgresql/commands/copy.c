/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "commands/copy.h"

#include "base/array.h"
#include "base/parse.h"
#include "base/text.h"
#include "commands/directory.h"
#include "commands/own_files.h"
#include "commands/run.h"
#include "server/rewind.h"
#include "server/sql.h"
#include "server/volumes.h"

#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#define UNCHANGED(english, japanese, ...)                                                          \
    FAIL("The data is unchanged, because " english, japanese __VA_OPT__(, ) __VA_ARGS__)

/*
 * The data directory comes first. The sizes allow for some growth, and for the WAL of the copy.
 * Each file is opened, because the copy would fail at one that belongs to root.
 */
static const char sizes_query[] =
    "WITH RECURSIVE place(id, location, version) AS ("
    "  SELECT oid, pg_tablespace_location(oid), format('PG_%s_%s',"
    "    current_setting('server_version_num')::int / 10000, catalog_version_no)"
    "  FROM pg_tablespace, pg_control_system() WHERE starts_with(pg_tablespace_location(oid), '/')"
    "  UNION ALL SELECT 0, '', ''"
    "), file(id, path, size, isdir) AS ("
    "  SELECT id, CASE id WHEN 0 THEN '.' ELSE format('pg_tblspc/%s/%s', id, version) END,"
    "    CASE id WHEN 0 THEN 4 * pg_size_bytes(current_setting('wal_segment_size')) ELSE 0 END, "
    "true"
    "  FROM place"
    "  UNION ALL SELECT id, path || '/' || name, entry.size, entry.isdir"
    "  FROM file, pg_ls_dir(CASE WHEN file.isdir THEN path END, true, false) name,"
    "    pg_stat_file(path || '/' || name, true) entry"
    "  WHERE name NOT IN ('pg_wal', 'pg_tblspc', 'pgsql_tmp', 'lost+found')"
    "    AND CASE WHEN entry.isdir OR name LIKE '.s.PGSQL.%' THEN true"
    "      ELSE pg_read_binary_file(path || '/' || name, 0, 0, true) IS NOT NULL END"
    ") SELECT ceil(sum(size) * 1.1), id, location, version FROM place JOIN file USING (id) "
    "GROUP BY id, location, version ORDER BY id";

/* A tablespace is first copied into STAGING at its location, where the old one may still be. */
struct tablespace {
    const char *oid;
    const char *location;
    const char *version; /* the directory below the location */
};

/* What a copy needs on one file system, less what erasing the old data frees there. */
struct room {
    const char *mount_point;
    int64_t needed;
    int64_t freed;
};

struct origin {
    const char *address;
    const char *conninfo; /* the old data says whether it requires TLS */
    struct tablespace *spaces;
    size_t n_spaces;
    struct room *rooms;
    size_t n_rooms;
};

/* --- before any change --- */

static struct room *
room_of(struct origin *o, const char *path)
{
    const char *point = directory_mount_point(path);

    for (size_t i = 0; i < o->n_rooms; i++) {
        if (strcmp(o->rooms[i].mount_point, point) == 0) {
            return &o->rooms[i];
        }
    }
    ARRAY_PUSH(&o->rooms, &o->n_rooms, &(struct room){.mount_point = point});
    return &o->rooms[o->n_rooms - 1];
}

static int64_t
leading_number(const char *text)
{
    uint64_t number = 0;

    if (!parse_number(pool_copy(text, strcspn(text, "\t")), &number)) {
        FAIL("\"%s\" is no size.", "\"%s\" はサイズではありません。", text);
    }
    return (int64_t)number;
}

static void
check_tablespace(struct host *h, const struct tablespace *t)
{
    const char *directory = pool_format("%s/%s", t->location, t->version);
    OCF_FREE char *real = realpath(directory, nullptr);
    bool is_ours = directory_is_empty(directory);

    if (text_begins_with(directory, pool_format("%s/", h->settings.data))) {
        UNCHANGED("the tablespace in %s is inside the data directory. Move it elsewhere.",
                  "テーブル空間 %s "
                  "がデータディレクトリ内にあるため、データは変更していません。別の場所に移してくだ"
                  "さい。",
                  t->location);
    }
    if (OWNER_RUN(h->server, nullptr, &h->e, "test", "-w", directory_existing_part(t->location)) <
        0) {
        UNCHANGED(
            "the user postgres cannot write the tablespace in %s. Mount or create that "
            "directory, and give it to postgres.",
            "ユーザー postgres がテーブル空間 %s に書き込めないため、データは変更していません。"
            "そのディレクトリをマウントまたは作成し、所有者を postgres にしてください。",
            t->location);
    }
    for (const char **own = directory_tablespaces(h, h->data); *own != nullptr; own++) {
        is_ours = is_ours || (real != nullptr && strcmp(*own, real) == 0);
    }
    if (!is_ours) {
        UNCHANGED(
            "%s has the tablespace of another or a former database. Move it away.",
            "%s に別の (または以前の) "
            "データベースのテーブル空間があるため、データは変更していません。退避してください。",
            directory);
    }
}

static struct origin
measure(struct host *h, const char *address)
{
    enum { BYTES, OID, LOCATION, VERSION };
    struct origin o = {.address = address, .conninfo = host_conninfo(h, address)};
    OCF_ROWS struct rows *rows = nullptr;

    if (sql_query(h->server, o.conninfo, sizes_query, &rows, &h->e) < 0) {
        UNCHANGED("the database on %s cannot be read: %s",
                  "%s のデータベースを読めないため、データは変更していません: %s", address,
                  h->e.text);
    }
    room_of(&o, h->data)->needed += leading_number(rows_get(rows, 0, BYTES));
    for (size_t i = 1; i < rows_count(rows); i++) {
        const struct tablespace t = {pool_format("%s", rows_get(rows, i, OID)),
                                     pool_format("%s", rows_get(rows, i, LOCATION)),
                                     pool_format("%s", rows_get(rows, i, VERSION))};

        ARRAY_PUSH(&o.spaces, &o.n_spaces, &t);
        room_of(&o, t.location)->needed += leading_number(rows_get(rows, i, BYTES));
    }
    return o;
}

/* Returns a sentence for each file system that lacks room. */
static const char *
lacking_room(struct host *h, const struct origin *o)
{
    const char *text = "";

    for (const struct room *r = o->rooms; r < o->rooms + o->n_rooms; r++) {
        struct statvfs volume;

        must(h, statvfs(r->mount_point, &volume) < 0 ? file_error("measure", r->mount_point, &h->e)
                                                     : 0);
        const int64_t lack = r->needed - r->freed - (int64_t)(volume.f_bavail * volume.f_frsize);

        if (lack > 0) {
            text = TEXT("%s %s lacks %" PRId64 " MiB.", "%s %s で %" PRId64 " MiB 不足しています。",
                        text, r->mount_point, (lack >> 20) + 1);
        }
    }
    return text;
}

/* du fails if a file disappears or belongs to root, and still prints the sum. */
static void
count_as_freed(struct host *h, struct origin *o, const char *directory)
{
    OCF_BUF struct buf output = BUF_INIT(SMALL_FILE_MAX);

    (void)!OWNER_RUN(h->server, &output, &h->e, "du", "-sx", "--block-size=1",
                     pool_format("%s/", directory));
    for (const char **line = pool_split(buf_str(&output), "\n"); *line != nullptr; line++) {
        if (!text_begins_with(*line, "du: ")) {
            room_of(o, directory)->freed += leading_number(*line);
        }
    }
}

static void
require_room_in_place(struct host *h, struct origin *o)
{
    count_as_freed(h, o, h->data);
    for (const char **space = directory_tablespaces(h, h->data); *space != nullptr; space++) {
        count_as_freed(h, o, *space);
    }
    const char *lack = lacking_room(h, o);

    if (lack[0] != '\0') {
        UNCHANGED(
            "the copy would not fit in its place. Enlarge the volume:%s",
            "コピーが収まらないため、データは変更していません。ボリュームを拡張してください:%s",
            lack);
    }
}

void
copy_require_no_inner_mount(struct host *h)
{
    const char *inside = pool_format("%s/", RUN(h, "realpath", "-m", h->data));
    const char *points = RUN(h, "findmnt", "--list", "--noheadings", "--output", "TARGET");

    for (const char **point = pool_split(points, "\n"); *point != nullptr; point++) {
        if (text_begins_with(*point, inside)) {
            UNCHANGED("%s is a mount point inside it. Unmount that.",
                      "内部にマウントポイント %s "
                      "があるため、データは変更していません。アンマウントしてください。",
                      *point);
        }
    }
}

const char *
copy_describe_loss(const struct host *h, const char *address)
{
    const char *wal = pool_format("%s/pg_wal", h->data);
    OCF_FREE char *real_wal = realpath(wal, nullptr);
    struct stat status;
    const char *text = TEXT(
        "This erases the database in %2$s on %1$s, with its tablespaces, and copies that on %3$s.\n"
        "Any commits and settings that only %1$s has are lost.",
        "%1$s の %2$s にあるデータベースをテーブル空間ごと消去し、%3$s からコピーします。\n"
        "%1$s にしかないコミットと設定は失われます。",
        h->name, h->data, address);

    if (!directory_is_renamable(h->data)) {
        text = TEXT("%s\nThe old data is erased before the copy begins, because %s is a link or a "
                    "mount point.",
                    "%s\n%s はリンクかマウントポイントのため、コピーの前に古いデータを消去します。",
                    text, h->data);
    }
    if (real_wal != nullptr && lstat(wal, &status) == 0 && S_ISLNK(status.st_mode)) {
        text = TEXT("%s\nThe copy keeps its WAL in %s, and no longer in %s.",
                    "%s\nコピー後の WAL は %s に置かれ、%s は使われなくなります。", text, wal,
                    real_wal);
    }
    return text;
}

void
copy_refuse_foreign(const struct host *h, const char *address)
{
    REFUSE("The active database on %s is not a copy of this one. To replace this one all the same, "
           "move %s away, and run discard again.",
           "%s の稼働系は、このノードとは別のデータベースです。それでも置き換える場合は、%s "
           "を退避してから discard を再実行してください。",
           address, h->data);
}

/* --- the copy --- */

static const char *
staged(const struct tablespace *t)
{
    return pool_format("%s/" STAGING, t->location);
}

static void
clear_staging(struct host *h, const struct origin *o)
{
    for (const struct tablespace *t = o->spaces; t < o->spaces + o->n_spaces; t++) {
        check_tablespace(h, t);
    }
    for (const struct tablespace *t = o->spaces; t < o->spaces + o->n_spaces; t++) {
        RUN_AS_OWNER(h, "rm", "-rf", staged(t));
    }
}

static const char *
mapping(const struct tablespace *t)
{
    OCF_BUF struct buf escaped = BUF_INIT(2 * PATH_MAX);

    for (const char *c = t->location; *c != '\0'; c++) {
        buf_adds(&escaped, *c == '=' ? "\\" : "");
        buf_add(&escaped, c, 1);
    }
    return pool_format("--tablespace-mapping=%s=%s/" STAGING, buf_str(&escaped), buf_str(&escaped));
}

static void
fetch(struct host *h, const struct origin *o, const char *directory)
{
    /* Links between regions are slow, and each byte is paid for. */
    const char *const fixed[] = {host_program(h, "pg_basebackup"),
                                 "--no-password",
                                 "--checkpoint=fast",
                                 pool_format("--dbname=%s dbname=postgres", o->conninfo),
                                 pool_format("--pgdata=%s", directory),
                                 pool_has_word(h->settings.remote, o->address)
                                     ? "--compress=server-gzip:1"
                                     : "--compress=none"};
    const char **argv = pool_keep(NEW(const char *, ARRAY_LEN(fixed) + o->n_spaces + 1));
    const char **places = pool_keep(NEW(const char *, o->n_rooms + 1));
    int64_t bytes = 0;

    memcpy(argv, fixed, sizeof(fixed));
    for (size_t i = 0; i < o->n_spaces; i++) {
        argv[ARRAY_LEN(fixed) + i] = mapping(&o->spaces[i]);
    }
    for (size_t i = 0; i < o->n_rooms; i++) {
        places[i] = o->rooms[i].mount_point;
        bytes += o->rooms[i].needed;
    }
    progress_begin(places, (uint64_t)bytes);
    const bool is_fetched = run_shown(h, argv);

    progress_end();
    if (!is_fetched) {
        FAIL("The copy of the database on %s is not complete.",
             "%s のデータベースのコピーは完了していません。", o->address);
    }
}

/* The link comes first, because it tells the next attempt that the tablespace is ours. */
static void
place_tablespace(struct host *h, const struct tablespace *t)
{
    const char *links = pool_format("%s/pg_tblspc", h->data);

    RUN_AS_OWNER(h, "ln", "-sfT", t->location, pool_format("%s/%s", links, t->oid));
    must(h, file_sync(h->server, links, &h->e));
    RUN_AS_OWNER(h, "mv", "-T", pool_format("%s/%s", staged(t), t->version),
                 pool_format("%s/%s", t->location, t->version));
    RUN_AS_OWNER(h, "rm", "-rf", staged(t));
    must(h, file_sync(h->server, t->location, &h->e));
}

/* Makes the fetched database in h->data that of this node. The former data must be gone. */
static void
adopt(struct host *h, struct origin *o)
{
    for (const struct tablespace *t = o->spaces; t < o->spaces + o->n_spaces; t++) {
        place_tablespace(h, t);
    }
    /* This node now has no commit that its source lacks. */
    if (host_is_pair(h)) {
        must(h, DO(&h->node, store_claim, (struct claim){.is_replicated = true}));
    }
    must(h, file_remove(h->server, OWN_DIRECTORY "/confirmed", &h->e));
    must(h, volumes_accept(h->replica, &h->e));
    must(h, replica_set_unusable(h->replica, false, &h->e));
    free(o->spaces);
    free(o->rooms);
}

void
copy_database(struct host *h, const char *address)
{
    struct origin o = measure(h, address);

    clear_staging(h, &o);
    fetch(h, &o, h->data);
    adopt(h, &o);
}

void
copy_in_place(struct host *h, const char *address, void (*retire)(struct host *h, bool is_fetched))
{
    struct origin o = measure(h, address);

    copy_require_no_inner_mount(h);
    clear_staging(h, &o);
    require_room_in_place(h, &o);
    retire(h, false);
    must(h, replica_set_unusable(h->replica, true, &h->e));
    directory_erase_tablespaces(h, h->data);
    /* Some files may belong to root. find follows no link below the directory. */
    RUN(h, "find", pool_format("%s/", h->data), "-xdev", "-mindepth", "1", "-delete");
    fetch(h, &o, h->data);
    retire(h, true);
    adopt(h, &o);
    directory_sync_set_up(h);
}

static void
move_aside(struct host *h, const char *discarded)
{
    if (access(h->data, F_OK) == 0 && rename(h->data, discarded) < 0) {
        must(h, file_error("move", h->data, &h->e));
    }
    RUN(h, "sync", dirname(pool_keep(strdup(h->data))));
    directory_erase_tablespaces(h, discarded);
}

void
copy_replace(struct host *h, const char *address, void (*retire)(struct host *h, bool is_fetched))
{
    const char *data = h->data;
    const char *incomplete = pool_format("%s." STAGING, data);
    const char *discarded = pool_format("%s.ocf-aws-discarded", data);

    directory_require_renamable(data);
    copy_require_no_inner_mount(h);
    struct origin o = measure(h, address);

    begin_changes();
    directory_erase(h, discarded);
    directory_erase(h, incomplete);
    clear_staging(h, &o);
    if (lacking_room(h, &o)[0] != '\0') {
        require_room_in_place(h, &o);
        SAY("there is no room for both, so the old data is erased before the copy is made",
            "両方を置く空きがないため、古いデータを消去してからコピーします");
        retire(h, false);
        move_aside(h, discarded);
        directory_erase(h, discarded);
    }
    directory_create(h, incomplete);
    fetch(h, &o, incomplete);
    retire(h, false);
    move_aside(h, discarded);
    retire(h, true);
    host_use_data(h, incomplete);
    adopt(h, &o);
    record_prepared(h);
    host_use_data(h, data);
    directory_finish(h, data);
    directory_restore_labels(h);
    directory_sync_set_up(h);
    directory_erase(h, discarded);
}
