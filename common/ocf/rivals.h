/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_RIVALS_H
#define OCF_AWS_RIVALS_H

#include "cluster/cib.h"
#include "cluster/cluster_nodes.h"
#include "ocf/agent.h"

/*
 * Two resources can be configured for the same address, route or record. Each would take it from
 * the other in turn, so an action spares what a rival holds. A rival is another address resource of
 * this cluster that is active on a node, and that the scheduler keeps there. A resource that is
 * being stopped, moved or deleted is no rival, so no failover waits for one.
 *
 * If the cluster or AWS cannot be asked, there is no rival.
 */

struct rival {
    const struct cib *cib;
    const struct xml_node *resource;
    const char *id;
    const char *node_name;
    bool is_here; /* the rival runs on this node */

    /* The other members keep what rivals.c has found out. */
    struct cluster_node node;
    bool has_read_node;
    bool has_asked_ec2;
};

/*! \brief Whether a rival uses the agent \p type. */
bool rival_is(const struct rival *r, const char *type);

/*! \brief Return a parameter of a rival on its node, or "" if it is not set. */
const char *rival_parameter(const struct rival *r, const char *name);

/*! \brief Whether the list parameter \p name of a rival has this address or network. */
bool rival_lists_address(const struct rival *r, const char *name, const struct addr *a);

/*! \brief Whether the list parameter \p name of a rival is not set, or has this id or its ARN. */
bool rival_covers(const struct rival *r, const char *name, const char *id);

/*! \brief Return the node of a rival. Its members are empty if the cluster does not answer. */
const struct cluster_node *rival_node(const struct ocf_ctx *ctx, struct rival *r);

/*! \brief Return the instance of a rival if that is recorded or in this node's VPC; else "". */
const char *rival_instance(struct ocf_ctx *ctx, struct rival *r, struct aws_session *session);

typedef bool rival_test(struct ocf_ctx *ctx, struct rival *r, const void *arg);

constexpr int RIVAL_ID_MAX = 128;

struct found_rival {
    char id[RIVAL_ID_MAX];

    /*
     * The rival is in the way on every node, so the start must fail with ERR_PARAM. After another
     * error, Pacemaker would move the running service from node to node for further attempts.
     */
    bool is_everywhere;
};

/*! \brief Find a rival that passes a test. Returns false if there is none. */
bool rivals_find(struct ocf_ctx *ctx, rival_test *test, const void *arg, struct found_rival *ret);

/*!
 * \brief Check that link_take() would take no link from a rival. Call link_read() first
 *
 * \return 0, -ERR_CONFLICT, or -ERR_PARAM for the reason in struct found_rival
 */
int rivals_check_links(struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*! \brief For a stop: mark the links as `manual` that a rival on this node holds too. */
void rivals_spare_links(struct ocf_ctx *ctx);

/*! \brief For a stop: remove the addresses from \p ip that a rival has added to this node too. */
void rivals_spare_addresses(struct ocf_ctx *ctx, struct param_addresses *ip);

#endif
