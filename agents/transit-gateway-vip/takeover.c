/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find out whether the routes lead to this node, and write the routes, first in this node's region
 * and then in the other regions.
 */
#include "takeover.h"

#include "lost_regions.h"
#include "ocf/link.h"
#include "plan.h"
#include "vip/unseen_routes.h"

static int
read_links(struct ocf_ctx *ctx, struct err *e)
{
    struct takeover *t = ctx->params;

    TRY(regions_begin(ctx, t, e));
    if (ctx->operation == OCF_OP_MONITOR) {
        t->n_asked = 0; /* a monitor reads all regions each time */
        TRY(regions_read_rest(ctx, t, e));
    } else {
        TRY(regions_read(ctx, t, 0, 1, e)); /* only this node's region */
    }
    if (!t->regions[0].answered) {
        *e = t->regions[0].error;
        return err_prefix(e, "%s", t->regions[0].name);
    }
    plan_make(ctx, t);
    if (t->regions[0].list_error.code < 0 && takeover_check(ctx, e) < 0) {
        return known_ids_await_list(ctx, e);
    }
    return 0;
}

static int
check_repair(const struct ocf_ctx *ctx, struct err *e)
{
    return lost_regions_check_no_takeover(ctx, ctx->params, e);
}

const struct link_ops takeover_links = {.read = read_links,
                                        .call = route_call,
                                        .settle = plan_settle,
                                        .check_repair = check_repair,
                                        .is_held = route_is_held,
                                        .plural = "routes"};

/*
 * Remove the cached inventory of each region that has a wrong route or a problem, because the
 * inventory may list an attachment that has since been replaced. A standby node keeps its cache,
 * because the routes are expected to lead to another node.
 */
static void
drop_outdated_inventories(const struct ocf_ctx *ctx, const struct takeover *t)
{
    struct err ignored;

    if (link_state(ctx, &ignored) != OCF_DEGRADED) {
        return;
    }
    for (size_t i = 0; i < t->n_regions; i++) {
        const struct plan_count n = plan_count(ctx, &t->regions[i]);

        if (n.to_write + n.manual > 0) {
            region_cache_drop(ctx, &t->regions[i]);
        }
    }
}

void
takeover_probe(struct ocf_ctx *ctx, struct ocf_probe *p)
{
    const struct takeover *t = ctx->params;

    link_probe(ctx, false, p);
    drop_outdated_inventories(ctx, t);
    if (p->local != OCF_ACTIVE || (p->state != OCF_ACTIVE && p->state != OCF_DEGRADED)) {
        return;
    }
    if (ctx->operation == OCF_OP_MONITOR) {
        lost_regions_report(ctx, t, p);
    } else if (ctx->operation != OCF_OP_PROBE && plan_is_own_region_right(ctx, nullptr)) {
        p->state = OCF_ACTIVE;
        if (!t->all_written && t->n_regions > 1) {
            (void)err_set(&p->why, ERR_NOT_FOUND, "%s: routes not read yet", t->regions[1].name);
            p->state = OCF_DEGRADED;
        }
    }
}

void
takeover_write_deferred(struct ocf_ctx *ctx, struct ocf_probe *p)
{
    struct takeover *t = ctx->params;
    struct err ignored;

    if (lost_regions_check_no_takeover(ctx, t, &ignored) == 0) {
        unseen_routes_write(ctx, p);
    }
    if (t->has_written) {
        lost_regions_report(ctx, t, p);
    }
    lost_regions_write_deferred(ctx, p);
}

int
takeover_check(const struct ocf_ctx *ctx, struct err *e)
{
    for (size_t i = 0; i < ctx->links.n; i++) {
        if (ctx->links.items[i].index == ERR_PARAM_LOCAL) {
            *e = plan_problem(&ctx->links.items[i]);
            e->may_be_stale = true;
            return err_prefix(e, "%s", ctx->links.items[i].region);
        }
    }
    return 0;
}

/*
 * Called before a monitor repairs routes. If a cached inventory was used, read the regions again
 * without the cache. Then check that this node may write the routes.
 */
