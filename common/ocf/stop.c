/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The action stop: release the resource on this host, and then at AWS. If AWS does not answer, the
 * stop still succeeds.
 */
#include "base/log.h"
#include "ocf/actions.h"

#include <crm/common/results.h>

#define RELEASE_REMOTE_MS 10000 /* maximum wait for AWS, so that the stop does not time out */

int
ocf_stop(struct ocf_ctx *ctx)
{
    const struct deadline whole = ctx->deadline;
    struct err e = {0};
    int rc = ctx->agent->release_local(ctx, &e);
    bool is_stopped = rc >= 0;

    if (is_stopped) {
        no_memory_exits_with(PCMK_OCF_OK); /* Pacemaker fences a node after a failed stop */
        ocf_forget_unknown(ctx);
    }
    if (is_stopped && ctx->agent->release_remote != NULL) {
        ctx->deadline = deadline_cap(ctx->deadline, RELEASE_REMOTE_MS);
        rc = ctx->agent->release_remote(ctx, &e);
    }
    if (!is_stopped || rc == -ERR_CANCELLED) {
        ocf_report(ctx, LOG_ERR, CLIENTS_UNKNOWN, "stop failed", &e);
        return PCMK_OCF_UNKNOWN_ERROR;
    }
    if (rc < 0) {
        ocf_warn(ctx, "stopped; next start updates AWS", &e);
    }
    ctx->deadline = whole;
    ocf_follow_connections(ctx);
    ocf_entry_drop(ctx, OCF_PARAMS_KEY);
    log_notice("stop: released");
    return PCMK_OCF_OK;
}
