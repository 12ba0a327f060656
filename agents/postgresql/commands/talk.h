/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_TALK_H
#define OCF_AWS_POSTGRESQL_COMMANDS_TALK_H

#include "base/error.h"
#include "base/pool.h"

/*
 * Texts for the operator, and the dialogue with ocf-aws; see agents/ocf-aws/data/data_program.h.
 * A failure ends the program. What must happen even then is registered with atexit().
 */

/*! \brief Choose a format by OCF_AWS_LANGUAGE. */
const char *talk_choose(const char *english, const char *japanese)
    __attribute__((format_arg(1), format_arg(2)));

/* Format a text in the operator's language. It lives until the program ends. */
#define TEXT(english, japanese, ...)                                                               \
    pool_format(talk_choose(english, japanese) __VA_OPT__(, ) __VA_ARGS__)

/* Each takes the arguments of TEXT(). */
#define SAY(...)    say(TEXT(__VA_ARGS__))
#define FAIL(...)   fail(TEXT(__VA_ARGS__))
#define REFUSE(...) refuse(TEXT(__VA_ARGS__))

/*! \brief Print a line on standard output. */
void say(const char *text);

/*! \brief Print a line on standard error, and end with 1. */
[[noreturn]] void fail(const char *text);

/*! \brief As fail(), after "Nothing was changed." unless ocf-aws has stopped the database. */
[[noreturn]] void refuse(const char *text);

[[noreturn]] void fail_with(const struct err *e);

[[noreturn]] void talk_end(int exit_code);

/*! \brief Return the command that a message recommends, such as "ocf-aws rejoin db". */
const char *verb(const char *name);

/*! \brief Whether ocf-aws runs this program. */
bool is_verb(void);

bool has_got(const char *word);

/*!
 * \brief Unless ocf-aws has granted a word, print a text, ask for the word, and end the program
 *
 * A program that is called directly needs nothing.
 *
 * \param[in] text  may be nullptr
 */
void need(const char *word, const char *text);

/*! \brief From here on, a failure is no refusal. */
void begin_changes(void);

/*!
 * \brief Take over the channel to ocf-aws and the signals. Call this first
 *
 * \return a descriptor that becomes readable when the program shall end
 */
int talk_open(void);

#endif
