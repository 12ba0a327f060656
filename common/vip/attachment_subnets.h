/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ATTACHMENT_SUBNETS_H
#define OCF_AWS_ATTACHMENT_SUBNETS_H

#include "aws/ec2.h"
#include "ocf/agent.h"

/*
 * A packet from a Transit Gateway enters a VPC in a subnet of the attachment, and follows the route
 * table of that subnet. AWS recommends subnets of their own for attachments. Their table is easily
 * forgotten, and a search for the tables that have the route does not find it.
 *
 * Source: VPC Transit Gateways guide, "Amazon VPC attachments".
 */

struct attachment_subnets_input {
    struct aws_session *session;
    const char *vpc_id;
    const struct param_addresses *addresses;
    const struct ec2_route_tables *tables; /* the tables that have the routes to the addresses */
    bool has_clients; /* it is known that clients come through a Transit Gateway */
};

/*!
 * \brief For preflight(): print each table of an attachment's subnet that lacks a route
 *
 * The subnets are found with ec2:DescribeNetworkInterfaces. Nothing is printed if IAM denies that,
 * because the agents can work without this permission.
 */
void attachment_subnets_preflight(const struct ocf_ctx *ctx,
                                  const struct attachment_subnets_input *in);

/*!
 * \brief Read the route table that a subnet uses, with all its routes
 *
 * \param[out] ret  has at least one table on success; free with ec2_route_tables_done()
 */
int subnet_read_table(struct aws_session *s, const char *vpc_id, const char *subnet_id,
                      struct ec2_route_tables *ret, struct deadline d,
                      struct err *e) OCF_MUST_CHECK;

#endif
