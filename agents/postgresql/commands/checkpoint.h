/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_CHECKPOINT_H
#define OCF_AWS_POSTGRESQL_COMMANDS_CHECKPOINT_H

#include "commands/host.h"

/*!
 * \brief Before a planned move, do the work of a shutdown while clients are still served
 *
 * \param[in] arguments  the resource, its active node, and this node
 */
void command_checkpoint(struct host *h, const char *const arguments[]);

#endif
