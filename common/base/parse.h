/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PARSE_H
#define OCF_AWS_PARSE_H

#include "base/macros.h"

/*!
 * \brief Parse a number that has only decimal digits. Returns false for any other text, and for a
 *        number that does not fit into 64 bits.
 */
bool parse_number(const char *text, uint64_t *ret) OCF_MUST_CHECK;

/*!
 * \brief Convert a duration to milliseconds: "10" (seconds), "10s", "500ms", "2min" or "1h"
 *
 * As in Pacemaker, the unit may be in upper case, and blanks may precede it.
 *
 * \return false for any other text, such as a negative number
 */
bool parse_duration(const char *text, uint64_t *ret_ms) OCF_MUST_CHECK;

/*! \brief Parse a Boolean as Pacemaker does. Returns false if \p text is not a Boolean. */
bool parse_boolean(const char *text, bool *ret);

/*!
 * \brief Parse a time such as "2026-11-21T12:00:00Z"; fractions of a second are ignored
 *
 * \return seconds since 1970; 0 when \p text is not valid
 */
int64_t parse_utc_time(const char *text);

#endif
