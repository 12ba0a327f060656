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
    struct addr private_ip; /* family 0: not set; then the interface's primary address is used */
    /* No parameters: this node's interface and the Elastic IP, as the last read has found them. */
    struct instance_nic nic;
    struct ec2_elastic_ip now;
};

/* The one link of an Elastic IP: its association with a private address of an interface. */
extern const struct link_ops association_links;

/*!
 * \brief Find this node's public address, which the Elastic IP of the last read would replace
 *
 * \return false if there is no such address, or if IMDS does not answer
 */
bool association_find_displaced(struct ocf_ctx *ctx, struct addr *ret);

#endif
