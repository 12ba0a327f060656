/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PLAN_H
#define OCF_AWS_PLAN_H

#include "regions.h"

/*
 * The plan lists the routes of all regions that answered, and the target that each route must have.
 * Each route is a struct link (ocf/link.h) in ctx->links.
 *
 * The target that an existing route must have depends on where the route is:
 *  - in this node's VPC: this node's ENI. Only these routes show which node is active
 *  - in another VPC: the nearest Transit Gateway (TGW) to which that VPC is attached
 *  - in a TGW to which this node's VPC is attached: the attachment of this node's VPC
 *  - in any other TGW: the peering attachment on a shortest path to this node's VPC
 * A route is left out of the plan if its target depends on a region that did not answer.
 *
 * A VPC is a client if one of its route tables has a route to one of the addresses. A VPN or Direct
 * Connect attachment is a client if its TGW route table has such a route. Each TGW route table on
 * the path of a client needs the route. The agent creates a missing TGW route only if
 * create_routes is set.
 *
 * A problem that the agent cannot solve by writing a route is also stored as a link. Such a link
 * has `manual` set, and its `index` is the problem's error code, ERR_x.
 */

/* The code of a static blackhole without an attachment. The agent reports it, and keeps it. */
#define PLAN_BARRIER ERR_REJECTED

/*!
 * \brief Build the plan in ctx->links from the routes that were read. Makes no AWS call
 *
 * This node's region must have answered, and its routes come first in the plan. The `region` member
 * of each link points to a name in \p t.
 */
void plan_make(struct ocf_ctx *ctx, struct takeover *t);

/* How many routes the plan has for one region. */
struct plan_count {
    size_t right;    /* routes that have the right target */
    size_t to_write; /* routes that the agent must write */
    size_t manual;   /* wrong routes and problems that only the user can correct */
};

struct plan_count plan_count(const struct ocf_ctx *ctx, const struct tgw_region *r);

/*!
 * \brief Return true if all routes in this node's region lead to this node
 *
 * Problems that only the user can solve are ignored, unless they are in this node's VPC.
 * So are the links in \p excused, a list for link_is_listed() that may be nullptr.
 */
bool plan_is_own_region_right(const struct ocf_ctx *ctx, const struct buf *excused);

/*!
 * \brief Return the problem that is stored in the link \p l as an error with advice
 *
 * The error code is 0 if the link is an ordinary route. The code is
 * -ERR_PARAM_LOCAL if this node's VPC lacks a route, -ERR_PARAM if a TGW route table lacks a route,
 * -PLAN_BARRIER for a static blackhole, and -ERR_CONFLICT for all other problems.
 */
struct err plan_problem(const struct link *l);

/*! \brief Set the advice of \p e to the command that creates a static TGW route. */
void plan_advise_tgw_route(struct err *e, const char *region, const char *table_id,
                           const struct addr *destination, const char *target);

/*
 * The state entry with this key holds the time of this node's last route write. Never change the
 * key, because the next release must find the entry after an upgrade.
 */
#define PLAN_WRITTEN_KEY "tgw-wrote"

/*! \brief Record the result of a write. Implements settle() of struct link_ops. */
void plan_settle(struct ocf_ctx *ctx, const struct link *l, enum link_change change,
                 struct aws_call *c);

/*!
 * \brief Write the routes of the plan in parallel
 *
 * Each write that AWS accepts also updates the route tables in \p t, so plan_make() can be called
 * again without a new read. The writes that have failed outside this node's region are listed in
 * t->failed.
 *
 * \return the result in this node's region, as returned by link_take()
 */
enum ocf_acquired plan_write(struct ocf_ctx *ctx, struct takeover *t, bool rewrite, struct err *e);

/*! \brief Convert the route \p l to a deferred write that records the route's current target. */
struct deferred_item plan_deferred_item(const struct takeover *t, const struct link *l);

/*! \brief Whether a link stands for a VPC route that somebody has deleted. */
bool plan_is_lost_route(const struct link *l);

#endif
