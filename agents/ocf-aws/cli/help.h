/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_HELP_H
#define OCF_AWS_HELP_H

#include "cli/command.h"

/*! \brief List the commands for operators that take all of some options. The array ends with
 * nullptr. */
void help_list_commands(const struct command *const commands[], unsigned wanted, struct buf *ret);

/*! \brief Add the help of the whole program to the terminal's text. */
void help_for_all(struct terminal *t, const struct command *const commands[]);

/*! \brief Add the help of one command. */
void help_for(struct terminal *t, const struct command *c);

#endif
