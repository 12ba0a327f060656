/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Use the AWS client of an action until the deadline of the action. */
#include "ocf/client.h"
#include "ocf/agent.h"

int
ocf_ec2_instance(struct ocf_ctx *ctx, struct ec2_instance **ret, struct err *e)
{
    return aws_client_instance(&ctx->client, ret, e);
}

int
ocf_nic(struct ocf_ctx *ctx, const char *interface, struct instance_nic *ret, struct err *e)
{
    return aws_client_nic(&ctx->client, interface, ctx->deadline, ret, e);
}

int
ocf_aws(struct ocf_ctx *ctx, struct aws_session **ret, struct err *e)
{
    return aws_client_session(&ctx->client, ctx->deadline, ret, e);
}

int
ocf_aws_in(struct ocf_ctx *ctx, const char *region, struct aws_session **ret, struct err *e)
{
    return aws_client_session_in(&ctx->client, region, ctx->deadline, ret, e);
}

int
ocf_aws_for_eni(struct ocf_ctx *ctx, struct aws_session **ret, struct err *e)
{
    return aws_client_session_for_eni(&ctx->client, ctx->deadline, ret, e);
}

int
ocf_check_interface(const struct ocf_ctx *ctx, const char *interface, struct err *e)
{
    bool may_look = ctx->operation == OCF_OP_START || ctx->operation == OCF_OP_RELOAD ||
                    (ctx->operation == OCF_OP_VALIDATE && ctx->depth >= 10);

    return may_look ? instance_check_interface(interface, e) : 0;
}
