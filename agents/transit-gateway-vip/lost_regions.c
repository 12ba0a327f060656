/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Handle the routes in lost regions. A region is lost if it is not this node's region and does not
 * answer within one attempt (api_timeout). Each rule below names the functions that apply it.
 *
 *   1. A lost region never fails a start or stops the service. A start warns, and a monitor reports
 *      the resource as degraded. lost_regions_warn(), lost_regions_report()
 *   2. A start or reload defers all writes in a lost region. The same applies to a region that is
 *      reached or discovered only through a lost region, or that was read by id and so may have
 *      more routes. A monitor never defers a whole region.
 *      Every action defers a single write that fails in another region. deferred.c stores the list
 *      of deferred writes. lost_regions_defer_writes()
 *   3. Before it makes the deferred writes, a monitor checks that the remaining regions answer and
 *      route to this node. If they do not, another node may be active, and nothing is written.
 *      A route that IAM has denied the start does not count while it is unchanged.
 *      lost_regions_write_deferred()
 *   4. The deferred write of a single route is dropped if somebody has changed the route since the
 *      write was deferred. is_owed()
 *   5. All deferred writes are dropped by a stop, and when another node has taken over.
 *      lost_regions_check_no_takeover()
 *   6. With on_drift=repair, a monitor repairs routes in other regions only if no region is lost.
 *      takeover_acquire()
 */
#include "lost_regions.h"

#include "base/log.h"
#include "ocf/actions.h"
#include "ocf/link.h"
#include "plan.h"

#include <stdio.h>

/* --- messages -------------------------------------------------------------------------------- */

/* Return the cause of a failed call in a few words, with its advice. */
static struct err
summary_of(const struct err *failure)
{
    struct err e;

    if (failure->code == -ERR_DENIED && failure->action[0] != '\0') {
        (void)err_set(&e, ERR_NOT_FOUND, "IAM denies %s", failure->action);
    } else {
        (void)err_set(&e, ERR_NOT_FOUND, "%s", failure->text);
    }
    (void)err_advise(&e, "%s", message_advice(failure));
    return e;
}

void
lost_regions_report(const struct ocf_ctx *ctx, const struct takeover *t, struct ocf_probe *p)
{
    OCF_BUF struct buf names = BUF_INIT(REGIONS_MAX * (AWS_REGION_MAX + 2));
    const struct plan_count own = plan_count(ctx, &t->regions[0]);
    const struct tgw_region *first = nullptr;
    size_t n_lost = 0;
    struct err cause;

    for (size_t i = 1; i < t->n_regions; i++) {
        if (!t->regions[i].answered) {
            buf_addf(&names, "%s%s", n_lost++ == 0 ? "" : ", ", t->regions[i].name);
            first = first == nullptr ? &t->regions[i] : first;
        }
    }
    if (first == nullptr) {
        return;
    }
    if (own.to_write + own.manual > 0) {
        /* A wrong route in this node's region is certain to affect clients, so it comes first. */
        (void)err_add_detail(&p->why, "and no answer from %s", buf_str(&names));
        return;
    }
    cause = summary_of(&first->error);
    if (n_lost == 1) {
        (void)err_set(&p->why, ERR_NOT_FOUND, "%s: %s", first->name, cause.text);
    } else {
        (void)err_set(&p->why, ERR_NOT_FOUND, "cannot read routes in %s (%s)", buf_str(&names),
                      cause.text);
    }
    (void)err_advise(&p->why, "%s", cause.advice);
    p->why.clients = CLIENTS_UNKNOWN;
    p->state = OCF_DEGRADED;
}

