/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Plan and write the route changes that lead all clients to this node. The plan is made from the
 * routes that regions.c has read, and also lists the problems that only the user can solve.
 */
#include "plan.h"

#include "base/array.h"
#include "ocf/link.h"
#include "topology.h"

#include <stdio.h>
#include <sys/param.h>

struct planner {
    struct ocf_ctx *ctx;
    struct takeover *t;
    struct topology paths;
    const struct addr *destination; /* the address whose routes are being planned */
    struct buf found;               /* the VPC routes that exist */
};

static bool
is_own_vpc(const struct planner *p, const struct tgw_region *r, const struct ec2_route_table *table)
{
    return r == &p->t->regions[0] && strcmp(table->vpc_id, p->t->nic.vpc_id) == 0;
}

static struct link
link_of(const struct planner *p, const struct tgw_region *r, const char *table_id,
        const char *target)
{
    struct link l = route_link(table_id, p->destination, target);

    l.region = r->name;
    l.session = resource_id_is(table_id, "tgw-rtb") ? r->tgw_session : r->session;
    l.indirect = strcmp(target, p->t->nic.eni_id) != 0;
    l.deferrable = r != &p->t->regions[0];
    return l;
}

/* --- problems -------------------------------------------------------------------------------- */

/*
 * An exit reason has room for only one AWS id beside the region and the advice. Further details go
 * in parentheses at the end of the text, which are left out if the reason would become too long.
 */

/* Add a problem to the plan, unless it was already added for another client or address. */
static void
report(const struct planner *p, const struct tgw_region *r, const struct err *problem)
{
    struct link l = {.fit = LINK_MISSING,
                     .clients = problem->clients,
                     .manual = true,
                     .indirect = problem->code != -ERR_PARAM_LOCAL,
                     .region = r->name,
                     .index = (size_t)-problem->code};

    for (size_t i = 0; i < p->ctx->links.n; i++) {
        struct link *other = &p->ctx->links.items[i];

        if (other->index != 0 && other->region == r->name &&
            strcmp(other->text, problem->text) == 0) {
            other->clients = MAX(other->clients, problem->clients);
            return;
        }
    }
    l.remedy = must_have(strdup(problem->advice));
    link_add(p->ctx, &l, "%s", problem->text);
}

struct err
plan_problem(const struct link *l)
{
    struct err e = {};

    if (l->index != 0) {
        (void)err_set(&e, (enum err_code)l->index, "%s", l->text);
        (void)err_advise(&e, "%s", l->remedy);
    }
    return e;
}

void
plan_advise_tgw_route(struct err *e, const char *region, const char *table_id,
                      const struct addr *destination, const char *target)
{
    (void)err_advise(e,
                     "aws ec2 create-transit-gateway-route --region %s "
                     "--transit-gateway-route-table-id %s --destination-cidr-block %s "
                     "--transit-gateway-attachment-id %s",
                     region, table_id, CIDR_TEXT(destination), target);
}

/* Check whether a peering leads to another region in which AWS shows no TGW route table at all. */
static bool
is_hidden_region(const struct takeover *t, const struct tgw_region *r)
{
    return r != &t->regions[0] && r->answered && r->tgw_tables.n == 0 &&
           topology_is_peered(t->regions, t->n_regions, r->name);
}

/*
 * Report a TGW or TGW route table that belongs to another account. AWS omits such resources from
 * its answers without returning an error. If all TGW route tables of the region are hidden, leave
 * the id out of the message, so that the user gets one message per region, not one per id.
 * The hidden routes may be right, so the effect on clients is usually unknown.
 */
static void
report_hidden(const struct planner *p, const struct tgw_region *r, const char *id,
              enum clients clients)
{
    struct err e;

    (void)err_set(&e, ERR_CONFLICT, "gateway belongs to another account");
    if (r->tgw_tables.n > 0) {
        (void)err_add_detail(&e, "%s", id);
    }
    (void)err_advise(&e, "set transit_gateway_role_arn=%s=ARN", r->name);
    e.clients = clients;
    report(p, r, &e);
}

