/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_CONVERT_H
#define OCF_AWS_POSTGRESQL_COMMANDS_CONVERT_H

#include "commands/host.h"

/* A node's share of `ocf-aws upgrade`; see agents/ocf-aws/upgrade/replication.h. */

/*! \brief Convert the files and the attributes of this node. Its database keeps running. */
void command_convert(struct host *h, const char *const arguments[]);

/*! \brief Print NAME=VALUE for the resource db or db-copy; nothing on a node without a database. */
void command_print_parameters(struct host *h, const char *const arguments[]);

#endif
