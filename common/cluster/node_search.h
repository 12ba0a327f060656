/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NODE_SEARCH_H
#define OCF_AWS_NODE_SEARCH_H

#include "cluster/own_instance.h"

/* Ask EC2 for the facts that the rule of identity.h needs, and apply the rule. */

/* A node whose instance is wanted. */
struct node_query {
    const struct cluster_node *node;
    char mapped[AWS_ID_MAX]; /* the instance that pcmk_host_map or plug names, or "" */

    /* node_search_run() sets the following members. They are valid until node_search_done(). */
    enum identity_verdict verdict;
    const struct ec2_listed_instance *instance; /* see struct identity */
    const struct ec2_listed_instance *holder;
    bool may_record;
    const char *region; /* that was searched */
};

/*! \brief Set up a query. \p plug may be nullptr, and is ignored unless it is an instance id. */
void node_query_init(struct node_query *q, const struct cluster_node *node, const char *plug);

/* A search as a fence device makes it. The caller owns what the pointers refer to. */
struct node_search {
    struct aws_session *session; /* for the region and the account of the device */
    const char *tag;             /* the option `tag` of the device, or nullptr */
    struct own_instance *own;    /* updated by each answer that lists this node */
    const char *extra_id;        /* another instance to read, or nullptr */
    uint64_t page_ms;            /* time limit for each request; 0: only the deadline */

    /* node_search_run() sets the following members. */
    struct ec2_instance_list found;
    /* Why this node's instance, if that is in another region or account, could not be read. */
    struct err own_error;
};

void node_search_done(struct node_search *s);

#define OCF_NODE_SEARCH OCF_CLEANUP(node_search_done)

/*!
 * \brief Decide which instances \p n nodes are
 *
 * The instances whose ids are known are read first, because a search by address or tag is slow in
 * an account with many instances. Usually that one request settles all verdicts. If the search
 * fails, its error is returned unless the rule finds all nodes among the instances that were read.
 *
 * \return 0, also if a verdict is a refusal; errors as ec2_describe_instances()
 */
int node_search_run(struct node_search *s, struct node_query *queries, size_t n, struct deadline d,
                    struct err *e) OCF_MUST_CHECK;

/*! \brief Whether the map of the query, or else the tag of the search, names the instance. */
bool node_search_names(const struct node_search *s, const struct node_query *q,
                       const struct ec2_listed_instance *i);

/*!
 * \brief Describe a refusal: what each witness says, and as the advice, how to settle it
 *
 * \return -ERR_NOT_FOUND for IDENTITY_UNKNOWN, else -ERR_PARAM
 */
int node_search_explain(const struct node_search *s, const struct node_query *q, struct err *e);

#endif
