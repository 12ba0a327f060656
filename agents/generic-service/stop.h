/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_GENERIC_SERVICE_STOP_H
#define OCF_AWS_GENERIC_SERVICE_STOP_H

#include "ocf/agent.h"

/*! \brief Stop the service and end its processes; release_local() of struct ocf_agent. */
int stop_service(struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

#endif
