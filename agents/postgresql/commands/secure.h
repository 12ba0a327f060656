/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_SECURE_H
#define OCF_AWS_POSTGRESQL_COMMANDS_SECURE_H

#include "commands/host.h"

/* The access rules and the socket of a database that exists. */

/*! \brief Admit replicator only from the nodes, over TLS between regions, and move the socket. */
void secure(struct host *h);

void command_secure(struct host *h, const char *const arguments[]);

/*! \brief reserve-socket PORT */
void command_reserve_socket(struct host *h, const char *const arguments[]);

#endif
