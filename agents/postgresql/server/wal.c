/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The layout of pages and records has been the same since PostgreSQL 9.5.
 * Source: src/include/access/xlog_internal.h and xlogrecord.h.
 */
#include "server/wal.h"

#include "base/array.h"
#include "server/crc32c.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

constexpr uint64_t ALIGNMENT = 8;
constexpr uint64_t SHORT_HEADER = 24;
constexpr uint64_t LONG_HEADER = 40;
constexpr uint32_t PAGE_MIN = 1024;
constexpr uint32_t PAGE_MAX = 65536;

enum { PAGE_CONTINUES = 1, PAGE_IS_LONG = 2, PAGE_ABORTS_RECORD = 8 };

struct page_header {
    uint16_t magic;
    uint16_t flags;
    uint32_t timeline;
    uint64_t address;
    uint32_t remaining; /* of a record that has begun on an earlier page */
    uint32_t padding;
    /* Only the first page of a segment has these. */
    uint64_t system;
    uint32_t segment_size;
    uint32_t page_size;
};

struct record_header {
    uint32_t length;
    uint32_t transaction;
    uint64_t previous;
    uint8_t info;
    uint8_t manager;
    uint8_t padding[2];
    uint32_t crc;
};

static_assert(sizeof(struct page_header) == LONG_HEADER && sizeof(struct record_header) == 24);

/* The first record of a timeline has at least this length. */
constexpr size_t BEGINNING_BYTES = 42;

/* The record XLOG_SWITCH takes the rest of its segment. */
constexpr uint8_t SWITCH_INFO = 0x40;

struct reader {
    const struct server *server;
    uint32_t timeline;
    uint64_t segment_size;
    int fd;
    uint64_t segment; /* where the open one begins */
    struct page_header first;
    struct page_header header;
    uint8_t page[PAGE_MAX];
};

#define OCF_READER OCF_CLEANUP(reader_done)

static void
reader_done(struct reader *r)
{
    const int fd = r->fd;

    r->fd = -1;
    base_close_p(&fd);
}

/* --- segments --- */

struct segment_name
segment_at(struct position p, uint64_t segment_size)
{
    struct segment_name name;

    (void)snprintf(name.text, sizeof(name.text), "%08" PRIX32 "%08" PRIX32 "%08" PRIX32, p.timeline,
                   (uint32_t)(p.lsn >> 32), (uint32_t)((p.lsn & UINT32_MAX) / segment_size));
    return name;
}

static uint64_t
name_part(const char *name, size_t index)
{
    return hex_value(name + 8 * index, 8);
}

struct position
segment_start(const char *name, uint64_t segment_size)
{
    return (struct position){.timeline = (uint32_t)name_part(name, 0),
                             .lsn = (name_part(name, 1) << 32) + name_part(name, 2) * segment_size};
}

static int
compare_names(const void *a, const void *b)
{
    return memcmp(a, b, SEGMENT_NAME_LEN);
}

int
segments_list(const struct server *s, struct segments *ret, struct err *e)
{
    AS_OWNER(s);
    const char *path = PATH("%s/pg_wal", s->data);
    DIR *directory = opendir(path);

    if (directory == nullptr) {
        return file_error("read", path, e);
    }
    for (const struct dirent *entry = nullptr; (entry = readdir(directory)) != nullptr;) {
        struct segment_name name = {};

        if (strlen(entry->d_name) == SEGMENT_NAME_LEN &&
            strspn(entry->d_name, "0123456789ABCDEF") == SEGMENT_NAME_LEN) {
            memcpy(name.text, entry->d_name, SEGMENT_NAME_LEN);
            ARRAY_PUSH(&ret->items, &ret->n, &name);
        }
    }
    (void)closedir(directory);
    if (ret->n > 0) {
        qsort(ret->items, ret->n, sizeof(*ret->items), compare_names);
    }
    return 0;
}

void
segments_done(struct segments *all)
{
    free(all->items);
    *all = (struct segments){};
}

/* --- pages --- */

