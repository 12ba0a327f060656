/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NODE_INTERFACES_H
#define OCF_AWS_NODE_INTERFACES_H

#include "cluster/cluster_nodes.h"
#include "vip/known_ids.h"

/* Finds out whether a network interface in a VPC belongs to a node of this cluster. */

struct node_interfaces {
    struct ocf_ctx *ctx;
    const struct cluster_nodes *nodes;
    /* items[i] has the address that Corosync uses for nodes->items[i]; empty if none was found. */
    struct ec2_address_owner items[ADDR_LIST_MAX];
    bool is_read_by_id; /* so a node without an item may still be in the VPC */
};

/*!
 * \brief Ask EC2 which interfaces of a VPC have the Corosync addresses of m->nodes
 *
 * Only the first ADDR_LIST_MAX nodes are looked up.
 *
 * \return 0; errors as ec2_find_address_owners()
 */
int node_interfaces_find(struct node_interfaces *m, struct aws_session *s, const char *vpc_id,
                         struct deadline d, struct err *e) OCF_MUST_CHECK;

/*! \brief For preflight(): look the interfaces up, so that a later start knows their ids. */
void node_interfaces_remember(struct ocf_ctx *ctx, const char *vpc_id);

/*!
 * \brief Check whether an interface is known to belong to a node
 *
 * Before node_interfaces_find(), only the instances that the fence agent has recorded are known. An
 * interface that has the Corosync address of a node belongs to that node even while it is detached.
 *
 * \param[in] instance_id  the instance that the interface is attached to, or ""
 */
bool node_interfaces_has(const struct node_interfaces *m, const char *eni_id,
                         const char *instance_id);

/*! \brief Check whether the instance of every node is recorded or was found. */
bool node_interfaces_are_complete(const struct node_interfaces *m);

#endif
