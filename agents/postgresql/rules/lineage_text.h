/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LINEAGE_TEXT_H
#define OCF_AWS_LINEAGE_TEXT_H

#include "rules/lineage.h"
#include "rules/wal_text.h"

/* A lineage as its file has it: the system identifier, and a line "BASE NODE EPOCH" per grant. */

/*! \brief Fill the system and the grants of \p ret. */
bool lineage_parse(const char *text, struct wal_memory **memory,
                   struct database *ret) OCF_MUST_CHECK;

void lineage_format(struct buf *b, const struct database *d);

void lineage_format_grant(struct buf *b, const struct grant *g);

/*! \brief Return the beginning of the SHA-256 of such a text, or 0 if that cannot be computed. */
uint64_t lineage_digest(const char *text);

/*! \brief Return the value of a digest of 16 hexadecimal digits, or 0 for any other text. */
uint64_t lineage_parse_digest(const char *text, size_t len);

#endif
