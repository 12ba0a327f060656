/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_COMPOSE_H
#define OCF_AWS_COMPOSE_H

#include "design/design.h"

/*! \brief Complete a design whose first members are set. It is whole even if it is refused. */
void design_compose(struct design *d);

/*! \brief Return why a design is refused, with its place in the file; or nullptr. */
const char *design_problem(const struct design *d);

/*! \brief Return the first key of the definition that has no effect, or N_KEYS. */
enum key_id design_needless_key(const struct design *d);

#endif
