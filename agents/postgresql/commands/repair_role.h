/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_REPAIR_ROLE_H
#define OCF_AWS_POSTGRESQL_COMMANDS_REPAIR_ROLE_H

#include "commands/host.h"

/*
 * The source of replicator's password is PASSWORD_FILE. The role and the file pgpass have copies of
 * it. The dump of another cluster replaces the role's password, and one with --clean removes its
 * rights. The standbys stay connected, so nothing would show that before the next failover.
 */

/*! \brief Return why the role cannot do what a standby and a rewind need, or nullptr if it can. */
const char *role_fault(struct host *h);

/*! \brief On the active node, restore the password and the rights of the role. */
void repair_role(struct host *h);

/*! \brief On another node, begin to use the password. */
void update_pgpass(struct host *h);

void command_repair_role(struct host *h, const char *const arguments[]);

/*! \brief Print "usable" or "unusable: REASON". */
void command_check_role(struct host *h, const char *const arguments[]);

#endif
