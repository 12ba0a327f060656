/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Let a monitor of the active node repair a part of its resource. The links that it writes are:
 *
 *   on_drift   links
 *   --------   ------------------------------------------------------------------
 *   report     those that the start has left (rule 13 in link.c)
 *   auto       these, and those that lead to a standby node by mistake (strays.c)
 *   repair     all
 */
#include "base/log.h"
#include "ocf/actions.h"
#include "ocf/link.h"

static bool
is_whole(const struct ocf_probe *p)
{
    return p->state == OCF_ACTIVE || p->state == OCF_PROPAGATING;
}

static void
probe_again(struct ocf_ctx *ctx, struct ocf_probe *p)
{
    ocf_probe(ctx, p);
    ocf_confirm_loss(ctx, p);
}

void
ocf_repair_local(struct ocf_ctx *ctx, struct ocf_probe *p)
{
    const struct err why = p->why;

    if (ctx->aws_params->on_drift != ON_DRIFT_REPAIR || ctx->agent->restore_local == nullptr ||
        !ocf_may_change(ctx) || !ctx->agent->restore_local(ctx)) {
        return;
    }
    log_notice("monitor: %s; added it again because of on_drift=repair", why.text);
    ocf_show_repair(ctx, &why);
    ocf_probe(ctx, p);
}

static void
repair_all(struct ocf_ctx *ctx, struct ocf_probe *p)
{
    const struct err why = p->why;
    struct err e = {};

    if (!ocf_may_change(ctx)) {
        return;
    }
    log_notice("monitor: %s; repairing it because of on_drift=repair", why.text);
    if (ctx->agent->acquire(ctx, false, &e) == OCF_ACQUIRE_FAILED) {
        log_warning("monitor: repair failed: %s", MESSAGE(&e));
        return;
    }
    if (e.code < 0) {
        log_info("monitor: %s; checking whether it was done", e.text);
    }
    probe_again(ctx, p);
    if (is_whole(p)) {
        ocf_show_repair(ctx, &why);
    }
}

/* Choose the links that the start has left, unless somebody has changed them since. */
static bool
choose_left(struct ocf_ctx *ctx, bool *ret)
{
    OCF_BUF struct buf left = BUF_INIT(CACHE_ENTRY_MAX);
    bool has_any = false;

    (void)ocf_entry_get(ctx, OCF_LEFT_KEY, &left);
    for (size_t i = 0; i < ctx->links.n; i++) {
        ret[i] = link_is_listed(&left, &ctx->links.items[i]);
        has_any = has_any || ret[i];
    }
    return has_any;
}

/* Name the denial in the exit reason, because the operator must allow the call. */
static void
blame_policy(const struct link *l, const struct err *denial, struct err *why)
{
    const enum clients clients = why->clients;

    if (l->container[0] == '\0') {
        (void)err_set(why, ERR_NOT_FOUND, "IAM denies %s", denial->action);
    } else {
        (void)err_set(why, ERR_NOT_FOUND, "IAM denies %s on %s", denial->action, l->container);
    }
    (void)err_advise(why, "%s",
                     denial->advice[0] == '\0' ? "add it to the IAM policy" : denial->advice);
    why->clients = clients;
}

typedef bool link_chooser(struct ocf_ctx *ctx, bool *ret);

static bool
may_repair(struct ocf_ctx *ctx, const struct ocf_probe *p, link_chooser *choose, bool *ret)
{
    const struct link_ops *ops = ctx->agent->links;

    return p->state == OCF_DEGRADED &&
           (ops->check_repair == nullptr || ops->check_repair(ctx, &(struct err){}) == 0) &&
           choose(ctx, ret) && ocf_may_change(ctx);
}

/* Write the links that `choose` finds, and probe again. Returns whether they were changed. */
static bool
repair_some(struct ocf_ctx *ctx, struct ocf_probe *p, link_chooser *choose)
{
    OCF_FREE bool *is_chosen = NEW(bool, ctx->links.n);
    struct err e = {};
    enum ocf_acquired result = OCF_ACQUIRE_NOTHING;
    size_t first = 0;

    if (!may_repair(ctx, p, choose, is_chosen)) {
        return false;
    }
    log_notice("monitor: %s; pointing it to this node", p->why.text);
    result = link_take_chosen(ctx, is_chosen, &e);
    if (result != OCF_ACQUIRE_FAILED) {
        probe_again(ctx, p);
        return result == OCF_ACQUIRE_ACCEPTED || is_whole(p);
    }
    log_warning("monitor: repair failed: %s", MESSAGE(&e));
    while (!is_chosen[first]) {
        first++;
    }
    if (e.code == -ERR_DENIED && e.action[0] != '\0') {
        blame_policy(&ctx->links.items[first], &e, &p->why);
    }
    return false;
}

/*
 * A single read may still show the state before the last takeover, and `ocf-aws status` would then
 * tell the operator to look for a change that nobody has made. So a second read must agree.
 */
static void
repair_strays(struct ocf_ctx *ctx, struct ocf_probe *p)
{
    OCF_FREE bool *unused = NEW(bool, ctx->links.n);
    struct err why;

    if (!may_repair(ctx, p, ocf_choose_strays, unused) ||
        deadline_sleep(ctx->deadline, OCF_CONFIRM_MS) < 0) {
        return;
    }
    probe_again(ctx, p);
    why = p->why;
    if (repair_some(ctx, p, ocf_choose_strays)) {
        ocf_show_repair(ctx, &why);
    }
}

void
ocf_repair_links(struct ocf_ctx *ctx, struct ocf_probe *p)
{
    OCF_FREE char *left_key = ocf_key(ctx, OCF_LEFT_KEY);
    bool has_left = ctx->agent->links != nullptr && state_has(&ctx->cache, left_key, nullptr) == 1;

    if (ctx->aws_params->on_drift == ON_DRIFT_REPAIR) {
        if (p->state == OCF_DEGRADED) {
            repair_all(ctx, p);
        }
    } else if (has_left) {
        (void)repair_some(ctx, p, choose_left);
    }
    if (ctx->aws_params->on_drift == ON_DRIFT_AUTO && ctx->agent->links != nullptr) {
        repair_strays(ctx, p);
    }
    if (has_left && is_whole(p)) {
        cache_drop(&ctx->cache, left_key);
    }
}
