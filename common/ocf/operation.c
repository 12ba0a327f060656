/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Small queries about the current action, and about the result of a write. */
#include "ocf/actions.h"

bool
ocf_is_active_monitor(const struct ocf_ctx *ctx)
{
    return ctx->operation == OCF_OP_MONITOR && !ctx->role_stopped;
}

bool
ocf_must_query_aws(const struct ocf_ctx *ctx)
{
    return ctx->operation == OCF_OP_START || ctx->role_stopped;
}

void
ocf_probe(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    *ret = (struct ocf_probe){.state = OCF_UNKNOWN, .local = OCF_UNKNOWN};
    ctx->agent->probe(ctx, ret);
}

enum ocf_acquired
ocf_write_result(int rc)
{
    if (rc == 0) {
        return OCF_ACQUIRE_ACCEPTED;
    }
    return err_class(rc) == ERR_CLASS_UNCERTAIN ? OCF_ACQUIRE_UNCONFIRMED : OCF_ACQUIRE_FAILED;
}
