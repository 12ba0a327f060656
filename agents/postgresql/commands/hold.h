/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_HOLD_H
#define OCF_AWS_POSTGRESQL_COMMANDS_HOLD_H

#include "commands/host.h"

/*
 * Keep the database of this node stopped while a command works on it.
 *
 * ocf-aws does that by a ban that expires if it dies, which suffices while the data is intact.
 * While the data is being changed, a constraint that does not expire holds it too.
 */

/*! \brief Have the cluster stop the database, if the cluster runs on this node. */
void hold_stop(struct host *h, bool is_in_cluster);

/*! \brief Add the lasting constraint. It goes when the program ends, if the data can be started. */
void hold_bar(struct host *h);

/*! \brief Whether an interrupted command has left that constraint. */
bool hold_is_barred(struct host *h);

/*! \brief Remove that constraint. The cluster must run. */
void hold_unbar(struct host *h);

/*! \brief The argument `retire` of copy_replace(). */
void hold_for_replacement(struct host *h, bool is_fetched);

/*! \brief Whether a replacement has begun and not finished, so that the data may be absent. */
bool hold_is_replacing(const struct host *h);

/*! \brief Let the cluster start the database. If it runs here, this ends the program. */
void hold_release(struct host *h);

#endif
