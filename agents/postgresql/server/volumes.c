/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "server/volumes.h"

#include "base/array.h"
#include "base/log.h"
#include "base/text.h"

#include <glob.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

/* The first file has ids, separated by commas. The second has a line "OID IDS" for each tablespace.
 */
#define VOLUMES(r)     PATH("%s/volumes", (r)->directory)
#define TABLESPACES(r) PATH("%s/tablespace-volumes", (r)->directory)

constexpr int ID_MAX = 40;
constexpr int DEPTH_MAX = 8;

struct id {
    char text[ID_MAX];
};

struct ids {
    struct id *items;
    size_t n;
};

static int
add_serial(const struct server *s, const char *path, struct ids *ret)
{
    OCF_BUF struct buf serial = BUF_INIT(SMALL_FILE_MAX);
    struct id id = {};

    TRY(file_read_line(s, path, &serial, nullptr));
    if (text_begins_with(buf_str(&serial), "vol")) {
        const char *digits = text_trim(serial.data) + strlen("vol");

        digits += digits[0] == '-';
        if (strlen(digits) >= 8 && strspn(digits, "0123456789abcdef") == strlen(digits)) {
            (void)snprintf(id.text, sizeof(id.text), "vol-%.32s", digits);
            ARRAY_PUSH(&ret->items, &ret->n, &id);
        }
    }
    return 0;
}

/* Follows a device in sysfs through partitions, LVM, RAID and encryption. */
static int
add_below(const struct server *s, const char *device, int depth,
          struct ids *ret) /* NOLINT(misc-no-recursion) */
{
    glob_t lower = {};
    int rc = 0;

    if (depth > DEPTH_MAX) {
        return -ERR_TOO_BIG;
    }
    if (file_exists(s, PATH("%s/partition", device))) {
        return add_below(s, PATH("%s/..", device), depth + 1, ret);
    }
    TRY(add_serial(s, PATH("%s/device/serial", device), ret));
    (void)glob(PATH("%s/slaves/*", device), 0, nullptr, &lower);
    for (size_t i = 0; i < lower.gl_pathc && rc == 0; i++) {
        rc = add_below(s, lower.gl_pathv[i], depth + 1, ret);
    }
    globfree(&lower);
    return rc;
}

static int
compare_ids(const void *a, const void *b)
{
    return strcmp(a, b);
}

/* Appends the sorted ids below some paths; or nothing, unless all of them can be read. */
static void
add_ids(const struct server *s, const char *const paths[], struct buf *ret)
{
    AS_OWNER(s);
    struct ids ids = {};
    bool is_known = true;

    for (size_t i = 0; paths[i] != nullptr && is_known; i++) {
        struct stat status;

        is_known =
            stat(paths[i], &status) == 0 &&
            add_below(s, PATH("/sys/dev/block/%u:%u", major(status.st_dev), minor(status.st_dev)),
                      0, &ids) == 0;
    }
    if (is_known && ids.n > 0) {
        qsort(ids.items, ids.n, sizeof(*ids.items), compare_ids);
        for (size_t i = 0; i < ids.n; i++) {
            if (i == 0 || compare_ids(&ids.items[i - 1], &ids.items[i]) != 0) {
                BUF_CAT(ret, i == 0 ? "" : ",", ids.items[i].text);
            }
        }
    }
    free(ids.items);
}

static void
add_own_ids(const struct replica *r, struct buf *ret)
{
    const struct server *s = r->server;

    add_ids(s, (const char *const[]){r->directory, s->data, PATH("%s/pg_wal", s->data), nullptr},
            ret);
}

/* `recorded` begins with a line break. Appends the lines of today, and returns whether one is torn.
 */
static bool
compare_tablespaces(const struct server *s, const char *recorded, struct buf *ret)
{
    AS_OWNER(s);
    glob_t links = {};
    bool is_torn = false;

    (void)glob(PATH("%s/pg_tblspc/*", s->data), 0, nullptr, &links);
    for (size_t i = 0; i < links.gl_pathc; i++) {
        const char *head = PATH("\n%s ", strrchr(links.gl_pathv[i], '/') + 1);
        const char *line = strstr(recorded, head);
        const char *ids = line == nullptr ? "" : line + strlen(head);
        OCF_FREE char *former = must_have(strndup(ids, strcspn(ids, "\n")));
        OCF_BUF struct buf present = BUF_INIT(SMALL_FILE_MAX);

        add_ids(s, (const char *const[]){links.gl_pathv[i], nullptr}, &present);
        is_torn = is_torn || is_restored(former, buf_str(&present)) == ANSWER_YES;
        /* An id that cannot be read now must not erase the recorded one. */
        BUF_CAT(ret, head + 1, present.len > 0 ? buf_str(&present) : former, "\n");
    }
    globfree(&links);
    return is_torn;
}

static void
record(const struct server *s, const char *path, const char *former, const char *text)
{
    struct err e = {};

    if (text[0] != '\0' && strcmp(former, text) != 0 && file_replace(s, path, text, &e) < 0) {
        log_warning("the ids of the volumes are not recorded: %s", e.text);
    }
}

static int
compare(const struct replica *r, bool records, enum volume_state *ret, struct err *e)
{
    const struct server *s = r->server;
    OCF_BUF struct buf recorded = BUF_INIT(SMALL_FILE_MAX);
    OCF_BUF struct buf present = BUF_INIT(SMALL_FILE_MAX);
    OCF_BUF struct buf recorded_spaces = BUF_INIT(SMALL_FILE_MAX);
    OCF_BUF struct buf present_spaces = BUF_INIT(SMALL_FILE_MAX);

    buf_adds(&recorded_spaces, "\n");
    TRY(file_read_line(s, VOLUMES(r), &recorded, e));
    TRY(file_read(s, TABLESPACES(r), &recorded_spaces, e));
    add_own_ids(r, &present);
    if (is_restored(buf_str(&recorded), buf_str(&present)) == ANSWER_YES) {
        *ret = VOLUMES_RESTORED;
    } else if (compare_tablespaces(s, buf_str(&recorded_spaces), &present_spaces)) {
        *ret = VOLUMES_TORN;
    } else {
        *ret = VOLUMES_OWN;
    }
    if (records && *ret == VOLUMES_OWN) {
        buf_adds(&recorded, "\n");
        buf_adds(&present, present.len > 0 ? "\n" : "");
        record(s, VOLUMES(r), buf_str(&recorded), buf_str(&present));
        record(s, TABLESPACES(r), buf_str(&recorded_spaces) + 1, buf_str(&present_spaces));
    }
    return 0;
}

int
volumes_compare(const struct replica *r, enum volume_state *ret, struct err *e)
{
    return compare(r, false, ret, e);
}

int
volumes_review(const struct replica *r, enum volume_state *ret, struct err *e)
{
    return compare(r, true, ret, e);
}

int
volumes_accept(const struct replica *r, struct err *e)
{
    OCF_BUF struct buf present = BUF_INIT(SMALL_FILE_MAX);
    enum volume_state state = VOLUMES_OWN;

    add_own_ids(r, &present);
    buf_adds(&present, "\n");
    TRY(file_remove(r->server, TABLESPACES(r), e));
    TRY(file_replace(r->server, VOLUMES(r), buf_str(&present), e));
    return volumes_review(r, &state, e);
}
