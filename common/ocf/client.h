/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CLIENT_H
#define OCF_AWS_CLIENT_H

#include "ocf/agent.h"

/* The functions of aws/client.h, with the client and the deadline of an action. */

int ocf_ec2_instance(struct ocf_ctx *ctx, struct ec2_instance **ret, struct err *e) OCF_MUST_CHECK;
int ocf_nic(struct ocf_ctx *ctx, const char *interface, struct instance_nic *ret,
            struct err *e) OCF_MUST_CHECK;
int ocf_aws(struct ocf_ctx *ctx, struct aws_session **ret, struct err *e) OCF_MUST_CHECK;
int ocf_aws_in(struct ocf_ctx *ctx, const char *region, struct aws_session **ret,
               struct err *e) OCF_MUST_CHECK;
int ocf_aws_for_eni(struct ocf_ctx *ctx, struct aws_session **ret, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Check that this host has the interface that a parameter names
 *
 * An agent's check() calls this function. The interface is checked only in start, in reload-agent,
 * and in validate-all with OCF_CHECK_LEVEL=10 or higher. A plain validate-all skips the check,
 * because pcs runs that action on the host where the user enters the command.
 * Source: OCF Resource Agent API 1.1, "validate-all".
 *
 * \param[in] interface  the interface name, or NULL for the primary one, which always exists
 *
 * \return 0; errors as instance_check_interface()
 */
int ocf_check_interface(const struct ocf_ctx *ctx, const char *interface,
                        struct err *e) OCF_MUST_CHECK;

#endif
