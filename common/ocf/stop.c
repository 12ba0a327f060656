/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The action stop: release the resource on this host, and then at AWS. If AWS does not answer, the
 * stop still succeeds.
 */
#include "base/log.h"
#include "ocf/actions.h"
#include "ocf/restart.h"

#include <crm/common/results.h>

/* Maximum wait for AWS, so that the stop does not time out. */
constexpr int RELEASE_REMOTE_MS = 10000;

/*
 * Check whether the stop cannot know what to release. Pacemaker passes no parameters for a deleted
 * resource that only a probe has seen, and a probe stores none.
 */
static bool
lacks_parameters(const struct ocf_ctx *ctx)
{
    bool needs_any = false;

    for (struct param_walk w = {.table = ctx->agent->metadata.tables}; param_next(&w);) {
        if (getenv(w.variable) != nullptr) {
            return false;
        }
        needs_any = needs_any || w.p->unique_group != nullptr;
    }
    return needs_any;
}

void
ocf_end_stop(const struct ocf_ctx *ctx)
{
    struct err e = {};

    ocf_entry_drop(ctx, OCF_PARAMS_KEY);
    if (lacks_parameters(ctx)) {
        (void)err_set(&e, ERR_PARAM, "the stop got no parameters, and none are stored");
        (void)err_advise(&e, "remove its address or service by hand");
        ocf_warn(ctx, "may still be active", &e);
    } else {
        log_notice("stop: released");
    }
}

int
ocf_stop(struct ocf_ctx *ctx)
{
    const struct deadline whole = ctx->deadline;
    const bool is_blind = lacks_parameters(ctx);
    struct err e = {};
    int rc = ctx->agent->release_local(ctx, &e);
    bool is_stopped = rc >= 0;

    if (is_stopped) {
        no_memory_exits_with(PCMK_OCF_OK); /* Pacemaker fences a node after a failed stop */
        ocf_forget_unknown(ctx);
    }
    if (is_stopped && !is_blind && ctx->agent->release_remote != nullptr) {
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
    restart_note_stop(ctx);
    ocf_follow_connections(ctx);
    ocf_end_stop(ctx);
    return PCMK_OCF_OK;
}
