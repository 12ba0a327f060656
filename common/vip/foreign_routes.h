/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_FOREIGN_ROUTES_H
#define OCF_AWS_FOREIGN_ROUTES_H

#include "ocf/agent.h"
#include "vip/node_interfaces.h"

/*
 * If the user names no route tables, an agent finds them by the destinations of their routes. The
 * destination alone does not make a route part of the resource: 0.0.0.0/0 leads to a NAT instance
 * in one table and to the internet gateway in the next. The first rule that fits the target
 * decides. An agent never changes a foreign route.
 *
 *   1. A gateway, a peering connection or an endpoint is foreign, unless the agent itself sets such
 *      targets.
 *   2. An interface that is deleted or detached is not foreign, because it serves nobody.
 *   3. The only interface to which a VPC routes a virtual IP address is the previous owner of that
 *      address, which the user has given to this resource.
 *   4. An interface of a cluster node is not foreign.
 *   5. If no route to the destination leads to a node, an interface of a stopped instance is not
 *      foreign, because a node has probably replaced that instance.
 *   6. In a route to a network, any other interface of a running instance is foreign.
 *   7. Any other interface is foreign if it is certain to belong to no node. That is not certain
 *      outside a cluster, if EC2 does not identify the nodes, or with a ticket, because the
 *      interface may belong to another site.
 *
 * A route that a start has left because of IAM is not foreign until its target changes.
 *
 * Rules 2, 3 and 5 settle the usual failover without a request.
 *
 * Rules 3 and 5 need all tables, so they do not apply after a read by id (vip/known_ids.h). If the
 * interfaces of the nodes were read by id, all others are left alone until lists return.
 */

struct foreign_route {
    const char *region; /* the name in the session that has read the route */
    char table_id[AWS_ID_MAX];
    struct ec2_route route;
    bool cuts_off_clients; /* the route is in this node's VPC, and is for a virtual IP address */
};

/* The foreign routes of a resource. The struct must be zeroed before its first use. */
struct foreign_routes {
    struct foreign_route *items;
    size_t n;

    /* The other members keep what this action has found out. */
    struct foreign_verdict *verdicts;
    size_t n_verdicts;
    struct cluster_nodes nodes; /* empty if interfaces of other owners cannot be recognized */
    bool has_read_nodes;
    bool has_ticket;
    bool is_denied; /* IAM denies the search for the interfaces of the nodes */
};

struct foreign_routes_input {
    struct aws_session *session; /* the session that has read the tables */
    struct deadline deadline;
    const struct instance_nic *nic;
    const struct param_addresses *addresses; /* the virtual IP addresses */
    bool is_read_by_id;                      /* the VPC may have more tables */
    /* Returns true for a route that the agent knows to be the resource's own. May be nullptr. */
    bool (*is_own)(const struct ec2_route_table *table, const struct ec2_route *route,
                   const void *arg);
    const void *arg;
};

/*!
 * \brief Move the foreign routes of a region from \p tables to \p f, in place of those that were
 *        found there before
 *
 * A table without a remaining route is removed. Rules 3 and 5 apply only in this node's VPC.
 *
 * \return 0; READ_BY_ID if the tables or the interfaces were; an error of DescribeNetworkInterfaces
 *         other than a denial
 */
int foreign_routes_separate(struct ocf_ctx *ctx, struct foreign_routes *f,
                            const struct foreign_routes_input *in, struct ec2_route_tables *tables,
                            struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Describe a foreign route in \p e, without advice
 *
 * \return -ERR_CONFLICT
 */
int foreign_route_describe(const struct foreign_route *r, struct err *e);

/*! \brief Print a warning for each foreign route. */
void foreign_routes_warn(const struct ocf_ctx *ctx, const struct foreign_routes *f,
                         const char *advice);

void foreign_routes_done(struct foreign_routes *f);

#endif
