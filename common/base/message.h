/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_MESSAGE_H
#define OCF_AWS_MESSAGE_H

#include "base/error.h"

/*
 * What a script of the user has printed follows this mark, and takes the rest of the message.
 * `ocf-aws report` and the notifications leave it out. Logs and the history store the mark, so it
 * must never change.
 */
#define MESSAGE_OUTPUT_MARK ", output: "

/*! \brief Return the error's own advice, or the default advice for its code, or else "". */
const char *message_advice(const struct err *e);

/*! \brief Whether the advice of an error is a command to run. */
bool message_has_command(const struct err *e);

/*! \brief Write "PREFIX: CAUSE" without the advice. \p prefix may be nullptr. */
void message_cause(const char *prefix, const struct err *e, char *out, size_t size);

constexpr int EXIT_REASON_MAX = 128; /* longest exit reason that Pacemaker keeps, in characters */
constexpr int MESSAGE_MAX = 1024;    /* buffer size for a full-length message */

/*! \brief Write "what; advice" to \p out, or "what: aws ..." for a command. Returns \p out. */
const char *message_join(const char *what, const char *advice, char *out, size_t size);

/* An error's text joined with its advice. The string is valid until the end of the block. */
#define MESSAGE(e) message_join((e)->text, (e)->advice, (char[MESSAGE_MAX]){""}, MESSAGE_MAX)

/*!
 * \brief The same as message_join(), but cut the end of \p what if the text is too long
 *
 * Details in parentheses are dropped first, and next the part of the advice from ", then". A
 * command that does not fit is replaced by a reference to the log. To keep a sentence whole, the
 * value in NAME="VALUE" is abbreviated, or the advice is left out. A cut within a sentence is
 * marked with "...".
 */
void message_shorten(const char *what, const char *advice, char *out, size_t size);

/*!
 * \brief Write a message of at most \p size - 1 characters: the error, AWS's request id, and advice
 *
 * If the message is too long, the request id is left out, and message_shorten() does the rest.
 *
 * \param[in] prefix  the first words, such as "clients not served"; may be nullptr
 */
void message_line(const char *prefix, const struct err *e, char *out, size_t size);

#endif
