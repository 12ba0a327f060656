/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_INSTANCE_HEALTH_RECORDING_H
#define OCF_AWS_INSTANCE_HEALTH_RECORDING_H

#include "ocf/agent.h"

/*! \brief Keep the history up to date. Runs no program at rest. A failure is only logged. */
void recording_run(const struct ocf_ctx *ctx);

#endif
