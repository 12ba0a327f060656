/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CONFIG_FILE_H
#define OCF_AWS_CONFIG_FILE_H

#include "base/buffer.h"

/* Read the configuration files of other programs, which have one setting in each line. */

constexpr int CONFIG_FILES_MAX = 1024 * 1024;

/*!
 * \brief Append all files below \p dir that match a pattern of the shell, sorted by name
 *
 * \return false if there is none, or one is unreadable
 */
bool config_read_files(const char *dir, const char *pattern, struct buf *ret);

/*!
 * \brief Split the next line into a name and a value, and advance \p lines
 *
 * The name of a comment begins with '#'. The value loses its quotes.
 *
 * \return the name; nullptr after the last line
 */
const char *config_next_setting(char **lines, const char *separators, const char **ret_value);

/*! \brief Return the last value of NAME=VALUE in \p lines, which are changed; "" if there is none.
 */
const char *config_last_value(char *lines, const char *wanted);

#endif
