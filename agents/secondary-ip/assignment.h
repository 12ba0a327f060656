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

#endif
