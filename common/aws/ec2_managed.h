/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_EC2_MANAGED_H
#define OCF_AWS_EC2_MANAGED_H

#include "aws/call.h"

/*!
 * \brief Like aws_call_all(), for lists that must include what services of AWS manage
 *
 * EC2 can leave the instances and interfaces of workloads of EKS, ECS and Lambda out of a list,
 * unless the call has IncludeManagedResources. If an endpoint refuses that, the calls are repeated
 * without it. Source: EC2 API Reference, DescribeNetworkInterfaces.
 */
int ec2_list_with_managed(struct aws_session *s, struct aws_call *calls, size_t n,
                          struct deadline d) OCF_MUST_CHECK;

#endif
