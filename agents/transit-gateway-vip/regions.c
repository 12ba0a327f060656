/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find the regions of a resource, and read their routes and Transit Gateways in parallel. */
#include "regions.h"

#include "base/log.h"

#include <stdio.h>
#include <string.h>

#define DEFERRED_TIMEOUT_MS 2000 /* timeout for reading a region with deferred writes */

/* --- regions --------------------------------------------------------------------------------- */

/* Add a region, unless the list contains it. */
static void
add_region(struct takeover *t, const char *name)
{
    for (size_t i = 0; i < t->n_regions; i++) {
        if (strcmp(t->regions[i].name, name) == 0) {
            return;
        }
    }
    if (t->n_regions == TAKEOVER_REGIONS_MAX) {
        log_warning("%s ignored: there are more than %d regions", name, TAKEOVER_REGIONS_MAX);
        return;
    }
    (void)snprintf(t->regions[t->n_regions++].name, TGW_REGION_MAX, "%s", name);
}

/* Add the regions to which peerings lead, unless the user named the regions. */
static void
add_peered_regions(struct takeover *t)
{
    for (size_t i = 0; t->named_regions.n == 0 && i < t->n_regions; i++) {
        const struct tgw_region *r = &t->regions[i];

        for (size_t k = 0; k < r->n_peerings; k++) {
            add_region(t, r->peerings[k].region[0]);
            add_region(t, r->peerings[k].region[1]);
        }
    }
}

/* Whether a peering leads to a region. */
static bool
is_peered(const struct takeover *t, const char *name)
{
    for (size_t i = 0; i < t->n_regions; i++) {
        const struct tgw_region *r = &t->regions[i];

        for (size_t k = 0; k < r->n_peerings; k++) {
            if (strcmp(r->peerings[k].region[0], name) == 0 ||
                strcmp(r->peerings[k].region[1], name) == 0) {
                return true;
            }
        }
    }
    return false;
}

bool
regions_have_all_answered(const struct takeover *t)
{
    for (size_t i = 0; i < t->n_regions; i++) {
        if (!t->regions[i].answered) {
            return false;
        }
    }
    return true;
}

/*
 * Cache the names of all regions except this node's region. When all regions have answered, the
 * names of regions without peerings are removed from the cache.
 */
static void
cache_region_names(const struct ocf_ctx *ctx, struct takeover *t)
{
    struct region_names now = {.n = 0};
    bool complete = regions_have_all_answered(t);

    if (t->named_regions.n > 0) {
        return;
    }
    for (size_t i = 1; i < t->n_regions; i++) {
        if (!complete || is_peered(t, t->regions[i].name)) {
            (void)snprintf(now.names[now.n++], TGW_REGION_MAX, "%s", t->regions[i].name);
        }
    }
    if (memcmp(&now, &t->cached_regions, sizeof(now)) != 0) {
        region_cache_put_regions(ctx, &now);
        t->cached_regions = now;
    }
}

int
regions_begin(struct ocf_ctx *ctx, struct takeover *t, struct err *e)
{
    struct aws_session *aws = NULL;
    struct err load_error = {0};
    int rc = ocf_nic(ctx, t->vip.interface, &t->nic, e);

    rc = rc < 0 ? rc : ocf_aws(ctx, &aws, e);
    if (rc < 0 || t->n_regions > 0) {
        return rc;
    }
    if (deferred_load(ctx, &t->deferred, &load_error) < 0) {
        log_warning("cannot read the deferred writes: %s", load_error.text);
    }
    add_region(t, aws->region);
    for (size_t i = 0; i < t->named_regions.n; i++) {
        add_region(t, t->named_regions.items[i]);
    }
    if (t->named_regions.n == 0) {
        region_cache_get_regions(ctx, &t->cached_regions);
    }
    for (size_t i = 0; i < t->cached_regions.n; i++) {
        add_region(t, t->cached_regions.names[i]);
    }
    for (size_t i = 0; t->named_regions.n == 0 && i < t->deferred.n; i++) {
        add_region(t, t->deferred.items[i].region);
    }
    return 0;
}

