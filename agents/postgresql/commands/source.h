/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_SOURCE_H
#define OCF_AWS_POSTGRESQL_COMMANDS_SOURCE_H

#include "commands/host.h"

/*!
 * \brief Find the active database among the other nodes of this cluster
 *
 * One that was promoted outside the cluster accepts writes too, and does not count.
 *
 * \return its member; NO_MEMBER if none answers, with the reasons in h->e
 */
size_t source_find(struct host *h);

/*! \brief The same, also in the other region. The result is an index of world.addresses. */
size_t source_find_anywhere(struct host *h);

#endif
