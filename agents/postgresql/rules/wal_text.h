/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_WAL_TEXT_H
#define OCF_AWS_WAL_TEXT_H

#include "base/buffer.h"
#include "rules/promotion.h"

/*
 * Positions and records of promotions, as files and attributes have them:
 *
 *   position  TIMELINE-LSN[@EPOCH][/ORIGIN], as in 00000002-0000000003000148; ORIGIN is a position
 *   record    valid|superseded|outdated|stray:EPOCH:NODE:BASE
 *
 * An empty text is no position, or a missing record.
 */

/* The memory to which parsed values point. It begins as NULL. */
struct wal_memory;

void wal_memory_free(struct wal_memory *memory);

/*! \brief Take over the result of an allocation, and return it. */
void *wal_memory_keep(struct wal_memory **memory, void *block);

/*! \brief Return a copy of a position that lives as long as \p memory. */
const struct position *position_keep(struct wal_memory **memory, struct position p);

/*! \brief Return the value of digits from 0 to F, such as those in the name of a segment. */
uint64_t hex_value(const char *text, size_t n_digits);

/*! \brief Parse an LSN as PostgreSQL shows it, as in 0/3000148. */
bool lsn_parse(const char *text, uint64_t *ret) OCF_MUST_CHECK;

/*! \brief Give a position the ancestry in the text of its timeline's history file. */
bool position_add_history(struct position *p, const char *history,
                          struct wal_memory **memory) OCF_MUST_CHECK;

bool position_parse(const char *text, struct wal_memory **memory,
                    struct position *ret) OCF_MUST_CHECK;

bool promotion_parse(const char *text, struct wal_memory **memory,
                     struct promotion *ret) OCF_MUST_CHECK;

/*! \brief Append only the timeline and the LSN. */
void position_format(struct buf *b, struct position p);

/*! \brief Append a record, with the latest few origins of its base. */
void promotion_format(struct buf *b, const struct promotion *p);

#endif
