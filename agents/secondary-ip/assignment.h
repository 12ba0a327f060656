/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ASSIGNMENT_H
#define OCF_AWS_ASSIGNMENT_H

#include "aws/ec2_addresses.h"
#include "vip/vip.h"

/* The parameters of secondary-ip. */
struct secondary {
    struct aws_params aws;
    struct vip_params vip;
    /* The following members are not parameters. The agent sets them while an action runs. */
    struct instance_nic nic;
    struct ec2_address_owner owners[PARAM_LIST_MAX]; /* owner of each address in vip.addresses */
    unsigned n_refused; /* how often EC2 has refused to assign IPv6 addresses */
};

/*
 * One link (ocf/link.h) stands for all IPv4 or all IPv6 addresses that are assigned to the same
 * interface, because one API call moves these addresses together. Call owners_check() before
 * link_take().
 */
extern const struct link_ops assignment_links;

/*!
 * \brief Check that a start would take addresses only from nodes of this cluster
 *
 * While the resource is stopped, its address is free, and AWS may give it to a new instance, a load
 * balancer or a pod. A start must not take the address from such an owner. If the agent cannot
 * identify the instances of all nodes, it takes the address anyway, because the owner may be a
 * failed node.
 *
 * \param[in] s  s->owners must have been set by link_read()
 *
 * \return 0; -ERR_CONFLICT if an address belongs to an interface outside the cluster; -ERR_PARAM if
 *         it is the primary address of a node; -ERR_UNCERTAIN if only a list can tell whose it is;
 *         other errors from ec2_find_address_owners()
 */
int owners_check(struct ocf_ctx *ctx, const struct secondary *s, struct err *e) OCF_MUST_CHECK;

#endif
