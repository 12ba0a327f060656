/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The action stop: release the resource on this host, and then at AWS. If AWS does not answer, the
 * stop still succeeds.
 */
#include "base/log.h"
#include "ocf/actions.h"

#include <crm/common/results.h>

#define RELEASE_REMOTE_MS 10000 /* maximum wait for AWS, so that the stop does not time out */

/*
 * Release the resource at AWS. A failure is only a warning, because the next start takes over what
 * is still assigned to this node. Returns an error only if a signal has asked the process to end.
 */
static int
release_remote(struct ocf_ctx *ctx, struct err *e)
{
    int rc = 0;

    if (ctx->agent->release_remote == NULL) {
        return 0;
    }
    no_memory_exits_with(PCMK_OCF_OK);
    ctx->deadline = deadline_cap(ctx->deadline, RELEASE_REMOTE_MS);
    rc = ctx->agent->release_remote(ctx, e);
    if (rc < 0 && rc != -ERR_CANCELLED) {
        ocf_warn(ctx, "stopped; next start updates AWS", e);
        return 0;
    }
    return rc;
}

int
ocf_stop(struct ocf_ctx *ctx)
{
    struct err e = {0};
    int rc = ctx->agent->release_local(ctx, &e);

    rc = rc < 0 ? rc : release_remote(ctx, &e);
    if (rc < 0) {
        ocf_report(ctx, LOG_ERR, "stop failed", &e);
        return PCMK_OCF_UNKNOWN_ERROR;
    }
    ocf_forget_params(ctx);
    log_notice("stop: released");
    return PCMK_OCF_OK;
}
