/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ROUTE_TABLES_H
#define OCF_AWS_ROUTE_TABLES_H

#include "vip/foreign_routes.h"
#include "vip/routes.h"
#include "vip/vip.h"

/* The parameters of route-table-vip. */
struct route_table_vip {
    struct aws_params aws;
    struct vip_params vip;
    struct param_addresses cidr_routes;
    struct param_ids route_tables;
    struct route_params routes;

    /* link_read() sets these members. They are not parameters. */
    struct instance_nic nic;
    struct err no_table; /* why a table in route_tables was skipped, or code 0 */
    struct foreign_routes foreign;
    struct ec2_route_tables tables; /* only in validate-all */
};

/*
 * This agent has one link (ocf/link.h) for each route to an address or network of the resource. If
 * route_tables is set, every named table must have all routes. Otherwise each route must be in at
 * least one table of the VPC, not counting foreign routes (vip/foreign_routes.h). If a route is
 * missing and the agent may not create it, the link is marked `manual`.
 */
extern const struct link_ops route_table_links;

/*!
 * \brief Check that every required route exists, or may be created because create_routes is set
 *
 * \return 0; -ERR_PARAM (the message shows how to create the route); -ERR_CONFLICT if a table named
 *         in the parameter route_tables does not exist, or if all routes to a destination are
 * foreign
 */
int route_tables_check(const struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*! \brief Print a warning for each route that the agent leaves alone. */
void route_tables_warn(const struct ocf_ctx *ctx);

/*! \brief For preflight(): print where the routes lead, and which ones are missing. */
void route_tables_preflight(struct ocf_ctx *ctx);

/*! \brief For preflight(): check the way in from Transit Gateways, if a table has a route to one.
 */
void route_tables_check_attachments(struct ocf_ctx *ctx);

#endif
