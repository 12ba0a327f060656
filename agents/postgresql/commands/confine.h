/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_CONFINE_H
#define OCF_AWS_POSTGRESQL_COMMANDS_CONFINE_H

#include "commands/host.h"

/*!
 * \brief Keep a clone of an earlier version on the nodes that have the data
 *
 * agents/ocf-aws/design/part_placement.c gives a new clone the same.
 */
void confine(struct host *h, const char *clone);

#endif
