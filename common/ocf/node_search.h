/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NODE_SEARCH_H
#define OCF_AWS_NODE_SEARCH_H

#include "aws/ec2_instances.h"
#include "ocf/cluster_nodes.h"

#define NODE_SEARCH_MAX 200 /* EC2 accepts no more values for a filter */

/* A search for the instances of cluster nodes. The tag and the nodes are borrowed. */
struct node_search {
    const char *tag; /* key of the tag that has the name of a node; NULL: search by address */
    const struct cluster_node *nodes[NODE_SEARCH_MAX];
    size_t n;
    /* node_search_run() sets the members from here on. */
    char filter[CLUSTER_NODE_NAME_MAX]; /* name of the filter of DescribeInstances */
    struct ec2_instance_list found;     /* the answer, in which `value` is an index of `nodes` */
};

void node_search_done(struct node_search *s);

#define OCF_NODE_SEARCH OCF_CLEANUP(node_search_done)

/*!
 * \brief Add a node to search for
 *
 * A search by address skips a node that has no address, or whose address family differs from that
 * of the first node.
 */
void node_search_add(struct node_search *s, const struct cluster_node *node);

/*! \brief Ask EC2 once, unless the search has no nodes. Returns as ec2_describe_instances(). */
int node_search_run(struct node_search *s, struct aws_session *session, struct deadline d,
                    struct err *e) OCF_MUST_CHECK;

/* The instances that match a node. The pointers are valid until node_search_done(). */
struct node_match {
    const struct ec2_listed_instance *first;  /* NULL: there is none */
    const struct ec2_listed_instance *second; /* not NULL: the match is ambiguous */
};

/*!
 * \brief Find the instance of a node in the answer
 *
 * \param[in] vpc_id  the VPC of this node. A search by address ignores instances in other VPCs,
 *                    which may use the same addresses
 */
struct node_match node_search_match(const struct node_search *s, const struct cluster_node *node,
                                    const char *vpc_id);

#endif
