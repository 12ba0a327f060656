/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ROUTES_H
#define OCF_AWS_ROUTES_H

#include "aws/ec2.h"
#include "vip/known_routes.h"

/* The advice for a missing route whose target must be the network interface of this node. */
#define ROUTE_CREATE_HERE "create the route to this node"

/* These functions describe routes of VPCs and Transit Gateways as struct link (ocf/link.h). */

/* Parameters of all agents that change routes. Each agent's struct contains this struct. */
struct route_params {
    struct param_addresses clients;
    bool create_routes;
    bool disable_source_dest_check;
    bool check_turned_off; /* set by route_disable_source_dest_check(); this is not a parameter */
};

/*!
 * \brief The table with the parameters disable_source_dest_check and clients
 *
 * To use this table in a struct param_table, set `base` to the offset of struct route_params in the
 * agent's struct.
 */
extern const struct param route_rows[];

/*!
 * \brief The table with the parameter create_routes, for agents that let the user name the route
 *        tables
 *
 * To use this table in a struct param_table, set `base` to the offset of struct route_params in the
 * agent's struct.
 */
extern const struct param route_create_rows[];

/*!
 * \brief Return a struct link that describes a route
 *
 * \param[in] table_id  "rtb-..." or "tgw-rtb-...", or "" if no table in the VPC has the route
 * \param[in] target    the target that the route must have: "eni-..." or "tgw-..." in a VPC route
 *                      table, "tgw-attach-..." in a Transit Gateway route table
 */
struct link route_link(const char *table_id, const struct addr *destination, const char *target);

/*!
 * \brief Compare a link with the route that AWS shows, set l->fit, and add the link to ctx->links
 *
 * \param[in] shown  the route that AWS shows; nullptr if the route does not exist
 */
void route_add_link(struct ocf_ctx *ctx, struct link *l, const struct ec2_route *shown);

/*!
 * \brief The callback call() of struct link_ops: create the route if it is missing, and otherwise
 *        replace it
 */
void route_call(struct ocf_ctx *ctx, const struct link *l, enum link_change change, bool dry_run,
                struct aws_call *ret);

/*! \brief The callback is_held() of struct link_ops. */
bool route_is_held(struct ocf_ctx *ctx, const struct link *l, struct rival *r);

/*!
 * \brief The callback settle() of struct link_ops: request a new read if the route or its table was
 *        deleted after the last read
 */
void route_settle(struct ocf_ctx *ctx, const struct link *l, enum link_change change,
                  struct aws_call *c);

/*!
 * \brief Set the advice of \p e to the AWS CLI command that creates a missing route to an ENI.
 *        Returns e->code
 *
 * \param[in] region  the value for --region, or "" to omit that option
 */
int route_advise_creation(struct err *e, const char *region, const struct link *l);

/*! \brief For preflight(): print the link of a lost route. */
void route_report_lost(const struct ocf_ctx *ctx, const struct link *l);

/*! \brief Return the ENI or Transit Gateway to which a VPC's table leads an address, or nullptr. */
const char *route_find_target(const struct ec2_route_tables *all, const char *vpc_id,
                              const struct addr *a);

/*! \brief Append the AWS CLI command that creates a route to an ENI or a Transit Gateway. */
void route_write_creation(const char *region, const char *table_id, const struct addr *a,
                          const char *target, struct buf *ret);

/*!
 * \brief Turn off the source/destination check of the ENI, if the parameters ask for it
 *
 * \param[in] rewrite  pass the `rewrite` argument of acquire()
 */
enum ocf_acquired route_disable_source_dest_check(struct ocf_ctx *ctx, struct route_params *params,
                                                  const char *eni_id, bool rewrite, struct err *e);

/*!
 * \brief For check_traffic(): watch the source/destination check, and call replies_check()
 *
 * If the check is on, it is turned off with disable_source_dest_check, and reported otherwise.
 */
void route_check_traffic(struct ocf_ctx *ctx, const struct route_params *params,
                         const struct param_addresses *addresses, const struct instance_nic *nic,
                         struct ocf_probe *p);

/*!
 * \brief For preflight(): print whether the source/destination check is off, and whether IAM allows
 *        what disable_source_dest_check asks for. Call link_read() first
 *
 * A check that is on is an error, except on a standby node whose start will turn it off.
 *
 * \param[in] is_here  vip_look() finds the resource on this node
 */
void route_preflight_eni(struct ocf_ctx *ctx, const struct route_params *params, const char *eni_id,
                         bool is_here);

/*! \brief After link_try(): say so if tables of this region were denied because the VPC is shared.
 */
void route_preflight_owner(struct ocf_ctx *ctx, const struct ec2_route_tables *all);

/*! \brief Name the peerings and virtual private gateways of some tables, which drop an address. */
void route_preflight_edges(const struct ocf_ctx *ctx, const struct ec2_route_tables *all,
                           const struct addr *a);

#endif
