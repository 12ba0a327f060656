/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_STANDBY_H
#define OCF_AWS_POSTGRESQL_COMMANDS_STANDBY_H

#include "commands/host.h"

/* The commands that make the database of this node a standby. */

void standby_rejoin(struct host *h, const char *const arguments[]);
void standby_discard(struct host *h, const char *const arguments[]);

/*! \brief The command `standby ADDRESS`, for an empty data directory and without the cluster. */
void standby_copy_from(struct host *h, const char *const arguments[]);

#endif
