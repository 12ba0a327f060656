/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TEXT_H
#define OCF_AWS_TEXT_H

#include "base/macros.h"

#include <stdarg.h>

bool text_begins_with(const char *text, const char *prefix);

/*! \brief Check that a text has only printable ASCII characters. Spaces are allowed. */
bool text_is_printable(const char *text);

/*! \brief Check that a text is empty, or printable ASCII without blanks. */
bool text_is_word(const char *text);

/*! \brief Remove Unicode white space at both ends of a text, and return the new beginning. */
char *text_trim(char *text);

/*!
 * \brief Find the part of a URL that is safe to show in messages: the part after "user:password@"
 *
 * \return nullptr when the URL has no user and password
 */
const char *text_after_userinfo(const char *url);

/*!
 * \brief Convert a text to one line of printable ASCII
 *
 * A control character becomes a space, a non-ASCII character becomes its code point ("<U+3000>"),
 * and an invalid UTF-8 byte becomes '?'. The user and the password of a URL become "...", because
 * libraries and other programs quote URLs in their errors.
 *
 * All output of an action must pass through this function, because non-ASCII text can corrupt
 * Pacemaker's XML. In Pacemaker 2.1.5, crm_xml_escape() fails to escape a quote that follows a
 * non-ASCII character, which makes the cluster restart the resource hundreds of times a minute. In
 * addition, pcs cannot read a CIB that contains a truncated UTF-8 character.
 *
 * \param[out] out  must not be \p text; when \p out is too small, the text is cut between
 *                  characters
 */
void text_one_line(const char *text, char *out, size_t size);

/*!
 * \brief Copy a text for people as valid UTF-8, and end it with "..." if it does not fit
 *
 * A control character other than the newline becomes a space, and an invalid byte becomes '?'.
 *
 * \param[in] size  at least 4
 */
void text_shorten(const char *text, char *out, size_t size);

constexpr int TEXT_FORMAT_MAX = 1024;

/*! \brief Format a text of up to TEXT_FORMAT_MAX bytes, and convert it as text_one_line() does. */
void text_format_line(char *out, size_t size, const char *format, va_list args) OCF_PRINTF(3, 0);

#endif
