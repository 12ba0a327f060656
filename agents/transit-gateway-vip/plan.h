/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PLAN_H
#define OCF_AWS_PLAN_H

#include "regions.h"

/*
 * The plan is the list of links (see ocf/link.h) for the routes in all regions that answered.
 *
 * The target that each existing route must have:
 *  - in this node's VPC: this node's ENI. Only these routes show which node is active
 *  - in another VPC: the nearest Transit Gateway (TGW) to which that VPC is attached
 *  - in a TGW to which this node's VPC is attached: the attachment of this node's VPC
 *  - in any other TGW: the peering attachment on a shortest path to this node's VPC
 * A route whose target depends on a region that did not answer is neither changed nor reported.
 *
 * A VPC is a client if one of its route tables has a route to one of the addresses. A VPN or Direct
 * Connect attachment is a client if its TGW route table has such a route. Each TGW route table on
 * the path of a client needs the route. Only create_routes lets the agent create it.
 *
 * A problem that no write solves is a manual link, whose index is the problem's ERR_x.
 */

/*!
 * \brief Replace the links by a plan from what was read. Sends no request
 *
 * This node's region must have answered, and is planned first. The `region` of a link points to the
 * name in \p t.
 */
void plan_make(struct ocf_ctx *ctx, struct takeover *t);

/* The number of links of a region. */
struct plan_count {
    size_t right;
    size_t to_write;
    size_t manual; /* wrong routes and problems that no write solves */
};

struct plan_count plan_count(const struct ocf_ctx *ctx, const struct tgw_region *r);

/*!
 * \brief Whether all routes in this node's region lead to this node
 *
 * Problems outside this node's VPC do not count if no write solves them.
 */
bool plan_is_own_region_right(const struct ocf_ctx *ctx);

/*!
 * \brief Return the problem that a link stands for, with its remedy as advice
 *
 * The code is 0 for the link of a route. It is -ERR_PARAM_LOCAL if this node's VPC lacks a route,
 * -ERR_PARAM if a TGW does, and else -ERR_CONFLICT.
 */
struct err plan_problem(const struct link *l);

/*! \brief Advise the command that creates a static route in a TGW route table. */
void plan_advise_tgw_route(struct err *e, const char *region, const char *table_id,
                           const struct addr *destination, const char *target);

#endif
