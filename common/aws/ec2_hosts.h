/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_EC2_HOSTS_H
#define OCF_AWS_EC2_HOSTS_H

#include "aws/ec2.h"

/* An address from which a machine of a VPC may open connections. */
struct ec2_host {
    char subnet_id[AWS_ID_MAX];
    struct addr address;
};

struct ec2_hosts {
    struct ec2_host *items;
    size_t n;
};

void ec2_hosts_done(struct ec2_hosts *hosts);

/*!
 * \brief List the primary IPv4 and the first IPv6 address of each interface in use in a VPC
 *
 * The interfaces of gateways and endpoints are left out, because they open no connection of their
 * own.
 *
 * \param[out] ret  untouched on failure; free with ec2_hosts_done()
 *
 * \return 0; -ERR_MALFORMED; other errors as aws_call_all()
 *
 * Source: EC2 API Reference, DescribeNetworkInterfaces.
 */
int ec2_describe_hosts(struct aws_session *s, const char *vpc_id, struct ec2_hosts *ret,
                       struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
