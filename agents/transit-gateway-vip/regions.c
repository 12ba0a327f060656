/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find the regions of a resource, and read their routes and Transit Gateways in parallel. Unless
 * the user names the regions, they are discovered by following the peerings.
 */
#include "regions.h"

#include "base/log.h"
#include "ocf/client.h"
#include "topology.h"

#include <stdio.h>
#include <sys/param.h>

/* A monitor needs two round trips to read a region, and one for its deferred writes. */
constexpr int DEFERRED_ROUND_TRIPS = 3;

static_assert(PARAM_LIST_MAX <= ADDR_LIST_MAX, "tgw_read_regions() takes all addresses");

/* --- which regions --------------------------------------------------------------------------- */

size_t
regions_find(const struct takeover *t, const char *name)
{
    size_t i = 0;

    while (i < t->n_regions && strcmp(t->regions[i].name, name) != 0) {
        i++;
    }
    return i;
}

/* Add a region to t->regions, unless it is already there. */
static void
add_region(struct takeover *t, const char *name)
{
    if (regions_find(t, name) < t->n_regions) {
        return;
    }
    if (t->n_regions == REGIONS_MAX) {
        log_warning("%s ignored: there are more than %d regions", name, REGIONS_MAX);
        return;
    }
    (void)snprintf(t->regions[t->n_regions++].name, AWS_REGION_MAX, "%s", name);
}