void
lost_regions_warn(const struct ocf_ctx *ctx, const struct takeover *t, const struct tgw_region *r)
{
    OCF_BUF struct buf prefix = BUF_INIT(ERR_TEXT_MAX);

    if (!r->answered) {
        buf_addf(&prefix, "%s not updated", r->name);
        ocf_warn(ctx, buf_str(&prefix), &r->error);
        return;
    }
    for (size_t i = 0; i < t->n_failed; i++) {
        if (strcmp(t->failed[i].route.region, r->name) == 0) {
            buf_addf(&prefix, "%s not updated: %s", r->name, t->failed[i].route.table_id);
            ocf_warn(ctx, buf_str(&prefix), &t->failed[i].error);
            return;
        }
    }
    for (size_t i = 0; i < ctx->links.n; i++) {
        if (ctx->links.items[i].region == r->name && ctx->links.items[i].index != 0) {
            const struct err problem = plan_problem(&ctx->links.items[i]);

            ocf_warn(ctx, r->name, &problem);
            return;
        }
    }
}

/* --- deferring writes ------------------------------------------------------------------------ */

void
lost_regions_defer_writes(const struct ocf_ctx *ctx, struct takeover *t)
{
    /*
     * A start discards the old list of deferred writes, because another node may have changed the
     * routes since this node's last start.
     */
    size_t n_before = ctx->operation == OCF_OP_START ? 0 : t->deferred.n;
    bool is_monitor = ctx->operation == OCF_OP_MONITOR;
    bool may_discover =
        t->named_regions.n == 0 && (!is_monitor || t->deferred.undiscovered_regions);
    struct deferred_writes now = {};

    for (size_t i = 1; i < t->n_regions; i++) {
        const struct tgw_region *r = &t->regions[i];

        if (r->answered && !t->has_undecided_routes[i] && r->list_error.code == 0) {
            continue;
        }
        for (size_t k = 0; k < n_before; k++) {
            if (strcmp(t->deferred.items[k].region, r->name) == 0) {
                deferred_add(&now, &t->deferred.items[k]);
            }
        }
        if (!is_monitor && !deferred_has_region(&now, r->name)) {
            deferred_add_region(&now, r->name);
        }
        if (may_discover && !r->answered && deferred_has_region(&now, r->name)) {
            now.undiscovered_regions = true;
        }
    }
    for (size_t i = 0; i < t->n_failed; i++) {
        deferred_add(&now, &t->failed[i].route);
    }
    deferred_done(&t->deferred);
    t->deferred = now;
    deferred_store(ctx, &t->deferred);
}

/* --- takeover by another node ---------------------------------------------------------------- */

/*
 * Return true if the VPC routes every virtual IP address to a working network interface. In that
 * case, the resource was started on a node in that VPC.
 */
static bool
has_only_eni_routes(const struct ec2_route_tables *all, const char *vpc_id)
{
    for (size_t i = 0; i < all->n; i++) {
        const struct ec2_route_table *table = &all->tables[i];

        for (size_t k = 0; strcmp(table->vpc_id, vpc_id) == 0 && k < table->n_routes; k++) {
            if (!resource_id_is(table->routes[k].target, "eni") || table->routes[k].blackhole) {
                return false;
            }
        }
    }
    return true;
}

/*
 * Return true if a region's incorrect routes indicate that another node has taken over. There are
 * two signs of a takeover: no route leads to this node any more, or one VPC routes the addresses to
 * its own network interfaces. Any other wrong route is treated as a user's mistake.
 */
static bool
is_taken_over(const struct ocf_ctx *ctx, const struct tgw_region *r)
{
    const struct plan_count n = plan_count(ctx, r);
    bool taken = n.right == 0;

    for (size_t i = 0; !taken && i < r->vpc_tables.n; i++) {
        taken = has_only_eni_routes(&r->vpc_tables, r->vpc_tables.tables[i].vpc_id);
    }
    return n.to_write > 0 && taken;
}

int
lost_regions_check_no_takeover(const struct ocf_ctx *ctx, const struct takeover *t, struct err *e)
{
    struct err ignored;
    enum ocf_state state = link_state(ctx, &ignored);

    if (state == OCF_ELSEWHERE || state == OCF_INACTIVE) {
        return err_set(e, ERR_CONFLICT,
                       "%s: no route leads to this node any more: a monitor does not take over",
                       t->regions[0].name);
    }
    /* Skip regions with deferred writes, whose routes still lead to the previous active node. */
    for (size_t i = 1; i < t->n_regions; i++) {
        const struct tgw_region *r = &t->regions[i];

        if (!deferred_has_region(&t->deferred, r->name) && is_taken_over(ctx, r)) {
            return err_set(e, ERR_CONFLICT,
                           "%s: the routes lead to another node: a monitor does not take over",
                           r->name);
        }
    }
    return 0;
}