/* --- reading --------------------------------------------------------------------------------- */

/* Regions that are read in parallel. */
struct batch {
    size_t at[TAKEOVER_REGIONS_MAX]; /* index of each region in struct takeover */
    struct tgw_query queries[TAKEOVER_REGIONS_MAX];
    /* TGW route tables, attachments and peerings from the cache. */
    struct tgw_region known[TAKEOVER_REGIONS_MAX];
    struct tgw_region found[TAKEOVER_REGIONS_MAX]; /* results of the reads */
    size_t n;
};

/*
 * Return the timeout for reads in a region. For this node's region, the timeout is 0, so that only
 * the deadline of the action counts. For every other region, the timeout is the parameter
 * api_timeout, but at most DEFERRED_TIMEOUT_MS if the region has deferred writes.
 */
static uint64_t
read_timeout_ms(const struct ocf_ctx *ctx, const struct takeover *t, size_t region)
{
    uint64_t attempt_ms = ctx->aws_params->api_timeout_ms;

    if (region == 0) {
        return 0;
    }
    return deferred_has_region(&t->deferred, t->regions[region].name) &&
                   attempt_ms > DEFERRED_TIMEOUT_MS
               ? DEFERRED_TIMEOUT_MS
               : attempt_ms;
}

/*
 * Whether TGW route tables, attachments and peerings may come from the cache. An action that may
 * write routes must not use the cache.
 */
static bool
may_use_cache(const struct ocf_ctx *ctx, const struct takeover *t)
{
    return (ctx->operation == OCF_OP_MONITOR || ctx->operation == OCF_OP_PROBE) &&
           deferred_is_empty(&t->deferred) && !t->refresh_inventory;
}

/*
 * Open two sessions for a region: one for VPC calls and one for TGW calls. The VPCs and the TGWs
 * may belong to different accounts.
 */
static void
open_sessions(struct ocf_ctx *ctx, const struct takeover *t, struct tgw_query *q)
{
    const char *tgw_role = param_role(&t->tgw_roles, q->region);
    int rc = ocf_aws_in(ctx, q->region, &q->session, &q->error);

    q->tgw_session = q->session;
    if (rc == 0 && tgw_role != NULL) {
        rc = ocf_aws_as(ctx, q->region, tgw_role, &q->tgw_session, &q->error);
    }
    if (rc < 0) {
        q->session = NULL;
    }
}

static void
add_query(struct ocf_ctx *ctx, const struct takeover *t, size_t region, struct batch *b)
{
    const struct tgw_region *r = &t->regions[region];
    struct tgw_query *q = &b->queries[b->n];

    q->region = r->name;
    q->timeout_ms = read_timeout_ms(ctx, t, region);
    open_sessions(ctx, t, q);
    if (r->answered && (t->inventory_is_fresh[region] || !t->refresh_inventory)) {
        q->known = r;
    } else if (may_use_cache(ctx, t) && region_cache_get(ctx, r->name, &b->known[b->n])) {
        q->known = &b->known[b->n];
    }
    b->at[b->n++] = region;
}

/* Replace the regions in `t` by the results of a batch. */
static void
store_results(struct ocf_ctx *ctx, struct takeover *t, struct batch *b)
{
    for (size_t i = 0; i < b->n; i++) {
        struct tgw_region *r = &t->regions[b->at[i]];
        char name[TGW_REGION_MAX];

        (void)snprintf(name, sizeof(name), "%s", r->name);
        tgw_region_done(r);
        tgw_region_done(&b->known[i]);
        *r = b->found[i];
        (void)snprintf(r->name, sizeof(r->name), "%s", name);
        t->asked[b->at[i]] = true;
        t->inventory_is_fresh[b->at[i]] |= b->queries[i].inventory_is_fresh;
        t->sessions[b->at[i]] = b->queries[i].session;
        t->tgw_sessions[b->at[i]] = b->queries[i].tgw_session;
        if (r->answered && b->queries[i].inventory_is_fresh) {
            region_cache_put(ctx, r);
        }
        if (!r->answered) {
            log_info("%s: no answer: %s", r->name, r->error.text);
        }
    }
}

