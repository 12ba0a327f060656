/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CLUSTER_NODES_H
#define OCF_AWS_CLUSTER_NODES_H

#include "aws/resource_id.h"
#include "base/address.h"
#include "base/deadline.h"
#include "base/error.h"

/*
 * The nodes of this cluster, and which EC2 instance each of them is. These functions do not call
 * AWS, so they also work during an outage of AWS.
 */

#define CLUSTER_NODE_NAME_MAX 256
#define CLUSTER_NODES_MAX     1000

/* The permanent attribute in which the fence agent records the instance of a node. */
#define CLUSTER_NODE_INSTANCE "ec2-instance"

struct cluster_node {
    char name[CLUSTER_NODE_NAME_MAX];
    /* Id of the instance that the fence agent has last seen for the node; "": not known. */
    char instance[AWS_ID_MAX];
    /*
     * The address that Corosync has for the node on its first link. The family is 0 if it is not
     * known, as for a remote node.
     */
    struct addr address;
    uint64_t corosync_id; /* 0: not known */
};

struct cluster_nodes {
    struct cluster_node *items;
    size_t n;
};

/*!
 * \brief Read the nodes from Corosync and from the configuration of the cluster
 *
 * \param[in]  d    must use clock_system
 * \param[out] ret  must be empty, and stays empty on failure; free with cluster_nodes_done()
 *
 * \return 0; a negative code if this host runs no cluster
 */
int cluster_nodes_read(struct deadline d, struct cluster_nodes *ret, struct err *e) OCF_MUST_CHECK;

void cluster_nodes_done(struct cluster_nodes *c);

/*! \brief Find a node by its name; NULL: the cluster has no such node. */
const struct cluster_node *cluster_nodes_find(const struct cluster_nodes *c, const char *name);

/*! \brief Find a node by its instance id; NULL: no node is known to have this id. */
const struct cluster_node *cluster_nodes_find_instance(const struct cluster_nodes *c,
                                                       const char *instance);

#endif
