/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PLAN_H
#define OCF_AWS_PLAN_H

#include "regions.h"

/*
 * The plan is the list of links (see ocf/link.h) for the routes in all regions that answered.
 *
 * The target that an existing route must have depends on where the route is:
 *  - in this node's VPC: this node's ENI. Only these routes show which node is active
 *  - in another VPC: the nearest Transit Gateway (TGW) to which that VPC is attached
 *  - in a TGW to which this node's VPC is attached: the attachment of this node's VPC
 *  - in any other TGW: the peering attachment on a shortest path to this node's VPC
 * A route whose target depends on a region that did not answer is neither changed nor reported.
 *
 * A VPC is a client if one of its route tables has a route to one of the addresses. A VPN or Direct
 * Connect attachment is a client if its TGW route table has such a route. Each TGW route table on
 * the path of a client needs the route. The agent creates a missing TGW route only if
 * create_routes is set.
 *
 * A problem that the agent cannot solve by writing a route is also stored as a link. Such a link
 * has `manual` set, and its `index` is the problem's error code, ERR_x.
 */

/*!
 * \brief Replace ctx->links with a plan for the routes that were read. Sends no request
 *
 * This node's region must have answered, and is planned first. The member `region` of each link
 * points to the region's name in \p t.
 */
void plan_make(struct ocf_ctx *ctx, struct takeover *t);

/* The number of links of a region. */
struct plan_count {
    size_t right;
    size_t to_write;
    size_t manual; /* wrong routes and problems that only the user can correct */
};

struct plan_count plan_count(const struct ocf_ctx *ctx, const struct tgw_region *r);

/*!
 * \brief Whether all routes in this node's region lead to this node
 *
 * A problem outside this node's VPC is ignored if only the user can solve it.
 */
bool plan_is_own_region_right(const struct ocf_ctx *ctx);

/*!
 * \brief Return the problem that a link stands for, with its remedy as advice
 *
 * The error code is 0 if the link stands for a route and not for a problem. The code is
 * -ERR_PARAM_LOCAL if this node's VPC lacks a route, -ERR_PARAM if a TGW route table lacks a route,
 * and -ERR_CONFLICT for all other problems.
 */
struct err plan_problem(const struct link *l);

/*! \brief Set the advice of \p e to the command that creates a static TGW route. */
void plan_advise_tgw_route(struct err *e, const char *region, const char *table_id,
                           const struct addr *destination, const char *target);

#endif
