/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_PREPARE_H
#define OCF_AWS_POSTGRESQL_COMMANDS_PREPARE_H

#include "commands/host.h"

/* Give a node its database: a new one, an imported one, or a copy of another node's. */

void command_prepare(struct host *h, const char *const arguments[]);

/*!
 * \brief plan SETTINGS PASSWORD_FILE prints a line for each change of prepare, and makes its
 * refusals
 *
 * The steps of `ocf-aws apply` ask this before their first change. It changes nothing.
 */
void command_plan(struct host *h, const char *const arguments[]);

#endif
