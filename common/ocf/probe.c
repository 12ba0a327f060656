/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Help the callbacks of the agents: combine what this node, IMDS and the API show into one state,
 * and classify the results of writes.
 */
#include "ocf/actions.h"

bool
ocf_is_role_stopped(const struct ocf_ctx *ctx)
{
    return ctx->operation == OCF_OP_MONITOR && ctx->role_stopped;
}

bool
ocf_is_active_monitor(const struct ocf_ctx *ctx)
{
    return ctx->operation == OCF_OP_MONITOR && !ctx->role_stopped;
}

bool
ocf_must_query_aws(const struct ocf_ctx *ctx)
{
    return ctx->operation == OCF_OP_START || ocf_is_role_stopped(ctx);
}

void
ocf_probe(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    *ret = (struct ocf_probe){.state = OCF_UNKNOWN, .local = OCF_UNKNOWN};
    ctx->agent->probe(ctx, ret);
}

bool
ocf_is_cut_short(const struct ocf_ctx *ctx, const struct err *e)
{
    return e->code == -ERR_DEADLINE ||
           (e->code == -ERR_TIMEOUT && deadline_left_ms(ctx->deadline) == 0);
}

enum ocf_state
ocf_resolve_by_aws(enum ocf_state local, const struct err *local_error, enum ocf_state aws,
                   struct err *why)
{
    if (local != OCF_UNKNOWN || aws == OCF_ELSEWHERE || aws == OCF_INACTIVE) {
        return aws;
    }
    *why = *local_error;
    return OCF_UNKNOWN;
}

enum ocf_acquired
ocf_write_result(int rc)
{
    if (rc == 0) {
        return OCF_ACQUIRE_ACCEPTED;
    }
    return err_class(rc) == ERR_CLASS_UNCERTAIN ? OCF_ACQUIRE_UNCONFIRMED : OCF_ACQUIRE_FAILED;
}

enum ocf_acquired
ocf_rewrite_result(const struct ocf_ctx *ctx, const struct err *e)
{
    enum err_class class = err_class(e->code);

    if (class == ERR_CLASS_NONE) {
        return OCF_ACQUIRE_ACCEPTED;
    }
    if (class == ERR_CLASS_UNCERTAIN || class == ERR_CLASS_NOT_FOUND) {
        return OCF_ACQUIRE_REWRITE_UNCONFIRMED;
    }
    if (e->code == -ERR_CANCELLED) {
        return OCF_ACQUIRE_FAILED;
    }
    ocf_warn(ctx, OCF_REWRITE_FAILED, e);
    return OCF_ACQUIRE_NOTHING;
}
