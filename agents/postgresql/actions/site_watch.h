/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_SITE_WATCH_H
#define OCF_AWS_POSTGRESQL_SITE_WATCH_H

#include "actions/site.h"

/*
 * What the cluster of a region runs. docs/develop/replication.md has the invariant. An action that
 * succeeds may leave a warning in s->e.
 */

/*!
 * \brief Make this node a member or passive, and look after it
 *
 * A node runs only one of site_watch(), site_take_over() and site_discard() at a time.
 */
int site_watch(struct site *s) OCF_MUST_CHECK;

/*! \brief Tell a cluster that has restarted that this node is a member. The data is left alone. */
int site_probe(struct site *s) OCF_MUST_CHECK;

/*!
 * \brief Run before each promotion, and before each write of a resource that leads clients here
 *
 * \param[out] ret_is_forbidden  this region is not the active one; s->e says why
 */
int site_may_serve(struct site *s, bool *ret_is_forbidden) OCF_MUST_CHECK;

#endif
