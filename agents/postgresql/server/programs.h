/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_PROGRAMS_H
#define OCF_AWS_POSTGRESQL_PROGRAMS_H

#include "server/owner.h"

/*! \brief Append a line with the path of each program that a replicated database needs and lacks.
 */
void programs_find_missing(const struct server *s, struct buf *ret);

#endif
