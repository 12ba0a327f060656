/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_OWNERS_H
#define OCF_AWS_OWNERS_H

#include "assignment.h"

/*!
 * \brief Check that each address that is assigned to another interface is on a node of this cluster
 *
 * While the resource is stopped, its address is free, and AWS may give it to a new instance, a load
 * balancer or a pod. A start must not take the address from such an owner. If the owner of an
 * interface is not known, the address may be taken, because the owner may be a node that has
 * failed.
 *
 * \param[in] s  s->owners must have been set by link_read()
 *
 * \return 0; -ERR_CONFLICT if an address belongs to an interface outside the cluster; -ERR_PARAM if
 *         it is the primary address of a node; other errors as ec2_find_address_owners()
 */
int owners_check(struct ocf_ctx *ctx, const struct secondary *s, struct err *e) OCF_MUST_CHECK;

#endif
