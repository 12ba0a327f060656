/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Write the routes of a plan, and note which writes AWS has accepted. takeover.c and lost_regions.c
 * decide whether this node may write.
 */
#include "route_writes.h"

#include "base/array.h"
#include "plan.h"

#include <stdio.h>

/*
 * The key of the state entry that holds the time of this node's last route write. Never change the
 * key, see base/state.h.
 */
#define WROTE_KEY "tgw-wrote"

static struct ec2_route_table *
table_of(const struct takeover *t, const struct link *l)
{
    return tgw_find_table(&t->regions[regions_find(t, l->region)], l->container);
}

struct deferred_item
route_writes_item(const struct takeover *t, const struct link *l)
{
    const struct ec2_route *route = ec2_find_route(table_of(t, l), &l->address);

    return deferred_item(l->region, l->container, &l->address, route == NULL ? "" : route->target);
}

/* Update the local copy of a route table after AWS has accepted the write of a route. */
static void
apply(struct ec2_route_table *table, const struct link *l)
{
    const struct ec2_route *before = ec2_find_route(table, &l->address);
    struct ec2_route now = {.destination = l->address};

    (void)snprintf(now.target, sizeof(now.target), "%s", l->target);
    if (before == NULL) {
        ARRAY_PUSH(&table->routes, &table->n_routes, &now);
    } else {
        table->routes[before - table->routes] = now;
    }
}

void
route_writes_settle(struct ocf_ctx *ctx, const struct link *l, enum link_change change,
                    struct aws_call *c)
{
    struct takeover *t = ctx->params;

    if (c->write && c->error.code == 0) {
        apply(table_of(t, l), l);
        t->has_written = true;
    } else if (c->write && l->deferrable) {
        const struct failed_write failed = {route_writes_item(t, l), c->error};

        ARRAY_PUSH(&t->failed, &t->n_failed, &failed);
    }
    route_settle(ctx, l, change, c);
}

enum ocf_acquired
route_writes_send(struct ocf_ctx *ctx, struct takeover *t, bool rewrite, struct err *e)
{
    enum ocf_acquired result = OCF_ACQUIRE_NOTHING;

    t->n_failed = 0;
    t->has_written = false;
    result = link_take(ctx, rewrite, e);
    if (t->has_written) {
        ocf_time_note(ctx, WROTE_KEY);
    }
    return result;
}

bool
route_writes_reads_may_lag(const struct ocf_ctx *ctx)
{
    uint64_t ago_ms = 0;

    return ocf_time_since(ctx, WROTE_KEY, &ago_ms) && ago_ms < OCF_READ_LAG_MS;
}
