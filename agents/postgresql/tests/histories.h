/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_HISTORIES_H
#define OCF_AWS_HISTORIES_H

#include "rules/promotion.h"

/*
 * Numbers for WALs and for records of promotions. Equal values have equal numbers, so the worlds of
 * a search are small and can be compared as bytes.
 */

/* All records of a database, named by the last one. An LSN counts records. 0 is the empty WAL. */
typedef uint16_t history_id;

/* 0 is a missing record. */
typedef uint16_t record_id;

struct wal_record {
    bool begins_timeline;
    uint8_t mark;    /* a bit by which the properties know the record, or 0 */
    uint16_t writer; /* tells apart records that are written at the same place */
};

history_id history_append(history_id h, struct wal_record r);

/*! \brief Return the end with the ancestry that PostgreSQL's history files show. */
struct position history_end(history_id h);

uint8_t history_marks(history_id h);

/*! \brief Return the part of a history that ends at an LSN, or all of it if it ends earlier. */
history_id history_until(history_id h, uint64_t lsn);

/*! \brief Compare the records themselves. The properties never trust a position. */
bool history_includes(history_id whole, history_id part);

/*! \brief The node of \p p must be "", or a name of one character. */
record_id record_number(const struct promotion *p);

const struct promotion *record_numbered(record_id id);

#endif
