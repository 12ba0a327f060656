/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_GENERIC_SERVICE_STANDBY_H
#define OCF_AWS_GENERIC_SERVICE_STANDBY_H

#include "ocf/agent.h"

/*!
 * \brief For validate-all: report a standby that runs the service, or whose command `ready` fails
 *
 * Does nothing on a node where the cluster has started the service.
 */
void standby_check(struct ocf_ctx *ctx);

#endif