static void
report_not_attached(const struct planner *p, const struct tgw_region *r, const char *vpc_id)
{
    struct err e;

    if (is_hidden_region(p->t, r)) {
        /* The VPC may be attached to the hidden TGW, but its route cannot be pointed there. */
        report_hidden(p, r, "", CLIENTS_SOME_LOST);
        return;
    }
    (void)err_set(&e, ERR_CONFLICT, "%s has no transit gateway", vpc_id);
    (void)err_advise(&e,
                     "aws ec2 create-transit-gateway-vpc-attachment --region %s --vpc-id %s "
                     "--transit-gateway-id TGW --subnet-ids SUBNET",
                     r->name, vpc_id);
    report(p, r, &e);
}

/*
 * Report that no path leads from a TGW to this node's VPC. One new peering would connect a whole
 * group of peered TGWs, so the message names only the first TGW of the group.
 */
static void
report_no_path(const struct planner *p, const struct topology_gateway *gateway)
{
    const struct topology_gateway *from = gateway->first;
    const struct topology_gateway *to = p->paths.attached;
    struct err e;

    if (to == nullptr) {
        report_not_attached(p, &p->t->regions[0], p->t->nic.vpc_id);
        return;
    }
    (void)err_set(&e, ERR_CONFLICT, "%s has no peering path (to %s)", from->id, to->id);
    (void)err_advise(&e,
                     "aws ec2 create-transit-gateway-peering-attachment --region %s "
                     "--transit-gateway-id %s --peer-transit-gateway-id %s --peer-region %s "
                     "--peer-account-id ACCOUNT",
                     from->region->name, from->id, to->id, to->region->name);
    report(p, from->region, &e);
}

/* --- existing routes ------------------------------------------------------------------------- */

/* Add a route that the user must correct, because no possible target leads to this node. */
static void
add_dead_end(const struct planner *p, const struct tgw_region *r, const char *table_id,
             const struct ec2_route *route)
{
    struct link l = link_of(p, r, table_id, "none");

    l.manual = true;
    route_add_link(p->ctx, &l, route);
}

/*
 * Handle a route to the TGW `gateway`, which has no known path to this node's VPC. The route is
 * left alone if there may be a path through a region that did not answer.
 */
static void
plan_without_path(const struct planner *p, const struct topology_gateway *gateway,
                  const char *table_id, const struct ec2_route *route)
{
    if (topology_path_may_exist(&p->paths, gateway)) {
        p->t->has_undecided_routes[gateway->region - p->t->regions] = true;
        return;
    }
    report_no_path(p, gateway);
    add_dead_end(p, gateway->region, table_id, route);
}

static void
plan_vpc_route(const struct planner *p, const struct tgw_region *r,
               const struct ec2_route_table *table, const struct ec2_route *route)
{
    struct topology_hop hop = {.target = p->t->nic.eni_id};

    if (!is_own_vpc(p, r, table)) {
        hop = topology_next_hop(&p->paths, r, table->vpc_id, route->target);
    }
    if (hop.target == nullptr && !route->blackhole && resource_id_is(route->target, "tgw")) {
        report_hidden(p, r, route->target, CLIENTS_UNKNOWN);
    } else if (hop.target == nullptr) {
        report_not_attached(p, r, table->vpc_id);
        add_dead_end(p, r, table->id, route);
    } else if (hop.gateway != nullptr && hop.gateway->distance == TOPOLOGY_UNREACHABLE) {
        plan_without_path(p, hop.gateway, table->id, route);
    } else {
        struct link l = link_of(p, r, table->id, hop.target);

        route_add_link(p->ctx, &l, route);
    }
}

/*
 * Return true for a route that an administrator has made a blackhole, to keep clients out. A route
 * that is a blackhole because its attachment is not available names that attachment.
 */
static bool
is_barrier(const struct ec2_route *route)
{
    return route != nullptr && route->blackhole && !route->propagated && route->target[0] == '\0';
}

