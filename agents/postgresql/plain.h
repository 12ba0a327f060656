/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_PLAIN_H
#define OCF_AWS_POSTGRESQL_PLAIN_H

#include "state/world.h"

/*! \brief Run an action of a database that is not replicated, and return its exit code. */
int plain_act(struct world *w);

#endif
