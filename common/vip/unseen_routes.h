/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_UNSEEN_ROUTES_H
#define OCF_AWS_UNSEEN_ROUTES_H

#include "ocf/agent.h"

/*
 * A start that reads by id (vip/known_ids.h) may miss routes in this node's region. It stores the
 * routes that it has seen, as lines TABLE DESTINATION. The first monitor that gets a list writes
 * the others, whatever on_drift says. A later change of a route that the start has seen is drift.
 */

/*! \brief At the end of a start, store or remove that entry. Does nothing in other actions. */
void unseen_routes_note(const struct ocf_ctx *ctx);

/*!
 * \brief Write the routes that the start has missed. Implements write_deferred() of an agent
 *
 * The links and \p p are updated. After a failure, the next monitor tries again.
 */
void unseen_routes_write(struct ocf_ctx *ctx, struct ocf_probe *p);

#endif
