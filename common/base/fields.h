/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_FIELDS_H
#define OCF_AWS_FIELDS_H

#include "base/macros.h"

/* Lines of words. Several files in the node's state directory have this format. */

constexpr int FIELD_MAX = 96; /* maximum size of a word in bytes, including the NUL */
constexpr int FIELDS_MAX = 5; /* maximum number of words in a line */
#define FIELD_NOTHING "-"     /* placeholder for an empty word */

/*!
 * \brief Read the next line: words with one space between them, and a newline at the end
 *
 * \param[in,out] rest    the text to read; afterwards the text that follows the line
 * \param[out]    fields  the words; "" for FIELD_NOTHING
 *
 * \return number of words; 0 if there are no more lines or the line is malformed
 */
size_t fields_next_line(const char **rest, char fields[FIELDS_MAX][FIELD_MAX]);

/*! \brief Return \p text, or the placeholder FIELD_NOTHING if \p text is empty. */
const char *fields_word(const char *text);

#endif
