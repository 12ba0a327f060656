/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_COPY_GUARD_H
#define OCF_AWS_COPY_GUARD_H

#include "ocf/agent.h"

/*! \brief For a probe, which precedes the first start on any node: see cluster_copy_tell(). */
void ocf_tell_instance(struct ocf_ctx *ctx);

/*!
 * \brief Keep a restored copy of a cluster from taking what leads clients to its original
 *
 * \return -ERR_CONFLICT in a copy; otherwise 0, also if that cannot be found out
 */
int ocf_refuse_in_copy(struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

#endif
