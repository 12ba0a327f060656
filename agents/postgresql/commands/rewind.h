/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_REWIND_H
#define OCF_AWS_POSTGRESQL_COMMANDS_REWIND_H

#include "commands/host.h"

/* The agent's repair, for an operator: it explains itself, and asks where the agent gives up. */

/*! \brief Fail if a rewind or a new copy has not finished. */
void rewind_require_usable(struct host *h);

/*! \brief Remove the records that the active database lacks. Nothing may start the server. */
void rewind_to(struct host *h, size_t active);

/*! \brief Fail if the active database has removed WAL that this one would ask for for ever. */
void rewind_require_wal(struct host *h, size_t active);

#endif
