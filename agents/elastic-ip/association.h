/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ASSOCIATION_H
#define OCF_AWS_ASSOCIATION_H

#include "aws/ec2_addresses.h"
#include "ocf/agent.h"

/* The parameters of elastic-ip. The user sets allocation_id, public_ip or both. */
struct elastic_ip {
    struct aws_params aws;
    char allocation_id[AWS_ID_MAX];
    struct addr public_ip;
    const char *interface;
    struct addr private_ip; /* if not set, the primary address of the interface is used */
    bool reset_connections;
    /* The following members are not parameters. They hold the results of the last read. */
    struct instance_nic nic;
    struct ec2_elastic_ip now;
};

/*
 * This agent has one link (ocf/link.h): the association of the Elastic IP with a private address of
 * an interface.
 */
extern const struct link_ops association_links;

/*!
 * \brief Find the public address that this node would lose if the Elastic IP were associated with
 *        private_ip. Call link_read() first
 *
 * \return false if there is no such address, or if IMDS does not answer
 */
bool association_find_displaced(struct ocf_ctx *ctx, struct addr *ret);

/*!
 * \brief Check that no rival (ocf/rivals.h) has another Elastic IP on the same private address
 *
 * A private address has only one Elastic IP, and AWS replaces it without an error.
 *
 * \return 0 or -ERR_PARAM_LOCAL
 */
int association_check_rivals(struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*! \brief Find the private address of the association. Returns false if that needs a request. */
bool association_known_private_ip(struct ocf_ctx *ctx, struct addr *ret);

#endif
