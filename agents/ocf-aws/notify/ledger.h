/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LEDGER_H
#define OCF_AWS_LEDGER_H

#include "base/buffer.h"
#include "base/deadline.h"
#include "base/error.h"

/*
 * A list that all nodes share. Each has a copy in a private attribute, which starts no transition,
 * and in a file. Copies are merged by their union, so no write needs a lock or a quorum.
 *
 * The text is words of the form SERIES NUMBER ":" VALUE, such as "e00000012:9f3c". A series is a
 * letter, and keeps only its entries with the highest numbers.
 */
struct ledger {
    const char *name; /* of the attribute and the file */
    size_t max;       /* entries of each series */
    char **words;     /* sorted */
    size_t n;
    char **holders; /* the nodes that had the attribute at the last ledger_sync() */
    size_t n_holders;
};

/*! \brief Add the entries of a text. Other words are left out. */
void ledger_merge(struct ledger *l, const char *text);

/*! \brief Add an entry at the end of a series. \p value is printable ASCII without blanks. */
void ledger_append(struct ledger *l, char series, const char *value);

bool ledger_has(const struct ledger *l, const char *value);
const char *ledger_value(const struct ledger *l, size_t i);
uint64_t ledger_number(const struct ledger *l, size_t i);

void ledger_write(const struct ledger *l, struct buf *ret);

/*! \brief Merge the copies of all nodes, and update that of this \p node. */
int ledger_sync(struct ledger *l, const char *node, struct deadline d,
                struct err *e) OCF_MUST_CHECK;

/*! \brief The same, and write the other nodes' attributes, which outlast a loss of this one. */
int ledger_spread(struct ledger *l, const char *node, struct deadline d,
                  struct err *e) OCF_MUST_CHECK;

/*! \brief Delete the attributes of all nodes, and the file of this one. */
int ledger_erase(struct ledger *l, struct deadline d, struct err *e) OCF_MUST_CHECK;

void ledger_done(struct ledger *l);

#endif
