/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_COMMAND_LINE_H
#define OCF_AWS_COMMAND_LINE_H

#include "definition/definition.h"

/*
 * A definition as options. `setup` reads them, and the cluster records each service in this form.
 * Each key is an option, and a tuning is --set RESOURCE/ASPECT/NAME=VALUE.
 */

/*!
 * \brief Read and check options
 *
 * \param[in,out] others  has a key for each further option that is allowed, and gets its value
 */
const char *command_line_read(const struct terminal *t, const char *const *arguments,
                              struct map *others, struct definition *ret);

/*! \brief Return the options, without the facts. The same definition gives the same text. */
const char *command_line_of(const struct definition *d);

/*! \brief Whether the arguments ask for help. After a command, -h is rather a word of that. */
bool command_line_wants_help(const char *const *arguments);

#endif
