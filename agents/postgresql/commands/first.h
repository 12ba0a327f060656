/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_FIRST_H
#define OCF_AWS_POSTGRESQL_COMMANDS_FIRST_H

#include "commands/host.h"

/* The database of the first node, until the cluster gets it. A failure ends the program. */

/* This file exists on the first node from the creation of the database until the hand-over. */
#define BEFORE_HAND_OVER_FILE OWN_DIRECTORY "/before-hand-over"

/*! \brief Create or import the database in the empty h->data, and leave it stopped. */
void first_build(struct host *h);

bool first_is_before_hand_over(const struct host *h);

/*! \brief Whether the database runs, for the other nodes to copy it. */
bool first_awaits_copies(struct host *h);

/*! \brief Make it so. */
void first_start(struct host *h);

/*! \brief Refuse data that prepare has not made, or whose original has changed since. */
void first_require_prepared(struct host *h);

/*!
 * \brief Return "FROM ...", with the column `slot`, for a query to the first node
 *
 * A standby reports its copy by creating this slot, which keeps no WAL and does not wait for a
 * synchronous standby. There is a row only while the first node waits for it.
 */
const char *first_missing_slot(const struct host *h);

void command_can_hand_over(struct host *h, const char *const arguments[]);
void command_hand_over(struct host *h, const char *const arguments[]);

#endif
