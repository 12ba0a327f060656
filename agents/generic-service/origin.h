/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ORIGIN_H
#define OCF_AWS_ORIGIN_H

#include "life.h"

/*! \brief Tell `ocf-aws status` whether the agent could end the service without its stop command.
 */
void origin_publish(const struct ocf_ctx *ctx, const struct life *l);

#endif
