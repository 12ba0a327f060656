/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Plan the route changes from what this action has read, and send them to AWS. plan.c has the
 * rules, and takeover.c decides whether this node may write.
 */
#include "route_writes.h"

#include "base/log.h"

#include <stdio.h>
#include <string.h>

/*
 * Name under which the time of this node's last route write is stored. Never change it, see
 * base/state.h.
 */
#define WROTE_KEY "tgw-wrote"

/* --- the plan -------------------------------------------------------------------------------- */

/* In all regions, list the VPC routes to the resource's addresses. */
static int
list_routes(const struct takeover *t, struct route_history *ret)
{
    const struct param_addresses *wanted = &t->vip.addresses;
    int rc = 0;

    for (size_t i = 0; i < t->n_regions; i++) {
        const struct ec2_route_tables *all = &t->regions[i].vpc_tables;

        for (size_t k = 0; rc == 0 && k < all->n * wanted->n; k++) {
            const struct ec2_route_table *table = &all->tables[k / wanted->n];
            const struct addr *destination = &wanted->items[k % wanted->n];

            if (ec2_find_route(table, destination) != NULL) {
                route_history_add(ret, t->regions[i].name, table->id, destination);
            }
        }
    }
    return rc;
}

static bool
has_answered(const char *region, const void *arg)
{
    const struct takeover *t = arg;

    for (size_t i = 0; i < t->n_regions; i++) {
        if (strcmp(t->regions[i].name, region) == 0) {
            return t->regions[i].answered;
        }
    }
    return false;
}

/* In the regions that answered, find the VPC routes that have disappeared. */
static int
find_lost_routes(const struct ocf_ctx *ctx, const struct takeover *t, struct route_history *ret)
{
    OCF_CLEANUP(route_history_done) struct route_history found = {0};
    struct route_history_input input = {.found = &found,
                                        .destinations = t->vip.addresses.items,
                                        .n_destinations = t->vip.addresses.n,
                                        .has_answered = has_answered,
                                        .arg = t};
    int rc = list_routes(t, &found);

    route_history_update(ctx, &input, ret);
    return rc;
}

int
route_writes_plan(const struct ocf_ctx *ctx, struct takeover *t, struct err *e)
{
    OCF_CLEANUP(route_history_done) struct route_history lost = {0};
    struct takeover_plan_input in = {.regions = t->regions,
                                     .n_regions = t->n_regions,
                                     .region = t->regions[0].name,
                                     .vpc_id = t->nic.vpc_id,
                                     .eni_id = t->nic.eni_id,
                                     .destinations = t->vip.addresses.items,
                                     .n_destinations = t->vip.addresses.n,
                                     .expect_tgws = true,
                                     .create = t->routes.create_routes,
                                     .rewrite = t->rewrite && !t->has_rewritten,
                                     .rewrite_all = ctx->operation == OCF_OP_VALIDATE,
                                     .lost = &lost};
    struct takeover_plan plan = {0};
    int rc = find_lost_routes(ctx, t, &lost);

    rc = rc < 0 ? rc : takeover_plan_make(&in, &plan);

    if (rc < 0) {
        return err_of(e, rc);
    }
    takeover_plan_done(&t->plan);
    t->plan = plan;
    return 0;
}

/* Return the index of the region that contains the route of a change. */
static size_t
region_of(const struct takeover *t, const struct takeover_plan_change *c)
{
    size_t i = 0;

    while (i + 1 < t->n_regions && strcmp(t->regions[i].name, c->region) != 0) {
        i++;
    }
    return i;
}

size_t
route_writes_n_changes(const struct takeover *t, size_t region)
{
    size_t n = 0;

    for (size_t i = 0; i < t->plan.n_changes; i++) {
        n += region_of(t, &t->plan.changes[i]) == region && !t->plan.changes[i].rewrite;
    }
    return n;
}

void
route_writes_keep_own(struct takeover *t)
{
    size_t n = 0;

    for (size_t i = 0; i < t->plan.n_changes; i++) {
        if (region_of(t, &t->plan.changes[i]) == 0) {
            t->plan.changes[n++] = t->plan.changes[i];
        }
    }
    t->plan.n_changes = n;
}

/* --- writing --------------------------------------------------------------------------------- */

