/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CLIENT_SUBNETS_H
#define OCF_AWS_CLIENT_SUBNETS_H

#include "aws/ec2.h"
#include "ocf/agent.h"

/*
 * A subnet loses the service when it gets a route table that has never had the route. The agents
 * do not notice that, because they read only the tables that have the route.
 *
 * The policies do not allow ec2:DescribeSubnets. So the network interfaces of the VPC tell which
 * subnets have machines, and with which addresses. A subnet that no table names uses the main one.
 */

struct client_subnets_input {
    struct aws_session *session;
    const char *vpc_id;
    const struct param_addresses *addresses;
    const struct param_addresses *clients; /* the parameter; without it, all findings are notes */
    const struct ec2_route_tables *tables; /* the tables that have the routes to the addresses */
};

/*!
 * \brief For preflight(): print each table of the VPC that has machines and lacks a route
 *
 * Call link_read() first: a table that has a link for the address is left to that link. A call to
 * AWS that fails or takes long gives a note, because a failover does not need these calls.
 */
void client_subnets_preflight(const struct ocf_ctx *ctx, const struct client_subnets_input *in);

#endif