int
regions_begin(struct ocf_ctx *ctx, struct takeover *t, struct err *e)
{
    struct aws_session *aws = nullptr;

    TRY(ocf_nic(ctx, t->vip.interface, &t->nic, e));
    TRY(ocf_aws(ctx, &aws, e));
    if (t->n_regions > 0) {
        return 0;
    }
    t->deferred = deferred_load(ctx);
    add_region(t, aws->region);
    for (size_t i = 0; i < t->named_regions.n; i++) {
        add_region(t, t->named_regions.items[i]);
    }
    if (t->named_regions.n == 0) {
        t->cached_regions = region_cache_get_names(ctx);
        for (size_t i = 0; i < t->cached_regions.n; i++) {
            add_region(t, t->cached_regions.items[i]);
        }
        for (size_t i = 0; i < t->deferred.n; i++) {
            add_region(t, t->deferred.items[i].region);
        }
    }
    t->n_known = t->n_regions;
    if (t->deferred.undiscovered_regions && t->deferred.n == 0) {
        /* The stored list was empty or unreadable, so assume deferred writes in all regions. */
        for (size_t i = 1; i < t->n_known; i++) {
            deferred_add_region(&t->deferred, t->regions[i].name);
        }
    }
    return 0;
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
 * Cache the names of the other regions. A name stays in the cache until all regions have answered
 * and none of them has a peering with that region.
 *
 * The last start may have missed a region that has now been discovered. The routes of that region
 * still have to be written, so add the region to the deferred writes before caching its name.
 * Otherwise a crash could leave a known region whose routes are never written.
 */
static void
remember_regions(const struct ocf_ctx *ctx, struct takeover *t)
{
    struct param_ids now = {.n = 0};
    bool complete = regions_have_all_answered(t);

    for (size_t i = 0; i < t->n_regions; i++) {
        complete = complete && t->regions[i].list_error.code == 0;
    }
    /* A start skips this step, because it makes a new list of deferred writes later. */
    if (t->deferred.undiscovered_regions && ctx->operation != OCF_OP_START) {
        if (!ocf_is_active_monitor(ctx)) {
            return;
        }
        while (t->n_known < t->n_regions) {
            deferred_add_region(&t->deferred, t->regions[t->n_known++].name);
            deferred_store(ctx, &t->deferred);
        }
    }
    for (size_t i = 1; i < t->n_regions; i++) {
        if (!complete || topology_is_peered(t->regions, t->n_regions, t->regions[i].name)) {
            (void)snprintf(now.items[now.n++], AWS_REGION_MAX, "%s", t->regions[i].name);
        }
    }
    if (t->named_regions.n == 0 && memcmp(&now, &t->cached_regions, sizeof(now)) != 0) {
        region_cache_put_names(ctx, &now);
        t->cached_regions = now;
    }
}

/* --- reading --------------------------------------------------------------------------------- */

/*
 * Set the timeout, the sessions and the cached inventory of a region. Calls to this node's region
 * have no timeout other than the deadline of the action. The cache is used only while the action
 * has no routes to write.
 */
static int
prepare(struct ocf_ctx *ctx, const struct takeover *t, struct tgw_region *r)
{
    const char *tgw_role = aws_role_of(&t->tgw_roles, r->name);
    bool may_use_cache = (ctx->operation == OCF_OP_MONITOR || ctx->operation == OCF_OP_PROBE) &&
                         deferred_is_empty(&t->deferred) && !t->distrusts_cache;

    r->timeout_ms = r == &t->regions[0] ? 0 : ctx->aws_params->client.api_timeout_ms;
    if (r->timeout_ms > 0 && deferred_has_region(&t->deferred, r->name)) {
        /* A region that is still lost must leave time for the writes to those that are back. */
        r->timeout_ms =
            MIN(r->timeout_ms, deadline_left_ms(ctx->deadline) / DEFERRED_ROUND_TRIPS + 1);
    }
    r->answered = false;
    if (r == &t->regions[0] && known_ids_are_preferred(ctx)) {
        r->list_error = ctx->list_error;
    } else if (r->list_error.code < 0) {
        r->list_error = (struct err){};
        tgw_region_clear(r); /* the inventory may be incomplete */
    }
    TRY(ocf_aws_in(ctx, r->name, &r->session, &r->error));
    r->tgw_session = r->session;
    if (tgw_role != nullptr) {
        TRY(aws_client_session_as(&ctx->client, r->name, tgw_role, ctx->deadline, &r->tgw_session,
                                  &r->error));
    }
    if (may_use_cache && r->inventory == TGW_INVENTORY_NONE) {
        region_cache_get(ctx, r);
    } else if (!may_use_cache && r->inventory == TGW_INVENTORY_CACHED) {
        tgw_region_clear(r);
    }
    return 0;
}

struct read_region {
    const struct takeover *t;
    const struct tgw_region *r;
};

/* Check whether a Transit Gateway delivers the packets for an address to a VPC. */
static bool
is_delivered_to(const struct tgw_region *r, const char *vpc_id, const struct addr *address)
{
    for (size_t i = 0; i < r->tgw_tables.n; i++) {
        const struct ec2_route *route = ec2_find_route(&r->tgw_tables.tables[i], address);

        for (size_t k = 0; route != nullptr && k < r->n_attachments; k++) {
            if (strcmp(r->attachments[k].id, route->target) == 0 &&
                strcmp(r->attachments[k].resource_id, vpc_id) == 0) {
                return true;
            }
        }
    }
    return false;
}

/*
 * Recognize the routes that this agent has set on some node: those to a Transit Gateway, and those
 * to an interface in the VPC that had the address last, whose node may be in another cluster. If
 * the takeover from that VPC is half done, only the deferred write still shows that it had the
 * address.
 */
static bool
is_own_route(const struct ec2_route_table *table, const struct ec2_route *route, const void *arg)
{
    const struct read_region *in = arg;
    const struct deferred_item now =
        deferred_item(in->r->name, table->id, &route->destination, route->target);
    const struct deferred_item *owed = deferred_find(&in->t->deferred, &now);

    if (!resource_id_is(route->target, "eni")) {
        return resource_id_is(route->target, "tgw");
    }
    return strcmp(table->vpc_id, in->t->nic.vpc_id) != 0 &&
           (is_delivered_to(in->r, table->vpc_id, &route->destination) ||
            (owed != nullptr && strcmp(owed->seen, now.seen) == 0));
}

/* If the foreign routes of a region cannot be told from the others, the region has not answered. */
static void
separate_foreign_routes(struct ocf_ctx *ctx, struct takeover *t, struct tgw_region *r)
{
    const struct read_region region = {t, r};
    const struct foreign_routes_input input = {
        .session = r->session,
        .deadline = r->timeout_ms == 0 ? ctx->deadline : deadline_cap(ctx->deadline, r->timeout_ms),
        .nic = &t->nic,
        .addresses = &t->vip.addresses,
        .is_read_by_id = r->list_error.code < 0,
        .is_own = is_own_route,
        .arg = &region};
    int rc = foreign_routes_separate(ctx, &t->foreign, &input, &r->vpc_tables, &r->error);

    r->answered = rc >= 0;
    if (rc == READ_BY_ID && r->list_error.code == 0) {
        r->list_error = ctx->list_error;
    }
}

/* Read regions, by their known ids if lists fail, and remember the ids that lists show. */
static int
read_due(struct ocf_ctx *ctx, struct takeover *t, struct tgw_region *const *due, size_t n)
{
    struct tgw_ids known[REGIONS_MAX] = {};
    const struct err *own_error = &t->regions[0].list_error;
    bool had_failed = own_error->code < 0;
    int rc = 0;

    for (size_t i = 0; i < n; i++) {
        due[i]->known = region_cache_get_ids(ctx, due[i]->name, &known[i]) ? &known[i] : nullptr;
    }
    rc = tgw_read_regions(&ctx->client.session, due, n, t->vip.addresses.items, t->vip.addresses.n,
                          ctx->deadline);
    for (size_t i = 0; i < n; i++) {
        due[i]->known = nullptr;
        region_cache_ids_done(&known[i]);
        if (due[i]->answered && due[i]->list_error.code == 0) {
            region_cache_put_ids(ctx, due[i]);
        }
    }
    if (!had_failed && own_error->code < 0) {
        known_ids_note_failure(ctx, own_error);
    }
    /* NOLINTNEXTLINE(clang-analyzer-core.StackAddressEscape): the loop has cleared `known`. */
    return rc;
}

int
regions_read(struct ocf_ctx *ctx, struct takeover *t, size_t from, size_t to, struct err *e)
{
    struct tgw_region *due[REGIONS_MAX];
    size_t n = 0;
    int rc = 0;

    for (size_t i = from; i < to; i++) {
        if ((i == 0 || t->regions[i].error.code == 0) && prepare(ctx, t, &t->regions[i]) == 0) {
            due[n++] = &t->regions[i];
        }
    }
    rc = read_due(ctx, t, due, n);
    for (struct tgw_region *r = &t->regions[from]; r < &t->regions[to]; r++) {
        for (size_t i = 0; t->named_regions.n == 0 && i < r->n_peerings; i++) {
            add_region(t, r->peerings[i].region[0]);
            add_region(t, r->peerings[i].region[1]);
        }
        if (r->answered) {
            separate_foreign_routes(ctx, t, r);
        }
        if (!r->answered) {
            log_info("%s: no answer: %s", r->name, r->error.text);
            tgw_region_clear(r);
        } else if (r->list_error.code < 0) {
            region_cache_drop(ctx, r); /* the monitor must list what the start has missed */
        } else if (r->inventory == TGW_INVENTORY_NEW) {
            region_cache_put(ctx, r);
        }
    }
    t->n_asked = to > t->n_asked ? to : t->n_asked;
    return rc < 0 ? err_of(e, rc) : 0;
}

int
regions_read_rest(struct ocf_ctx *ctx, struct takeover *t, struct err *e)
{
    while (t->n_asked < t->n_regions) {
        TRY(regions_read(ctx, t, t->n_asked, t->n_regions, e));
    }
    remember_regions(ctx, t);
    return 0;
}
