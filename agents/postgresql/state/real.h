/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_REAL_H
#define OCF_AWS_POSTGRESQL_REAL_H

#include "state/world.h"

/* The effects on a real node. Its `world` is a struct world. */
extern const struct effects real_effects;

/*! \brief Look at the server. A recovery that has made no progress for long is an error, too. */
int world_look(struct world *w, const char *const names[], size_t n_names,
               struct err *e) OCF_MUST_CHECK;

/*! \brief Note that the active database has failed. Its cause may be on this node. */
void world_note_failure(const struct world *w);

void world_done(struct world *w);

#endif
