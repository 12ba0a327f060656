/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Record in a marker file that a resource was started on this node. Agents need the marker if their
 * start leaves no other trace on the node.
 */
#include "ocf/active_marker.h"

#include "base/state.h"

#define KEY       "active" /* do not rename, as this entry must survive upgrades */
#define TRIAL_KEY "active-trial"

enum ocf_state
active_marker_state(const struct ocf_ctx *ctx, struct err *why)
{
    OCF_FREE char *key = ocf_key(ctx, KEY);
    bool may_be_stopped =
        ctx->operation == OCF_OP_PROBE || ctx->operation == OCF_OP_STOP || ctx->role_stopped;
    int rc = state_has(&ctx->cache, key, why);

    if (rc == 0) {
        (void)err_set(why, ERR_NOT_FOUND,
                      ocf_is_active_monitor(ctx) ? "the state file of the start was deleted"
                                                 : "not started on this node");
        why->clients = CLIENTS_UNKNOWN; /* AWS may still lead clients to this node */
        return OCF_INACTIVE;
    }
    if (rc > 0 && may_be_stopped) {
        rc = state_check_removable(&ctx->cache, key, why);
    }
    return rc < 0 ? OCF_UNKNOWN : OCF_ACTIVE;
}

int64_t
active_marker_time_s(const struct ocf_ctx *ctx)
{
    OCF_FREE char *key = ocf_key(ctx, KEY);

    return state_written_s(&ctx->cache, key);
}

int
active_marker_set(const struct ocf_ctx *ctx, struct err *e)
{
    OCF_FREE char *key = ocf_key(ctx, KEY);

    return state_touch(&ctx->cache, key, e);
}

void
active_marker_preflight(struct ocf_ctx *ctx)
{
    OCF_FREE char *trial = ocf_key(ctx, TRIAL_KEY);
    struct err e = {};

    if (active_marker_state(ctx, &(struct err){}) == OCF_ACTIVE) {
        return;
    }
    if (state_touch(&ctx->cache, trial, &e) < 0) {
        OCF_FINDING(ctx, "state-unwritable", "error", e.text, "directory", ctx->cache.dir);
    }
    cache_drop(&ctx->cache, trial);
}

void
active_marker_remove(const struct ocf_ctx *ctx)
{
    OCF_FREE char *key = ocf_key(ctx, KEY);
    struct err e = {};

    if (state_remove(&ctx->cache, key, &e) < 0) {
        ocf_warn(ctx, "stopped, but its state file remains", &e);
    }
}

void
active_marker_drop(const struct ocf_ctx *ctx)
{
    ocf_entry_drop(ctx, KEY);
}
