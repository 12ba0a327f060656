/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SHELL_H
#define OCF_AWS_SHELL_H

#include "definition/list.h"

/* Words for a shell. */

/*! \brief Return a word, in quotes if it needs them. */
const char *shell_word(const char *word);

/*! \brief Return the words of a line that shell_word() has written, null-terminated. */
const char **shell_split(const char *line);

/*! \brief Return a line NAME=VALUE for each variable. */
const char *shell_assignments(struct map variables, const char *indent);

#endif
