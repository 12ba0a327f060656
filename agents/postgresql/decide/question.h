/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_QUESTION_H
#define OCF_AWS_QUESTION_H

#include "base/buffer.h"
#include "rules/answer.h"
#include "rules/wal_text.h"

/*
 * The command line of decide. The functions fact_*() read its arguments NAME=VALUE. If a fact is
 * missing or malformed, they print an error and return a zero value, and decide prints no verdict.
 */
struct facts {
    char *const *arguments; /* ends with NULL */
    bool is_wrong;
    struct wal_memory *memory; /* of the positions and records; the caller of ask() frees it */
};

/* Tables of questions end with an empty row. */
struct question {
    const char *name;
    /*! Read the facts, and append the verdict: a word, and then its values, separated by blanks. */
    void (*ask)(struct facts *f, struct buf *ret);
};

extern const struct question mirror_questions[];
extern const struct question nodes_questions[];
extern const struct question promotion_questions[];
extern const struct question region_questions[];

/*! \brief Report a malformed fact. \p allowed completes the words "allowed is". */
void fact_reject(struct facts *f, const char *name, const char *value, const char *allowed);

/*! \brief Return the value of a fact that may be repeated; NULL after the last one. */
const char *fact_at(const struct facts *f, const char *name, size_t index);

const char *fact_text(struct facts *f, const char *name);

/*! \brief Return the index of the value in \p words, which ends with NULL. */
unsigned fact_word(struct facts *f, const char *name, const char *const *words);

/*! \brief Read "yes" or "no". */
bool fact_flag(struct facts *f, const char *name);

/*! \brief Read "yes", "no" or "unknown". */
enum answer fact_answer(struct facts *f, const char *name);

uint64_t fact_number(struct facts *f, const char *name);

struct position fact_position(struct facts *f, const char *name);

/*! \brief Read a position that is a part of the fact \p name. */
struct position to_position(struct facts *f, const char *name, const char *text);

/*! \brief The same for the record of a promotion. */
struct promotion to_promotion(struct facts *f, const char *name, const char *text);

#endif
