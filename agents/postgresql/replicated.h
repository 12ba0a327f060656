/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_REPLICATED_H
#define OCF_AWS_POSTGRESQL_REPLICATED_H

#include "state/world.h"

/*! \brief Run an action of a promotable clone, and return its exit code. */
int replicated_act(struct node *n);

/*! \brief Run `resume`. The exit code is 1 with the reason on standard output if it refuses. */
int replicated_resume(struct node *n, bool is_forced);

#endif
