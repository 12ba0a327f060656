/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TEXT_H
#define OCF_AWS_TEXT_H

#include "base/macros.h"

#include <stdarg.h>

bool text_begins_with(const char *text, const char *prefix);

/*! \brief Check that a text is empty, or printable ASCII without blanks. */
bool text_is_word(const char *text);

/*!
 * \brief Length in bytes of the blank at the beginning of a text; 0: there is none
 *
 * All Unicode white space except the newline counts as a blank, and so do the zero-width space and
 * the byte order mark. Japanese input methods write U+3000, and text that is copied from a web page
 * often has U+00A0.
 */
size_t text_blank_len(const char *text);

/*! \brief Remove blanks and newlines at both ends of a text. Returns its new beginning. */
char *text_trim(char *text);

/*!
 * \brief Find the part of a URL that is safe to show in messages: the part after "user:password@"
 *
 * \return NULL when the URL has no user and password
 */
const char *text_after_userinfo(const char *url);

/*!
 * \brief Convert a text to one line of printable ASCII
 *
 * A control character becomes a space, a character beyond ASCII becomes its number ("<U+3000>"),
 * and an invalid UTF-8 byte becomes '?'.
 *
 * Everything that an action prints goes through this function, because Pacemaker does not escape
 * safely: crm_xml_escape() of 2.1.5 stops at the first two bytes beyond ASCII, so a quote after
 * them ends the XML attribute. The controller then loses the parameters of the operation's result,
 * concludes that the parameters have changed, and restarts the resource hundreds of times a minute.
 * A text that is cut in the middle of a character makes the CIB unreadable for pcs.
 *
 * \param[out] out  must not be \p text; when \p out is too small, the text is cut between
 *                  characters
 */
void text_one_line(const char *text, char *out, size_t size);

#define TEXT_FORMAT_MAX 1024

/*! \brief Format a text of up to TEXT_FORMAT_MAX bytes, and convert it as text_one_line() does. */
void text_format_line(char *out, size_t size, const char *format, va_list args) OCF_PRINTF(3, 0);

#endif