static void
plan_tgw_route(const struct planner *p, const struct tgw_region *r,
               const struct ec2_route_table *table, const struct ec2_route *route)
{
    struct topology_hop hop = topology_next_hop(&p->paths, r, table->tgw_id, route->target);

    if (hop.target == nullptr) {
        plan_without_path(p, topology_gateway(&p->paths, table->tgw_id), table->id, route);
    } else if (is_barrier(route)) {
        struct err e;

        (void)err_set(&e, PLAN_BARRIER, "%s has a static blackhole (to %s)", table->id,
                      CIDR_TEXT(p->destination));
        (void)err_advise(&e, "replace it if unwanted");
        report(p, r, &e);
    } else if (route->propagated && (route->blackhole || strcmp(route->target, hop.target) != 0)) {
        struct err e;

        /* A propagated route cannot be replaced, but a static route takes precedence over it. */
        (void)err_set(&e, ERR_CONFLICT, "%s has a wrong route (propagated, to %s)", table->id,
                      CIDR_TEXT(p->destination));
        plan_advise_tgw_route(&e, r->name, table->id, p->destination, hop.target);
        report(p, r, &e);
    } else {
        struct link l = link_of(p, r, table->id, hop.target);

        l.manual = route->propagated;
        route_add_link(p->ctx, &l, route);
    }
}

static void
plan_routes(struct planner *p, const struct tgw_region *r)
{
    for (size_t i = 0; i < r->vpc_tables.n; i++) {
        const struct ec2_route_table *table = &r->vpc_tables.tables[i];
        const struct ec2_route *route = ec2_find_route(table, p->destination);

        if (route != nullptr) {
            plan_vpc_route(p, r, table, route);
            known_routes_add(&p->found, r->name, table->id, p->destination);
        }
    }
    for (size_t i = 0; i < r->tgw_tables.n; i++) {
        const struct ec2_route_table *table = &r->tgw_tables.tables[i];
        const struct ec2_route *route = ec2_find_route(table, p->destination);

        if (route != nullptr) {
            plan_tgw_route(p, r, table, route);
        }
    }
}

/* --- missing routes -------------------------------------------------------------------------- */

static void
plan_missing_route(const struct planner *p, const struct tgw_region *r, const char *table_id,
                   const char *target)
{
    struct link l = link_of(p, r, table_id, target);

    if (!p->t->routes.create_routes) {
        struct err e;

        (void)err_set(&e, ERR_PARAM, "%s lacks the route (to %s)", table_id,
                      CIDR_TEXT(p->destination));
        plan_advise_tgw_route(&e, r->name, table_id, p->destination, target);
        report(p, r, &e);
        return;
    }
    for (size_t i = 0; i < p->ctx->links.n; i++) {
        const struct link *other = &p->ctx->links.items[i];

        if (strcmp(other->container, table_id) == 0 && addr_equal(&other->address, &l.address)) {
            return; /* the route is already planned for another client */
        }
    }
    route_add_link(p->ctx, &l, nullptr);
}

/*
 * Follow a client's packet from TGW to TGW, and check that each table on the way has a route. The
 * loop ends, because each step gets nearer to this node's VPC.
 */
static void
follow_client(const struct planner *p, struct topology_hop hop)
{
    while (hop.entry != nullptr) {
        const struct tgw_region *r = hop.gateway->region;
        const struct ec2_route_table *table = tgw_find_table(r, hop.entry->table_id);
        const struct ec2_route *route = nullptr;

        if (hop.entry->table_id[0] == '\0') {
            struct err e;

            (void)err_set(&e, ERR_CONFLICT, "%s has no route table", hop.entry->id);
            (void)err_advise(
                &e,
                "aws ec2 associate-transit-gateway-route-table --region %s "
                "--transit-gateway-attachment-id %s --transit-gateway-route-table-id TGW-RTB",
                r->name, hop.entry->id);
            report(p, r, &e);
            return;
        }
        if (table == nullptr) {
            report_hidden(p, r, hop.entry->table_id, CLIENTS_UNKNOWN);
            return;
        }
        route = ec2_find_route(table, p->destination);
        if (is_barrier(route)) {
            return;
        }
        hop =
            topology_next_hop(&p->paths, r, hop.gateway->id, route == nullptr ? "" : route->target);
        if (route == nullptr && hop.target != nullptr) {
            plan_missing_route(p, r, table->id, hop.target);
        }
    }
}

