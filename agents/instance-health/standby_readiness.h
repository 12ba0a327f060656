/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_STANDBY_READINESS_H
#define OCF_AWS_STANDBY_READINESS_H

#include "ocf/agent.h"

/*
 * Finds out whether this node could take over the cluster's AWS resources. For each resource, this
 * node runs validate-all with OCF_CHECK_LEVEL=10, which checks permissions, routes and the like at
 * AWS, but changes nothing. The checks also refresh the cached credentials of this node, so that
 * during an outage a start or a fencing action does not depend on the metadata service.
 */

/*
 * ready-RESOURCE is also "0: REASON" if another node cannot be fenced. A planned move needs no
 * fencing, and many Spot Instances cannot be fenced. If nothing else is wrong, the node therefore
 * has a second attribute, whose name is this prefix and the resource. crm_mon does not show it.
 */
#define READINESS_CAN_START_PREFIX "#aws-can-start-"

/*!
 * \brief Check all AWS resources, and set the node attribute ready-RESOURCE of each to "1" or to
 *        "0: REASON"
 *
 * If a resource cannot be checked before the deadline, its attribute stays unchanged.
 *
 * \param[out] why  the first resource that this node could not take over, with the reason
 *
 * \return whether this node could take over all resources that were checked
 */
bool readiness_check(const struct ocf_ctx *ctx, struct err *why);

/*! \brief Delete the attributes of all resources. Errors are only logged. */
void readiness_forget(const struct ocf_ctx *ctx);

#endif