static int
prepare_repair(struct ocf_ctx *ctx, struct takeover *t, struct err *e)
{
    for (size_t i = 0; i < t->n_regions && !t->distrusts_cache; i++) {
        if (t->regions[i].inventory == TGW_INVENTORY_CACHED) {
            t->distrusts_cache = true;
            TRY(link_read(ctx, e));
        }
    }
    TRY(lost_regions_check_no_takeover(ctx, t, e));
    return takeover_check(ctx, e);
}

/*
 * Write the planned routes in all regions that were read. If `own_only` is set, write only the
 * routes in this node's region.
 */
static enum ocf_acquired
write_routes(struct ocf_ctx *ctx, bool own_only, bool rewrite, struct err *e)
{
    struct takeover *t = ctx->params;
    enum ocf_acquired result = OCF_ACQUIRE_NOTHING;

    for (size_t i = 0; own_only && i < ctx->links.n; i++) {
        ctx->links.items[i].manual |= ctx->links.items[i].deferrable;
    }
    result = plan_write(ctx, t, rewrite, e);
    if (result > OCF_ACQUIRE_ACCEPTED && e->code != -ERR_CANCELLED) {
        (void)err_prefix(e, "%s", t->regions[0].name);
    }
    return result;
}

/*
 * Make the plan again after the other regions were read. Routes of this node's region that the
 * first plan has already written are not rewritten.
 */
static void
extend_plan(struct ocf_ctx *ctx, struct takeover *t)
{
    OCF_FREE struct link *first = NEW(struct link, ctx->links.n);
    size_t n_first = ctx->links.n;

    memcpy(first, ctx->links.items, n_first * sizeof(*first));
    plan_make(ctx, t);
    for (struct link *l = ctx->links.items; l < ctx->links.items + ctx->links.n; l++) {
        for (size_t i = 0; i < n_first && l->fit == LINK_RIGHT && !l->manual; i++) {
            l->manual = !first[i].manual && strcmp(first[i].container, l->container) == 0 &&
                        addr_equal(&first[i].address, &l->address);
        }
    }
}

enum ocf_acquired
takeover_acquire(struct ocf_ctx *ctx, bool rewrite, struct err *e)
{
    struct takeover *t = ctx->params;
    bool is_repair = ctx->operation == OCF_OP_MONITOR;
    bool own_only = false;
    enum ocf_acquired first = OCF_ACQUIRE_NOTHING;
    enum ocf_acquired result = OCF_ACQUIRE_NOTHING;

    if (is_repair && prepare_repair(ctx, t, e) < 0) {
        return OCF_ACQUIRE_FAILED;
    }
    t->owes_rewrite = t->owes_rewrite || rewrite;
    result = route_disable_source_dest_check(ctx, &t->routes, t->nic.eni_id, rewrite, e);
    if (result > OCF_ACQUIRE_ACCEPTED) {
        return result;
    }
    /* Write this node's region first, so that local clients need not wait for other regions. */
    if (t->n_asked < t->n_regions) {
        first = write_routes(ctx, true, rewrite, e);
        if (first > OCF_ACQUIRE_ACCEPTED && first != OCF_ACQUIRE_REWRITE_UNCONFIRMED) {
            return first;
        }
        if (regions_read_rest(ctx, t, e) < 0) {
            return OCF_ACQUIRE_FAILED;
        }
        extend_plan(ctx, t);
    }
    own_only = is_repair && !regions_have_all_answered(t);
    /* An earlier call has already rewritten this node's region. */
    for (struct link *l = ctx->links.items; l < ctx->links.items + ctx->links.n; l++) {
        l->manual |= t->owes_rewrite && !rewrite && !l->deferrable && l->fit == LINK_RIGHT;
    }
    result = write_routes(ctx, own_only, t->owes_rewrite, e);
    t->owes_rewrite = false;
    if (result > OCF_ACQUIRE_ACCEPTED) {
        return result;
    }
    if (!own_only) {
        lost_regions_defer_writes(ctx, t);
    }
    for (size_t i = 0; i < t->n_regions; i++) {
        lost_regions_warn(ctx, t, &t->regions[i]);
    }
    t->all_written = true;
    return first > result ? first : result;
}

void
takeover_done(struct ocf_ctx *ctx)
{
    struct takeover *t = ctx->params;

    for (size_t i = 0; i < t->n_regions; i++) {
        tgw_region_clear(&t->regions[i]);
    }
    free(t->failed);
    deferred_done(&t->deferred);
    foreign_routes_done(&t->foreign);
}