static void
follow_clients(const struct planner *p, const struct tgw_region *r)
{
    for (size_t i = 0; i < r->vpc_tables.n; i++) {
        const struct ec2_route_table *table = &r->vpc_tables.tables[i];
        const struct ec2_route *route = ec2_find_route(table, p->destination);

        if (route != nullptr && !is_own_vpc(p, r, table)) {
            follow_client(p, topology_next_hop(&p->paths, r, table->vpc_id, route->target));
        }
    }
    for (size_t i = 0; i < r->n_attachments; i++) {
        const struct tgw_attachment *a = &r->attachments[i];
        bool is_vpc_or_peering = a->resource_id[0] != '\0';
        const struct ec2_route_table *table =
            is_vpc_or_peering ? nullptr : tgw_find_table(r, a->table_id);

        if (table != nullptr && ec2_find_route(table, p->destination) != nullptr) {
            follow_client(p, (struct topology_hop){
                                 .gateway = topology_gateway(&p->paths, a->tgw_id), .entry = a});
        }
    }
}

/*
 * Report the foreign routes in this node's VPC. They make a start fail only if the VPC has no other
 * route to the address. Otherwise only a monitor reports them. Returns true if there are any.
 */
static bool
report_foreign_routes(struct planner *p, bool has_own_route)
{
    bool exist = false;

    for (size_t i = 0; i < p->t->foreign.n; i++) {
        const struct foreign_route *r = &p->t->foreign.items[i];
        struct err e = {};

        if (!r->cuts_off_clients || !addr_equal(&r->route.destination, p->destination)) {
            continue;
        }
        exist = true;
        if (!has_own_route || p->ctx->operation == OCF_OP_MONITOR) {
            (void)foreign_route_describe(r, &e);
            (void)err_advise(&e, "replace it");
            e.code = has_own_route ? -ERR_CONFLICT : -ERR_PARAM_LOCAL;
            report(p, &p->t->regions[0], &e);
            known_routes_add(&p->found, r->region, r->table_id, p->destination);
        }
    }
    return exist;
}

/*
 * Check this node's VPC. Report a problem if the VPC has no route to the destination, or if it is
 * not attached to any TGW.
 */
static void
check_own_vpc(struct planner *p)
{
    const struct tgw_region *r = &p->t->regions[0];
    bool has_route = false;
    bool uses_tgw = false; /* this node's VPC has a route to a TGW */

    for (size_t i = 0; i < r->vpc_tables.n; i++) {
        const struct ec2_route_table *table = &r->vpc_tables.tables[i];

        if (is_own_vpc(p, r, table)) {
            has_route |= ec2_find_route(table, p->destination) != nullptr;
            uses_tgw |= table->via_tgw[0] != '\0';
        }
    }
    if (!report_foreign_routes(p, has_route) && !has_route) {
        struct link l = route_link("", p->destination, p->t->nic.eni_id);
        struct err e;

        (void)err_set(&e, ERR_PARAM_LOCAL, "VPC has no route to %s (%s)", CIDR_TEXT(p->destination),
                      p->t->nic.vpc_id);
        (void)route_advise_creation(&e, r->name, &l);
        report(p, r, &e);
    }
    if (r->tgw_tables.n == 0 && uses_tgw) {
        report_hidden(p, r, "", CLIENTS_UNKNOWN);
    } else if (r->tgw_tables.n > 0 && p->paths.attached == nullptr) {
        report_not_attached(p, r, p->t->nic.vpc_id);
    }
}

static bool
has_answered(const char *region, const void *arg)
{
    const struct takeover *t = arg;
    size_t i = regions_find(t, region);

    return i < t->n_regions && t->regions[i].answered;
}

/* Report the VPC routes that somebody has deleted. The agent never creates VPC routes. */
static void
report_deleted_routes(const struct planner *p)
{
    const struct known_routes_input input = {.found = &p->found,
                                             .destinations = p->t->vip.addresses.items,
                                             .n_destinations = p->t->vip.addresses.n,
                                             .has_answered = has_answered,
                                             .arg = p->t};
    OCF_BUF struct buf lost = KNOWN_ROUTES_EMPTY;
    struct known_route route;

    known_routes_update(p->ctx, &input, &lost);
    for (const char *rest = buf_str(&lost); known_routes_next(&rest, &route);) {
        struct link l = route_link(route.table_id, &route.destination, "");

        l.fit = LINK_MISSING;
        l.advice = "create the route";
        l.manual = l.indirect = true;
        l.region = p->t->regions[regions_find(p->t, route.region)].name;
        l.index = ERR_CONFLICT;
        l.remedy = must_have(strdup(KNOWN_ROUTES_REMEDY));
        link_add(p->ctx, &l, "%s " KNOWN_ROUTES_WHAT " %s", route.table_id,
                 CIDR_TEXT(&route.destination));
    }
}

