/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_TAKE_OVER_H
#define OCF_AWS_POSTGRESQL_COMMANDS_TAKE_OVER_H

#include "commands/host.h"

/* The commands that make a region the active one. actions/site_takeover.h has the steps. */

void command_take_over(struct host *h, const char *const arguments[]);

/*! \brief Print "yes" if nothing shows that a region has been active with this database. */
void command_is_new(struct host *h, const char *const arguments[]);

/*! \brief Activate a new database, of which no other region can have a copy yet. */
void command_begin(struct host *h, const char *const arguments[]);

#endif
