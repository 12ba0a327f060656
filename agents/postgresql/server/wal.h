/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_WAL_H
#define OCF_AWS_POSTGRESQL_WAL_H

#include "rules/facts.h"
#include "rules/wal_text.h"
#include "server/processes.h"

/*
 * Read the WAL on disk. A database that has been restarted does not report where it ends, and a
 * stopped one cannot.
 */

struct segment_name {
    char text[SEGMENT_NAME_LEN + 1];
};

struct segments {
    struct segment_name *items; /* sorted */
    size_t n;
};

#define OCF_SEGMENTS OCF_CLEANUP(segments_done)

void segments_done(struct segments *all);

int segments_list(const struct server *s, struct segments *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Return the name of the segment that has a position. */
struct segment_name segment_at(struct position p, uint64_t segment_size);

/*! \brief Return where a segment begins. */
struct position segment_start(const char *name, uint64_t segment_size);

/*! \brief Give a position the ancestry of its timeline on this node. */
int wal_add_history(const struct server *s, struct position *p, struct wal_memory **memory,
                    struct err *e) OCF_MUST_CHECK;

/*! \brief Find the end of the last whole record of the latest timeline, with its ancestry. */
int wal_find_end(const struct server *s, uint64_t segment_size, struct wal_memory **memory,
                 struct position *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Find the timeline of the last segment, with its ancestry. This reads no record. */
int wal_find_timeline(const struct server *s, uint64_t segment_size, struct wal_memory **memory,
                      struct position *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Whether an unfinished record follows the end, and reaches the end of its segment. */
bool wal_has_long_tail(const struct server *s, uint64_t segment_size, struct position end);

/*! \brief Erase the length of such a record, in a server that is down. It is no commit. */
int wal_cut_tail(const struct server *s, uint64_t segment_size, struct position end,
                 struct err *e) OCF_MUST_CHECK;

/* More than the record of a shutdown, which has its time and a checksum. */
constexpr size_t MARK_BYTES = 256;

/* Some bytes of the WAL, which tell two histories apart that have the same positions. */
struct wal_mark {
    struct segment_name segment;
    uint64_t offset;
    char hex[2 * MARK_BYTES + 1]; /* "" if this node lacks them */
};

/*! \brief Read the first record of the timeline of \p end, which has the time of its promotion. */
struct wal_mark wal_read_beginning(const struct server *s, uint64_t segment_size,
                                   struct position end);

/*! \brief Read the bytes before a position. */
struct wal_mark wal_read_before(const struct server *s, uint64_t segment_size, struct position at);

#endif
