/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TAKEOVER_H
#define OCF_AWS_TAKEOVER_H

#include "regions.h"

/*
 * The routes in this node's region alone determine whether the resource is active and whether a
 * start succeeds. See lost_regions.c for what happens if another region does not answer.
 *
 * In all these functions, ctx->params points to a struct takeover.
 */

/*
 * The callbacks that read and write the routes. In a recurring monitor, read() reads all regions.
 * In all other actions, read() reads only this node's region.
 */
extern const struct link_ops takeover_links;

/*!
 * \brief Read the routes, and set the state of the resource
 *
 * In a start, the state is DEGRADED until takeover_acquire() has written the routes in all regions.
 * After that, the state is ACTIVE even if problems remain that only the user can solve.
 *
 * \param[in,out] p  as for link_probe()
 */
void takeover_probe(struct ocf_ctx *ctx, struct ocf_probe *p);

/*!
 * \brief Check that takeover_probe() has found a route to each address in this node's VPC
 *
 * \return 0; -ERR_PARAM_LOCAL if a route is missing. The error is local to this node, because nodes
 *         in other VPCs may still be able to run the resource
 */
int takeover_check(const struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Write the routes, first in this node's region and then in the other regions
 *
 * Call takeover_check() before this function.
 *
 * \param[in]  rewrite  as for acquire() of struct ocf_agent
 * \param[out] e        -ERR_CONFLICT if a monitor finds that another node has taken over; an error
 *                      of takeover_check(); or an error of link_take() in this node's region
 */
enum ocf_acquired takeover_acquire(struct ocf_ctx *ctx, bool rewrite, struct err *e);

/*! \brief Free the memory of struct takeover. Implements done() of struct ocf_agent. */
void takeover_done(struct ocf_ctx *ctx);

/*! \brief Write what the start could not: first in this node's region, then in the others. */
void takeover_write_deferred(struct ocf_ctx *ctx, struct ocf_probe *p);

#endif