bool
plan_is_lost_route(const struct link *l)
{
    return l->index != 0 && l->container[0] != '\0'; /* other problems name no table */
}

/* --- the plan -------------------------------------------------------------------------------- */

void
plan_make(struct ocf_ctx *ctx, struct takeover *t)
{
    struct planner p = {
        .ctx = ctx, .t = t, .paths = topology_make(t->regions, t->n_regions, t->nic.vpc_id)};

    p.found = KNOWN_ROUTES_EMPTY;
    link_clear(ctx);
    memset(t->has_undecided_routes, 0, sizeof(t->has_undecided_routes));
    for (size_t i = 0; i < t->n_regions; i++) {
        const struct tgw_region *r = &t->regions[i];

        if (is_hidden_region(t, r)) {
            report_hidden(&p, r, "", CLIENTS_UNKNOWN);
        }
        for (size_t k = 0; k < t->vip.addresses.n; k++) {
            p.destination = &t->vip.addresses.items[k];
            if (i == 0) {
                check_own_vpc(&p);
            }
            plan_routes(&p, r);
            follow_clients(&p, r);
        }
    }
    report_deleted_routes(&p);
    buf_done(&p.found);
    free(p.paths.gateways);
}

struct plan_count
plan_count(const struct ocf_ctx *ctx, const struct tgw_region *r)
{
    struct plan_count n = {};

    for (size_t i = 0; i < ctx->links.n; i++) {
        const struct link *l = &ctx->links.items[i];

        if (l->region == r->name) {
            n.right += l->fit == LINK_RIGHT;
            n.to_write += l->fit != LINK_RIGHT && !l->manual;
            n.manual += l->fit != LINK_RIGHT && l->manual;
        }
    }
    return n;
}

bool
plan_is_own_region_right(const struct ocf_ctx *ctx, const struct buf *excused)
{
    for (size_t i = 0; i < ctx->links.n; i++) {
        const struct link *l = &ctx->links.items[i];

        if (l->fit != LINK_RIGHT && !l->deferrable && !l->is_left && !(l->manual && l->indirect) &&
            !link_is_listed(excused, l)) {
            return false;
        }
    }
    return true;
}

/* --- writing the routes ---------------------------------------------------------------------- */

static struct ec2_route_table *
table_of(const struct takeover *t, const struct link *l)
{
    return tgw_find_table(&t->regions[regions_find(t, l->region)], l->container);
}

struct deferred_item
plan_deferred_item(const struct takeover *t, const struct link *l)
{
    const struct ec2_route *route = ec2_find_route(table_of(t, l), &l->address);

    return deferred_item(l->region, l->container, &l->address,
                         route == nullptr ? "" : route->target);
}

/* Update the local copy of a route table after AWS has accepted a route change. */
static void
apply(struct ec2_route_table *table, const struct link *l)
{
    const struct ec2_route *before = ec2_find_route(table, &l->address);
    struct ec2_route now = {.destination = l->address};

    (void)snprintf(now.target, sizeof(now.target), "%s", l->target);
    if (before == nullptr) {
        ARRAY_PUSH(&table->routes, &table->n_routes, &now);
    } else {
        table->routes[before - table->routes] = now;
    }
}

void
plan_settle(struct ocf_ctx *ctx, const struct link *l, enum link_change change, struct aws_call *c)
{
    struct takeover *t = ctx->params;

    if (c->write && c->error.code == 0) {
        apply(table_of(t, l), l);
        t->has_written = true;
    } else if (c->write && l->deferrable) {
        const struct failed_write failed = {plan_deferred_item(t, l), c->error};

        ARRAY_PUSH(&t->failed, &t->n_failed, &failed);
    }
    route_settle(ctx, l, change, c);
}

enum ocf_acquired
plan_write(struct ocf_ctx *ctx, struct takeover *t, bool rewrite, struct err *e)
{
    enum ocf_acquired result = OCF_ACQUIRE_NOTHING;

    t->n_failed = 0;
    t->has_written = false;
    result = link_take(ctx, rewrite, e);
    if (t->has_written) {
        ocf_time_note(ctx, PLAN_WRITTEN_KEY);
    }
    return result;
}
