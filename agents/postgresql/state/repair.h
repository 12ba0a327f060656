/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_REPAIR_H
#define OCF_AWS_POSTGRESQL_REPAIR_H

#include "state/world.h"

/* The process that repairs the data in the background. A rewind outlasts the timeout of any action.
 */

int repair_begin(struct node *n, size_t member);

/*! \brief End that process. A rewind that changes the data gets half of the time that is left. */
int repair_end(struct node *n);

/*! \brief Fill the members of the notes that are about the repair. */
void repair_look(struct node *n, struct notes *ret);

#endif
