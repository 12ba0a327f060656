/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keep the node attribute of a service whose processes the agent has not started. */
#include "origin.h"

#include "base/log.h"
#include "cluster/node_attribute.h"
#include "findings/faults.h"
#include "params.h"
#include "unit.h"

#include <stdio.h>

#define SHOWN_KEY "origin-shown"

void
origin_publish(const struct ocf_ctx *ctx, const struct life *l)
{
    const struct params *p = ctx->params;
    const char *origin = l->is_delegated || p->unit != nullptr ? ORIGIN_DELEGATED : ORIGIN_ADOPTED;
    OCF_FREE char *key = ocf_key(ctx, SHOWN_KEY);
    char name[NODE_ATTRIBUTE_MAX];
    struct err e = {};

    if (!ocf_is_run_by_cluster()) {
        return;
    }
    if (params_stop_does_nothing(p)) {
        origin = ORIGIN_UNSTOPPABLE;
    }
    (void)snprintf(name, sizeof(name), ORIGIN_ATTRIBUTE_PREFIX "%s", ctx->instance);
    if (!life_is_own(l) && !unit_is_timer(p->unit)) {
        (void)!state_touch(&ctx->cache, key, nullptr);
        (void)!node_attribute_set(name, origin, ctx->deadline, &e);
    } else if (state_has(&ctx->cache, key, nullptr) > 0 &&
               node_attribute_write(name, nullptr, false, ctx->deadline, &e) == 0) {
        cache_drop(&ctx->cache, key);
    }
    if (e.code < 0) {
        log_debug("%s; the next monitor tries again", e.text);
    }
}
