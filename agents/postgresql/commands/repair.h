/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_REPAIR_H
#define OCF_AWS_POSTGRESQL_COMMANDS_REPAIR_H

#include "commands/host.h"

/*! \brief `ocf-aws repair`: mend the most urgent fault of this node's files, role or access. */
void command_repair(struct host *h, const char *const arguments[]);

#endif
