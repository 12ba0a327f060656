/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_STANDBY_H
#define OCF_AWS_POSTGRESQL_STANDBY_H

#include "actions/effects.h"

/* What an instance does while it is not promoted. Its server is a standby, or down. */

/*! \brief Follow the active database; or, while there is none, apply for the promotion. */
int standby_tend(struct node *n, const struct server_view *view) OCF_MUST_CHECK;

/*! \brief Connect a running standby to a database that has just been promoted, if that is safe. */
int standby_connect(struct node *n, const struct server_view *view, size_t active) OCF_MUST_CHECK;

/*! \brief Whether a standby streams from the database with which it was compared. */
bool standby_is_at_rest(const struct node *n, const struct server_view *view,
                        const struct notes *notes);

/*! \brief The monitor of such a standby. Usually it starts no program. */
int standby_watch(struct node *n, const struct server_view *view,
                  const struct notes *notes) OCF_MUST_CHECK;

/*! \brief Remove the records that the active database lacks. This may take long. */
int clone_repair(struct node *n, size_t active) OCF_MUST_CHECK;

/*! \brief Stop the server, while the instance stays started. */
int standby_rest(struct node *n) OCF_MUST_CHECK;

#endif