/* --- making deferred writes ------------------------------------------------------------------ */

/*
 * Return true if the other regions have answered and their routes are right. Regions with deferred
 * writes are skipped.
 */
static bool
are_other_regions_right(const struct ocf_ctx *ctx, const struct takeover *t)
{
    for (size_t i = 1; i < t->n_regions; i++) {
        const struct tgw_region *r = &t->regions[i];

        if (!deferred_has_region(&t->deferred, r->name) &&
            (!r->answered || plan_count(ctx, r).to_write > 0)) {
            return false;
        }
    }
    return true;
}

/*
 * Return true if the write of this route was deferred, and nobody has changed the route since. If
 * the route seemed right when its write failed, that read was out of date.
 */
static bool
is_owed(const struct takeover *t, const struct link *l)
{
    const struct deferred_item route = plan_deferred_item(t, l);
    const struct deferred_item *item = deferred_find(&t->deferred, &route);

    if (item != nullptr && item->table_id[0] != '\0' && strcmp(item->seen, route.seen) != 0 &&
        strcmp(item->seen, l->target) != 0) {
        log_notice("%s: deferred write of %s dropped: the route was changed since", l->region,
                   l->container);
        return false;
    }
    return item != nullptr;
}

static void
write_owed_routes(struct ocf_ctx *ctx, struct takeover *t, struct ocf_probe *p)
{
    struct err e = {};

    for (size_t i = 0; i < ctx->links.n; i++) {
        struct link *l = &ctx->links.items[i];

        l->manual = l->manual || l->fit == LINK_RIGHT || !is_owed(t, l);
    }
    if (plan_write(ctx, t, false, &e) == OCF_ACQUIRE_FAILED) { /* a signal arrived */
        p->state = OCF_UNKNOWN;
        p->why = e;
        return;
    }
    lost_regions_defer_writes(ctx, t);
    plan_make(ctx, t);
    if (t->n_failed > 0) {
        p->state = OCF_DEGRADED;
        p->why = summary_of(&t->failed[0].error);
        p->why.clients = CLIENTS_SOME_LOST;
        (void)err_prefix(&p->why, "%s", t->failed[0].route.region);
        (void)err_add_detail(&p->why, "for %s", t->failed[0].route.table_id);
    } else if (t->has_written) {
        p->state = link_state(ctx, &p->why);
        lost_regions_report(ctx, t, p);
    }
}

void
lost_regions_write_deferred(struct ocf_ctx *ctx, struct ocf_probe *p)
{
    struct takeover *t = ctx->params;
    OCF_BUF struct buf left = BUF_INIT(CACHE_ENTRY_MAX);
    struct err e = {};
    uint64_t ago_ms = 0;

    if (p->state == OCF_ELSEWHERE || p->state == OCF_INACTIVE) {
        deferred_drop(ctx);
        return;
    }
    (void)ocf_entry_get(ctx, OCF_LEFT_KEY, &left);
    if (p->state == OCF_UNKNOWN || deferred_is_empty(&t->deferred) ||
        !plan_is_own_region_right(ctx, &left)) {
        return;
    }
    if (are_other_regions_right(ctx, t)) {
        if (ocf_may_change(ctx)) {
            write_owed_routes(ctx, t, p);
        }
    } else if (ocf_time_since(ctx, PLAN_WRITTEN_KEY, &ago_ms) && ago_ms < OCF_READ_LAG_MS) {
        log_info("AWS may still show old routes: the next monitor makes the deferred writes");
    } else if (lost_regions_check_no_takeover(ctx, t, &e) < 0) {
        log_notice("deferred writes dropped: %s", e.text);
        deferred_drop(ctx);
    }
}
