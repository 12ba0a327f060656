/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_INSTANCE_HEALTH_LOST_MONITORS_H
#define OCF_AWS_INSTANCE_HEALTH_LOST_MONITORS_H

#include "cluster/cib.h"
#include "ocf/agent.h"

/*!
 * \brief Restart each monitor of ocf-aws on this node that Pacemaker wrongly takes for running
 *
 * \param[in] c  with the status section
 *
 * \return false if the next monitor must look again
 */
bool lost_monitors_restart(const struct ocf_ctx *ctx, const struct cib *c, const char *node);

#endif