/* A spare segment is empty, or has the addresses of its former name. */
static bool
open_segment(struct reader *r, uint64_t lsn)
{
    const uint64_t segment = lsn - lsn % r->segment_size;
    const struct position at = {.timeline = r->timeline, .lsn = segment};

    if (r->fd >= 0 && r->segment == segment) {
        return true;
    }
    reader_done(r);
    r->segment = segment;
    r->fd = open(PATH("%s/pg_wal/%s", r->server->data, segment_at(at, r->segment_size).text),
                 O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (r->fd < 0 || pread(r->fd, &r->first, LONG_HEADER, 0) != LONG_HEADER ||
        r->first.address != segment || r->first.segment_size != r->segment_size ||
        r->first.page_size < PAGE_MIN || r->first.page_size > PAGE_MAX) {
        reader_done(r);
    }
    r->header = (struct page_header){};
    return r->fd >= 0;
}

/* Reads the page of an LSN, and moves the LSN behind the page's header if it is before that. */
static bool
load(struct reader *r, uint64_t *lsn)
{
    if (!open_segment(r, *lsn)) {
        return false;
    }
    const uint64_t address = *lsn - *lsn % r->first.page_size;

    if (r->header.magic == 0 || r->header.address != address) {
        if (pread(r->fd, r->page, r->first.page_size, (off_t)(address - r->segment)) !=
            (ssize_t)r->first.page_size) {
            return false;
        }
        memcpy(&r->header, r->page, sizeof(r->header));
    }
    *lsn =
        MAX(*lsn, address + ((r->header.flags & PAGE_IS_LONG) != 0 ? LONG_HEADER : SHORT_HEADER));
    return r->header.magic == r->first.magic && r->header.address == address &&
           r->header.timeline <= r->timeline;
}

static uint64_t
page_end(const struct reader *r)
{
    return r->header.address + r->first.page_size;
}

/* --- records --- */

/* Moves an LSN from the start of a segment to the first record that begins there or later. */
static bool
skip_continuation(struct reader *r, uint64_t *lsn)
{
    while (load(r, lsn)) {
        const uint64_t rest =
            (r->header.flags & PAGE_CONTINUES) == 0 ? 0 : roundup(r->header.remaining, ALIGNMENT);

        if (*lsn + rest < page_end(r)) {
            *lsn += rest;
            return true;
        }
        *lsn = page_end(r);
    }
    return false;
}

enum outcome { RECORD_WHOLE, RECORD_ABORTED, RECORD_NONE };

/* Moves `lsn` behind the record at it. A primary that has crashed within a record aborts that. */
static enum outcome
read_record(struct reader *r, uint64_t *lsn, uint64_t *previous)
{
    struct record_header h = {};
    uint32_t crc = CRC32C_FIRST;

    if (!load(r, lsn)) {
        return RECORD_NONE;
    }
    const uint64_t start = *lsn;

    memcpy(&h.length, r->page + (start - r->header.address), sizeof(h.length));
    const uint64_t length = h.length;

    for (uint64_t done = 0; done < length;) {
        if (*lsn == page_end(r)) {
            if (!load(r, lsn)) {
                return RECORD_NONE;
            }
            if ((r->header.flags & PAGE_ABORTS_RECORD) != 0) {
                return RECORD_ABORTED;
            }
            if ((r->header.flags & PAGE_CONTINUES) == 0 || r->header.remaining != length - done) {
                return RECORD_NONE;
            }
        }
        const uint8_t *bytes = r->page + (*lsn - r->header.address);
        const uint64_t n = MIN(length - done, page_end(r) - *lsn);
        const uint64_t n_header = done < sizeof(h) ? MIN(n, sizeof(h) - done) : 0;

        memcpy((uint8_t *)&h + MIN(done, sizeof(h)), bytes, n_header);
        crc = crc32c_add(crc, bytes + n_header, n - n_header);
        done += n;
        *lsn += n;
    }
    if (length < sizeof(h) || h.previous >= start || (*previous != 0 && h.previous != *previous) ||
        ~crc32c_add(crc, &h, offsetof(struct record_header, crc)) != h.crc) {
        return RECORD_NONE;
    }
    *previous = start;
    *lsn = roundup(*lsn,
                   h.manager == 0 && (h.info & 0xF0) == SWITCH_INFO ? r->segment_size : ALIGNMENT);
    return RECORD_WHOLE;
}

/* Returns the end of the records from the start of a segment on, or 0 if there is none. */
static uint64_t
scan(struct reader *r, uint64_t lsn)
{
    enum outcome last = skip_continuation(r, &lsn) ? RECORD_WHOLE : RECORD_NONE;
    uint64_t previous = 0;
    uint64_t end = 0;

    while (last != RECORD_NONE) {
        last = read_record(r, &lsn, &previous);
        end = last == RECORD_WHOLE ? lsn : end;
    }
    return end;
}

int
wal_add_history(const struct server *s, struct position *p, struct wal_memory **memory,
                struct err *e)
{
    const char *path = PATH("%s/pg_wal/%08" PRIX32 ".history", s->data, p->timeline);
    OCF_BUF struct buf history = BUF_INIT(SMALL_FILE_MAX);

    TRY(file_read(s, path, &history, e));
    return position_add_history(p, buf_str(&history), memory)
               ? 0
               : err_set(e, ERR_MALFORMED, "%s is missing or damaged", path);
}

/* A promotion writes the first segment of its timeline before the history, and may end between. */
static bool
is_unborn(const struct server *s, const struct segments *all, uint32_t timeline)
{
    return name_part(all->items[0].text, 0) < timeline &&
           !file_exists(s, PATH("%s/pg_wal/%08" PRIX32 ".history", s->data, timeline));
}

int
wal_find_end(const struct server *s, uint64_t segment_size, struct wal_memory **memory,
             struct position *ret, struct err *e)
{
    AS_OWNER(s);
    OCF_SEGMENTS struct segments all = {};

    TRY(segments_list(s, &all, e));
    /* PostgreSQL syncs a segment before it begins the next one, so only the last can have a gap. */
    for (size_t i = all.n; i-- > 0;) {
        struct position end = segment_start(all.items[i].text, segment_size);
        OCF_READER struct reader r = {
            .server = s, .timeline = end.timeline, .segment_size = segment_size, .fd = -1};

        end.lsn = scan(&r, end.lsn);
        if (end.lsn == 0 || is_unborn(s, &all, end.timeline)) {
            continue;
        }
        TRY(wal_add_history(s, &end, memory, e));
        /* A timeline's first segment repeats records of the former one, and may have only those. */
        if (end.origin == nullptr || end.lsn > end.origin->lsn) {
            *ret = end;
            return 0;
        }
    }
    return err_set(e, ERR_MALFORMED, "%s/pg_wal has no record", s->data);
}

int
wal_find_timeline(const struct server *s, uint64_t segment_size, struct wal_memory **memory,
                  struct position *ret, struct err *e)
{
    OCF_SEGMENTS struct segments all = {};

    TRY(segments_list(s, &all, e));
    for (size_t i = all.n; i-- > 0;) {
        *ret = segment_start(all.items[i].text, segment_size);
        if (!is_unborn(s, &all, ret->timeline)) {
            return wal_add_history(s, ret, memory, e);
        }
    }
    return err_set(e, ERR_MALFORMED, "%s/pg_wal has no record", s->data);
}

/* --- the rest of a record that was never finished --- */

bool
wal_has_long_tail(const struct server *s, uint64_t segment_size, struct position end)
{
    AS_OWNER(s);
    OCF_READER struct reader r = {
        .server = s, .timeline = end.timeline, .segment_size = segment_size, .fd = -1};
    uint64_t lsn = end.lsn;
    uint64_t previous = 0;

    return read_record(&r, &lsn, &previous) == RECORD_NONE &&
           lsn / segment_size != end.lsn / segment_size;
}

int
wal_cut_tail(const struct server *s, uint64_t segment_size, struct position end, struct err *e)
{
    AS_OWNER(s);
    OCF_READER struct reader r = {
        .server = s, .timeline = end.timeline, .segment_size = segment_size, .fd = -1};
    const char *path = PATH("%s/pg_wal/%s", s->data, segment_at(end, segment_size).text);
    const uint32_t no_length = 0;

    if (!wal_has_long_tail(s, segment_size, end) || !load(&r, &end.lsn)) {
        return 0;
    }
    OCF_CLOSE int fd = open(path, O_WRONLY | O_CLOEXEC | O_NONBLOCK);

    return fd < 0 ||
                   pwrite(fd, &no_length, sizeof(no_length), (off_t)(end.lsn % segment_size)) < 0 ||
                   fdatasync(fd) < 0
               ? file_error("write", path, e)
               : 0;
}

/* --- marks --- */

static struct wal_mark
read_bytes(struct reader *r, uint64_t lsn, size_t len)
{
    struct wal_mark mark = {
        .segment =
            segment_at((struct position){.timeline = r->timeline, .lsn = lsn}, r->segment_size),
        .offset = lsn % r->segment_size};
    uint8_t bytes[MARK_BYTES];

    if (open_segment(r, lsn) && pread(r->fd, bytes, len, (off_t)mark.offset) == (ssize_t)len) {
        for (size_t i = 0; i < len; i++) {
            (void)snprintf(mark.hex + 2 * i, 3, "%02x", bytes[i]);
        }
    }
    return mark;
}

struct wal_mark
wal_read_beginning(const struct server *s, uint64_t segment_size, struct position end)
{
    AS_OWNER(s);
    OCF_READER struct reader r = {
        .server = s, .timeline = end.timeline, .segment_size = segment_size, .fd = -1};
    const uint64_t first = end.origin == nullptr ? 0 : end.origin->lsn;
    uint64_t lsn = first;
    uint64_t previous = 0;

    if (first == 0 || read_record(&r, &lsn, &previous) != RECORD_WHOLE) {
        return (struct wal_mark){};
    }
    return read_bytes(&r, first % segment_size == 0 ? first + LONG_HEADER : first, BEGINNING_BYTES);
}

struct wal_mark
wal_read_before(const struct server *s, uint64_t segment_size, struct position at)
{
    AS_OWNER(s);
    OCF_READER struct reader r = {
        .server = s, .timeline = at.timeline, .segment_size = segment_size, .fd = -1};
    const uint64_t len = MIN(MARK_BYTES, (at.lsn - 1) % segment_size + 1);

    return read_bytes(&r, at.lsn - len, len);
}