static struct ec2_route_change
to_ec2_change(const struct ocf_ctx *ctx, const struct takeover *t,
              const struct takeover_plan_change *c)
{
    size_t region = region_of(t, c);
    struct ec2_route_change w = {
        .destination = c->destination,
        .target = c->target,
        .create = c->create,
        .rewrite = c->rewrite,
        .session = c->transit ? t->tgw_sessions[region] : t->sessions[region],
        .timeout_ms = region == 0 && !c->rewrite ? 0 : ctx->aws_params->api_timeout_ms};

    (void)snprintf(w.table_id, sizeof(w.table_id), "%s", c->table_id);
    return w;
}

/* Convert all planned changes. The caller frees the result. NULL: out of memory. */
static struct ec2_route_change *
to_ec2_changes(const struct ocf_ctx *ctx, const struct takeover *t)
{
    struct ec2_route_change *ret = calloc(t->plan.n_changes + 1, sizeof(*ret));

    for (size_t i = 0; ret != NULL && i < t->plan.n_changes; i++) {
        ret[i] = to_ec2_change(ctx, t, &t->plan.changes[i]);
    }
    return ret;
}

/* Send all planned changes. */
static int
change_routes(struct ocf_ctx *ctx, struct takeover *t, struct err *e)
{
    size_t n = t->plan.n_changes;
    OCF_FREE struct ec2_route_change *writes = to_ec2_changes(ctx, t);
    int rc = 0;

    if (writes == NULL) {
        return err_set(e, ERR_NOMEM, "out of memory");
    }
    rc = n == 0 ? 0 : ec2_change_routes(&ctx->client.session, writes, n, false, ctx->deadline);
    if (rc == -ERR_CANCELLED || rc == -ERR_NOMEM) {
        return err_of(e, rc);
    }
    for (size_t i = 0; i < n; i++) {
        t->plan.changes[i].error = writes[i].error;
    }
    return 0;
}

int
route_writes_write(struct ocf_ctx *ctx, struct takeover *t, struct err *e)
{
    int rc = change_routes(ctx, t, e);
    bool written = false;

    t->has_rewritten = true;
    for (size_t i = 0; rc == 0 && i < t->plan.n_changes; i++) {
        const struct takeover_plan_change *c = &t->plan.changes[i];
        char text[ADDR_TEXT_MAX];

        log_info("%s: %s: route %s to %s: %s", c->region, c->table_id,
                 addr_cidr_text(&c->destination, text), c->target,
                 c->error.code == 0 ? "written" : c->error.text);
        if (c->error.code == 0) {
            takeover_plan_written(&t->regions[region_of(t, c)], c);
            written = true;
        }
    }
    if (written) {
        ocf_time_note(ctx, WROTE_KEY);
    }
    return rc;
}

void
route_writes_preflight(struct ocf_ctx *ctx, const struct takeover *t)
{
    OCF_FREE struct ec2_route_change *writes = to_ec2_changes(ctx, t);

    if (writes == NULL) {
        ocf_finding(ctx, -ERR_NOMEM, "out of memory");
        return;
    }
    route_preflight_changes(ctx, writes, t->plan.n_changes);
}

bool
route_writes_reads_may_lag(const struct ocf_ctx *ctx)
{
    uint64_t ago_ms = 0;

    return ocf_time_since(ctx, WROTE_KEY, &ago_ms) && ago_ms < OCF_READ_LAG_MS;
}

/*
 * Return the combined result of the changes in this node's region: in TGW route tables if `transit`
 * is true, else in VPC route tables.
 */
static enum ocf_acquired
result_of_kind(struct ocf_ctx *ctx, const struct takeover *t, bool transit, struct err *e)
{
    struct route_write_results sum = {.n = 0};

    for (size_t i = 0; i < t->plan.n_changes; i++) {
        const struct takeover_plan_change *c = &t->plan.changes[i];

        if (region_of(t, c) == 0 && c->transit == transit) {
            route_write_results_add(&sum, c->table_id, c->rewrite, &c->error);
        }
    }
    return route_write_results_sum(ctx, &sum, e);
}

/*
 * VPC routes and TGW routes need different IAM permissions, so each kind of route has its own
 * error. Returns the worse of the two results, and stores its error in *e.
 */
enum ocf_acquired
route_writes_own_result(struct ocf_ctx *ctx, const struct takeover *t, struct err *e)
{
    struct err transit = {0};
    enum ocf_acquired vpc_result = result_of_kind(ctx, t, false, e);
    enum ocf_acquired transit_result = result_of_kind(ctx, t, true, &transit);
    enum ocf_acquired worst = vpc_result;

    if (transit_result > vpc_result) {
        *e = transit;
        worst = transit_result;
    }
    if (worst > OCF_ACQUIRE_ACCEPTED) {
        (void)err_prefix(e, "%s", t->regions[0].name);
    }
    return worst;
}