/*
 * Read the regions with an index of at least `from` and less than `to`.
 *
 * This node's region, which has the index 0, is always read. Every other region is skipped if it
 * did not answer earlier in this action. If it answered earlier, it is read again only if `reread`
 * is true.
 */
static int
read_batch(struct ocf_ctx *ctx, struct takeover *t, size_t from, size_t to, bool reread,
           struct err *e)
{
    OCF_FREE struct batch *b = calloc(1, sizeof(*b));
    int rc = 0;

    if (b == NULL) {
        return err_set(e, ERR_NOMEM, "out of memory");
    }
    for (size_t i = from; i < to; i++) {
        if (i == 0 || !t->asked[i] || (reread && t->regions[i].answered)) {
            add_query(ctx, t, i, b);
        }
    }
    if (b->n == 0) {
        return 0;
    }
    rc = tgw_read_regions(&ctx->client.session, b->queries, b->n, t->vip.addresses.items,
                          t->vip.addresses.n, b->found, ctx->deadline);
    store_results(ctx, t, b);
    return rc < 0 ? err_of(e, rc) : 0;
}

static bool
is_cached(const struct takeover *t, const char *name)
{
    for (size_t i = 0; i < t->cached_regions.n; i++) {
        if (strcmp(t->cached_regions.names[i], name) == 0) {
            return true;
        }
    }
    return false;
}

/*
 * Defer all writes to the regions that the last start could not find. A start cannot find a region
 * if only the peerings of another region lead to it, and that other region does not answer.
 *
 * A region counts as new if its name is not cached. So call this function before the names are
 * cached.
 */
static int
defer_discovered_regions(const struct ocf_ctx *ctx, struct takeover *t, struct err *e)
{
    size_t before = t->deferred.n;
    struct err store_error = {0};
    int rc = 0;

    if (t->named_regions.n > 0) {
        return 0; /* the user named all regions, so there is no region to discover */
    }
    for (size_t i = 1; t->deferred.undiscovered_regions && rc == 0 && i < t->n_regions; i++) {
        if (!is_cached(t, t->regions[i].name)) {
            rc = deferred_add_region(&t->deferred, t->regions[i].name);
        }
    }
    if (rc < 0) {
        return err_of(e, rc);
    }
    if (t->deferred.n > before && deferred_store(ctx, &t->deferred, &store_error) < 0) {
        log_warning("cannot store the deferred writes: %s", store_error.text);
    }
    return 0;
}

/*
 * Read all regions with an index of at least `from`. Then read the regions to which the peerings of
 * these regions lead, until no new region is found.
 */
static int
read_regions(struct ocf_ctx *ctx, struct takeover *t, size_t from, bool reread, struct err *e)
{
    bool is_active_monitor = ocf_is_active_monitor(ctx);
    bool is_start = ctx->operation == OCF_OP_START;
    int rc = 0;

    add_peered_regions(t);
    while (rc == 0 && from < t->n_regions) {
        size_t to = t->n_regions;

        rc = read_batch(ctx, t, from, to, reread, e);
        from = to;
        add_peered_regions(t);
    }
    if (rc == 0 && is_active_monitor) {
        rc = defer_discovered_regions(ctx, t, e);
    }
    /*
     * defer_discovered_regions() needs the region names that are in the cache, so they must not be
     * replaced before it has run. A start may replace them, because it also replaces all deferred
     * writes.
     */
    if (rc == 0 && (is_active_monitor || is_start || !t->deferred.undiscovered_regions)) {
        cache_region_names(ctx, t);
    }
    return rc;
}

int
regions_read_own(struct ocf_ctx *ctx, struct takeover *t, struct err *e)
{
    int rc = read_batch(ctx, t, 0, 1, true, e);

    add_peered_regions(t);
    return rc;
}

int
regions_read_others(struct ocf_ctx *ctx, struct takeover *t, struct err *e)
{
    return read_regions(ctx, t, 1, false, e);
}

int
regions_read_all(struct ocf_ctx *ctx, struct takeover *t, struct err *e)
{
    return read_regions(ctx, t, 0, true, e);
}
