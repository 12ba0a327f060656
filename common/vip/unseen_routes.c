/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Complete a takeover that had to do without lists. */
#include "vip/unseen_routes.h"

#include "base/log.h"
#include "ocf/link.h"

#include <stdio.h>

#define KEY         "started-by-id" /* never change this name, see base/state.h */
#define LINE_FORMAT "%s %s\n"

void
unseen_routes_note(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf seen = BUF_INIT(CACHE_ENTRY_MAX);

    if (ctx->operation != OCF_OP_START) {
        return;
    }
    if (ctx->list_error.code == 0) {
        ocf_entry_drop(ctx, KEY);
        return;
    }
    for (size_t i = 0; i < ctx->links.n; i++) {
        const struct link *l = &ctx->links.items[i];

        if (l->fit == LINK_RIGHT) {
            buf_addf(&seen, LINE_FORMAT, l->container, CIDR_TEXT(&l->address));
        }
    }
    ocf_entry_put(ctx, KEY, &seen); /* without the entry, a monitor reports the routes as drift */
}

static bool
is_owed(const struct link *l, const struct buf *seen)
{
    char line[AWS_ID_MAX + ADDR_TEXT_MAX + 1];

    if (l->fit == LINK_RIGHT || l->manual || l->deferrable) {
        return false;
    }
    (void)snprintf(line, sizeof(line), LINE_FORMAT, l->container, CIDR_TEXT(&l->address));
    return strstr(buf_str(seen), line) == nullptr;
}

/* Write the links that are owed, and mark them as right if AWS has accepted all writes. */
static enum ocf_acquired
write_owed(struct ocf_ctx *ctx, const struct buf *seen, struct err *e)
{
    const size_t n = ctx->links.n;
    OCF_FREE bool *is_chosen = NEW(bool, n);
    enum ocf_acquired result = OCF_ACQUIRE_NOTHING;

    for (size_t i = 0; i < n; i++) {
        is_chosen[i] = is_owed(&ctx->links.items[i], seen);
    }
    result = link_take_chosen(ctx, is_chosen, e);
    for (size_t i = 0; result == OCF_ACQUIRE_ACCEPTED && i < n; i++) {
        if (is_chosen[i]) {
            ctx->links.items[i].fit = LINK_RIGHT;
        }
    }
    return result;
}

void
unseen_routes_write(struct ocf_ctx *ctx, struct ocf_probe *p)
{
    OCF_BUF struct buf seen = BUF_INIT(CACHE_ENTRY_MAX);
    enum ocf_acquired result = OCF_ACQUIRE_NOTHING;
    struct err e = {};

    if (p->state == OCF_UNKNOWN || !ocf_entry_get(ctx, KEY, &seen)) {
        return;
    }
    if (p->state == OCF_DEGRADED) {
        if (!ocf_may_change(ctx)) {
            return;
        }
        result = write_owed(ctx, &seen, &e);
    }
    if (result > OCF_ACQUIRE_ACCEPTED) {
        ocf_warn(ctx, OCF_NOT_COMPLETED, &e);
        return;
    }
    if (result == OCF_ACQUIRE_ACCEPTED) {
        log_notice("monitor: moved the routes that the start could not list");
        p->state = link_state(ctx, &p->why);
    }
    ocf_entry_drop(ctx, KEY);
}
