/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_MOMENT_H
#define OCF_AWS_MOMENT_H

#include "base/macros.h"

/*!
 * \brief Read a point in time as an operator gives it, in seconds since 1970
 *
 * It is an age with a unit ("90min", "7d"), or a date with an optional time of day
 * ("2027-01-31 18:00"). A time is local unless "Z", "UTC" or an offset follows it. The name of the
 * local zone may follow too, as the history prints it.
 */
bool moment_parse(const char *text, uint64_t now_s, uint64_t *ret_s) OCF_MUST_CHECK;

#endif
