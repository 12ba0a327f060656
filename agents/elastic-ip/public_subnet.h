/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PUBLIC_SUBNET_H
#define OCF_AWS_PUBLIC_SUBNET_H

#include "ocf/agent.h"

/*! \brief Report a subnet from which replies would not reach the internet; for preflight(). */
void public_subnet_check(struct ocf_ctx *ctx, const struct instance_nic *nic,
                         const struct addr *address);

#endif
