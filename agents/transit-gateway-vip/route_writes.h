/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ROUTE_WRITES_H
#define OCF_AWS_ROUTE_WRITES_H

#include "regions.h"

/*! \brief Record the result of a write. Implements settle() of struct link_ops. */
void route_writes_settle(struct ocf_ctx *ctx, const struct link *l, enum link_change change,
                         struct aws_call *c);

/*!
 * \brief Write the routes of the plan in parallel
 *
 * The next plan assumes that the accepted writes are in effect, so the routes need not be read
 * again. The writes that have failed outside this node's region are listed in t->failed.
 *
 * \return the result in this node's region, as link_take()
 */
enum ocf_acquired route_writes_send(struct ocf_ctx *ctx, struct takeover *t, bool rewrite,
                                    struct err *e);

/*! \brief Describe a link's route as a deferred item, with the target that AWS last reported. */
struct deferred_item route_writes_item(const struct takeover *t, const struct link *l);

/*! \brief Whether AWS may still show the routes as they were before this node's last write. */
bool route_writes_reads_may_lag(const struct ocf_ctx *ctx);

#endif
