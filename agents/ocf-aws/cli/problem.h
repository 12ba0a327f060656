/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PROBLEM_H
#define OCF_AWS_PROBLEM_H

#include "base/pool.h"
#include "cli/terminal.h"

/*
 * A problem is a message that says what is wrong and what to do. A function that returns one
 * returns nullptr if it succeeds.
 */

/* Format a message in the terminal's language. */
#define PROBLEM(t, english, japanese, ...)                                                         \
    pool_format(terminal_say((t), english, japanese) __VA_OPT__(, ) __VA_ARGS__)

/* Return the problem of a call, if it has one. */
#define PASS_PROBLEM(call)                                                                         \
    do {                                                                                           \
        const char *problem_ = (call);                                                             \
        if (problem_ != nullptr) {                                                                 \
            return problem_;                                                                       \
        }                                                                                          \
    } while (0)

/* A text in both languages. */
struct text {
    const char *en;
    const char *ja;
};

static inline const char *
text_in(struct text text, enum language language)
{
    return language == LANGUAGE_JA ? text.ja : text.en;
}

#endif
