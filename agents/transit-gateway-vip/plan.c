/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Plan which routes must change so that all clients reach one network interface, and find problems
 * that only the user can solve. This file sends no requests: regions.c reads the routes, and
 * route_writes.c changes them.
 */
#include "plan.h"

#include "base/array.h"
#include "topology.h"

#include <stdio.h>
#include <string.h>

/* The text of a problem is "PROBLEM: REMEDY". These are the maximum sizes of PROBLEM and REMEDY. */
#define WHAT_MAX   190
#define REMEDY_MAX ROUTE_COMMAND_MAX
_Static_assert(WHAT_MAX + REMEDY_MAX <= ERR_TEXT_MAX, "the text of a problem is never cut");

/* The input and the unfinished result of takeover_plan_make(). */
struct plan_builder {
    const struct takeover_plan_input *in;
    struct topology path;
    struct takeover_plan plan;
    bool no_memory;
};

/* A route. The target "" means that the route does not exist. */
struct existing_route {
    size_t region;
    bool transit;
    const char *table_id;
    const struct addr *destination;
    const char *target;
    bool blackhole;
};

/* A problem that was found, but is not in the plan yet. */
struct problem {
    enum takeover_plan_kind kind;
    size_t region;
    const char *object;
    const struct addr *destination;
    bool each; /* true: report the problem for each destination, not only for the first one */
    char what[WHAT_MAX];
    char remedy[REMEDY_MAX];
};

static const struct tgw_route *
find_route(const struct tgw_table *t, const struct addr *destination)
{
    for (size_t i = 0; i < t->n_routes; i++) {
        if (addr_equal(&t->routes[i].destination, destination)) {
            return &t->routes[i];
        }
    }
    return NULL;
}

static bool
is_own_vpc(const struct plan_builder *b, size_t region, const struct ec2_route_table *t)
{
    return region == b->plan.own && strcmp(t->vpc_id, b->in->vpc_id) == 0;
}

static void
note_route(struct plan_builder *b, const struct existing_route *r)
{
    struct takeover_plan_region *region = &b->plan.regions[r->region];

    problem_note_route(region->text, &region->n_wrong, r->table_id, r->destination, r->target,
                       r->blackhole);
}

static void
add_change(struct plan_builder *b, const struct existing_route *r, const char *target,
           struct takeover_plan_change c)
{
    c.region = b->plan.regions[r->region].name;
    c.transit = r->transit;
    c.destination = *r->destination;
    (void)snprintf(c.table_id, sizeof(c.table_id), "%s", r->table_id);
    (void)snprintf(c.target, sizeof(c.target), "%s", target);
    (void)snprintf(c.seen, sizeof(c.seen), "%s", r->target);
    b->no_memory |= ARRAY_ADD(&b->plan.changes, &b->plan.n_changes, SIZE_MAX, &c) < 0;
}

static bool
is_reported(const struct plan_builder *b, const struct problem *problem)
{
    for (size_t i = 0; i < b->plan.n_problems; i++) {
        const struct takeover_plan_problem *p = &b->plan.problems[i];

        if (p->kind == problem->kind && p->region == b->plan.regions[problem->region].name &&
            strcmp(p->object, problem->object) == 0 &&
            (!problem->each || addr_equal(&p->destination, problem->destination))) {
            return true;
        }
    }
    return false;
}

/* Add a problem to the plan, unless the plan contains it already. */
static void
report(struct plan_builder *b, const struct problem *problem)
{
    struct takeover_plan_region *region = &b->plan.regions[problem->region];
    struct takeover_plan_problem p = {
        .kind = problem->kind, .region = region->name, .destination = *problem->destination};

    if (is_reported(b, problem)) {
        return;
    }
    (void)snprintf(p.object, sizeof(p.object), "%s", problem->object);
    (void)snprintf(p.text, sizeof(p.text), "%s: %s", problem->what, problem->remedy);
    b->no_memory |= ARRAY_ADD(&b->plan.problems, &b->plan.n_problems, SIZE_MAX, &p) < 0;
    problem_note(region->text, &region->n_wrong, "%s", problem->what);
}

static void
report_not_attached(struct plan_builder *b, size_t region, const char *vpc_id,
                    const struct addr *destination)
{
    struct problem problem = {.kind = TAKEOVER_PLAN_NOT_ATTACHED,
                              .region = region,
                              .object = vpc_id,
                              .destination = destination};

    (void)snprintf(problem.what, sizeof(problem.what), "%s is attached to no transit gateway",
                   vpc_id);
    (void)snprintf(problem.remedy, sizeof(problem.remedy),
                   "aws ec2 create-transit-gateway-vpc-attachment --region %s --vpc-id %s "
                   "--transit-gateway-id TGW --subnet-ids SUBNET",
                   b->plan.regions[region].name, vpc_id);
    report(b, &problem);
}

/*
 * Report a TGW that belongs to another account. AWS does not show the route tables and
 * attachments of such a TGW, and returns no error.
 */
static void
report_hidden(struct plan_builder *b, size_t region, const char *tgw_id,
              const struct addr *destination)
{
    struct problem problem = {.kind = TAKEOVER_PLAN_HIDDEN,
                              .region = region,
                              .object = tgw_id,
                              .destination = destination};

    (void)snprintf(problem.what, sizeof(problem.what), "%s needs transit_gateway_role_arn",
                   tgw_id[0] == '\0' ? "a transit gateway" : tgw_id);
    (void)snprintf(problem.remedy, sizeof(problem.remedy),
                   "set transit_gateway_role_arn=%s=ARN, a role of the account that owns the "
                   "transit gateway",
                   b->plan.regions[region].name);
    report(b, &problem);
}

/*
 * Set the remedy to the command that creates a static route in a TGW route table. A static route
 * takes precedence over a propagated route.
 */
static void
set_create_command(const struct plan_builder *b, struct problem *problem, const char *table_id,
                   const char *target)
{
    char text[ADDR_TEXT_MAX];

    (void)snprintf(problem->remedy, sizeof(problem->remedy),
                   "aws ec2 create-transit-gateway-route --region %s "
                   "--transit-gateway-route-table-id %s --destination-cidr-block %s "
                   "--transit-gateway-attachment-id %s",
                   b->plan.regions[problem->region].name, table_id,
                   addr_cidr_text(problem->destination, text), target);
}

static void
report_no_route(struct plan_builder *b, size_t region, const struct tgw_table *table,
                const struct addr *destination, const char *target)
{
    struct problem problem = {.kind = TAKEOVER_PLAN_NO_ROUTE,
                              .region = region,
                              .object = table->id,
                              .destination = destination,
                              .each = true};
    char text[ADDR_TEXT_MAX];

    (void)snprintf(problem.what, sizeof(problem.what), "%s has no route to %s", table->id,
                   addr_cidr_text(destination, text));
    set_create_command(b, &problem, table->id, target);
    report(b, &problem);
}

static void
report_propagated(struct plan_builder *b, const struct existing_route *r, const char *target)
{
    struct problem problem = {.kind = TAKEOVER_PLAN_PROPAGATED,
                              .region = r->region,
                              .object = r->table_id,
                              .destination = r->destination,
                              .each = true};
    char text[ADDR_TEXT_MAX];

    (void)snprintf(problem.what, sizeof(problem.what), "%s has a wrong propagated route to %s",
                   r->table_id, addr_cidr_text(r->destination, text));
    set_create_command(b, &problem, r->table_id, target);
    report(b, &problem);
}

static void
report_not_associated(struct plan_builder *b, size_t region, const struct tgw_attachment *a,
                      const struct addr *destination)
{
    struct problem problem = {.kind = TAKEOVER_PLAN_NOT_ASSOCIATED,
                              .region = region,
                              .object = a->id,
                              .destination = destination};

    (void)snprintf(problem.what, sizeof(problem.what), "%s is associated with no route table",
                   a->id);
    (void)snprintf(problem.remedy, sizeof(problem.remedy),
                   "aws ec2 associate-transit-gateway-route-table --region %s "
                   "--transit-gateway-attachment-id %s --transit-gateway-route-table-id TGW-RTB",
                   b->plan.regions[region].name, a->id);
    report(b, &problem);
}

static void
report_unreadable(struct plan_builder *b, size_t region, const struct tgw_attachment *a,
                  const struct addr *destination)
{
    struct problem problem = {.kind = TAKEOVER_PLAN_UNREADABLE,
                              .region = region,
                              .object = a->table_id,
                              .destination = destination};

    (void)snprintf(problem.what, sizeof(problem.what), "%s needs transit_gateway_role_arn",
                   a->table_id);
    (void)snprintf(problem.remedy, sizeof(problem.remedy),
                   "set transit_gateway_role_arn to a role of the account that owns %s", a->tgw_id);
    report(b, &problem);
}

static void
report_lost_route(struct plan_builder *b, const struct route_history_item *route)
{
    struct problem problem = {.kind = TAKEOVER_PLAN_LOST_ROUTE,
                              .object = route->table_id,
                              .destination = &route->destination,
                              .each = true,
                              .remedy = ROUTE_HISTORY_REMEDY};
    char text[ADDR_TEXT_MAX];

    while (problem.region < b->plan.n_regions &&
           strcmp(b->plan.regions[problem.region].name, route->region) != 0) {
        problem.region++;
    }
    if (problem.region < b->plan.n_regions) {
        (void)snprintf(problem.what, sizeof(problem.what), "%s " ROUTE_HISTORY_WHAT " %s",
                       route->table_id, addr_cidr_text(&route->destination, text));
        report(b, &problem);
    }
}

/* Find a TGW to which the ENI's VPC is attached. Returns NULL if there is no such TGW. */
static const struct topology_gateway *
find_attached_gateway(const struct topology *path)
{
    for (size_t i = 0; i < path->n_gateways; i++) {
        if (path->gateways[i].distance == 0) {
            return &path->gateways[i];
        }
    }
    return NULL;
}

/*
 * Report that no path leads from a TGW to the ENI's VPC. TGWs that are connected by peerings form a
 * group. All TGWs of a group lack the same peering, so the report always names the first TGW of the
 * group.
 *
 * Returns false, without a report, if a path may lead through a region that did not answer.
 */
static bool
report_no_path(struct plan_builder *b, size_t gateway, const struct addr *destination)
{
    const struct topology_gateway *from = &b->path.gateways[b->path.gateways[gateway].component];
    const struct topology_gateway *to = find_attached_gateway(&b->path);
    struct problem problem = {.kind = TAKEOVER_PLAN_NO_PATH,
                              .region = (size_t)(from->region - b->in->regions),
                              .object = from->id,
                              .destination = destination};

    if (to == NULL) {
        report_not_attached(b, b->plan.own, b->in->vpc_id, destination);
        return true;
    }
    if (topology_path_may_exist(&b->path, gateway)) {
        return false;
    }
    (void)snprintf(problem.what, sizeof(problem.what), "no peering path from %s to %s", from->id,
                   to->id);
    (void)snprintf(problem.remedy, sizeof(problem.remedy),
                   "aws ec2 create-transit-gateway-peering-attachment --region %s "
                   "--transit-gateway-id %s --peer-transit-gateway-id %s --peer-region %s "
                   "--peer-account-id ACCOUNT",
                   from->region_name, from->id, to->id, to->region_name);
    report(b, &problem);
    return true;
}

/*
 * Count a route in a TGW that has no known path to the ENI's VPC. The route counts as wrong, or as
 * unknown if a region that did not answer may contain a path.
 */
static void
note_route_without_path(struct plan_builder *b, size_t gateway, const struct existing_route *r)
{
    if (report_no_path(b, gateway, r->destination)) {
        note_route(b, r);
    } else {
        b->plan.regions[r->region].n_unknown++;
    }
}

/*
 * Count a route. If the route is a blackhole or has a wrong target, plan to change the route. The
 * parameter `target` is the right target.
 */
static void
plan_route(struct plan_builder *b, const struct existing_route *r, const char *target)
{
    if (strcmp(r->target, target) == 0 && !r->blackhole) {
        b->plan.regions[r->region].n_right++;
        if (b->in->rewrite_all || (b->in->rewrite && strcmp(target, b->in->eni_id) == 0)) {
            add_change(b, r, target, (struct takeover_plan_change){.rewrite = true});
        }
        return;
    }
    note_route(b, r);
    add_change(b, r, target, (struct takeover_plan_change){0});
}

static void
count_own_route(struct plan_builder *b, const struct existing_route *r)
{
    if (strcmp(r->target, b->in->eni_id) != 0) {
        b->plan.n_others++;
    } else if (r->blackhole) {
        b->plan.n_dead++;
    } else {
        b->plan.n_ours++;
    }
}

static void
plan_vpc_table(struct plan_builder *b, size_t region, const struct ec2_route_table *t,
               const struct addr *destination)
{
    const struct ec2_route *route = ec2_find_route(t, destination);
    struct existing_route r = {.region = region, .table_id = t->id, .destination = destination};
    struct topology_next_hop next_hop = {0};

    if (route == NULL) {
        return;
    }
    r.target = route->target;
    r.blackhole = route->blackhole;
    if (is_own_vpc(b, region, t)) {
        count_own_route(b, &r);
        plan_route(b, &r, b->in->eni_id);
        return;
    }
    next_hop = topology_enter(&b->path, &b->in->regions[region], t->vpc_id, r.target);
    if (next_hop.target == NULL && b->in->expect_tgws && !r.blackhole &&
        resource_id_is(r.target, "tgw")) {
        report_hidden(b, region, b->in->regions[region].n_tables == 0 ? "" : r.target, destination);
    } else if (next_hop.target == NULL) {
        report_not_attached(b, region, t->vpc_id, destination);
        note_route(b, &r);
    } else if (next_hop.distance != TOPOLOGY_UNREACHABLE) {
        plan_route(b, &r, next_hop.target);
    } else {
        note_route_without_path(b, next_hop.gateway, &r);
    }
}

static void
plan_tgw_table(struct plan_builder *b, size_t region, const struct tgw_table *t,
               const struct addr *destination)
{
    const struct tgw_route *route = find_route(t, destination);
    size_t gateway = topology_gateway_of(&b->path, t->tgw_id);
    struct existing_route r = {
        .region = region, .transit = true, .table_id = t->id, .destination = destination};
    struct topology_next_hop next_hop = {0};

    if (route == NULL) {
        return;
    }
    r.target = route->attachment_id;
    r.blackhole = route->blackhole;
    next_hop = topology_next(&b->path, gateway, r.target);
    if (next_hop.target == NULL) {
        note_route_without_path(b, gateway, &r);
    } else if (route->propagated && (r.blackhole || strcmp(r.target, next_hop.target) != 0)) {
        report_propagated(b, &r, next_hop.target);
    } else if (route->propagated) {
        b->plan.regions[region].n_right++; /* a propagated route cannot be replaced */
    } else {
        plan_route(b, &r, next_hop.target);
    }
}

static const struct tgw_table *
find_table(const struct tgw_region *region, const char *id)
{
    for (size_t i = 0; i < region->n_tables; i++) {
        if (strcmp(region->tables[i].id, id) == 0) {
            return &region->tables[i];
        }
    }
    return NULL;
}

static bool
is_being_created(const struct plan_builder *b, const char *table_id, const struct addr *destination)
{
    for (size_t i = 0; i < b->plan.n_changes; i++) {
        const struct takeover_plan_change *c = &b->plan.changes[i];

        if (c->create && strcmp(c->table_id, table_id) == 0 &&
            addr_equal(&c->destination, destination)) {
            return true;
        }
    }
    return false;
}

static void
add_missing_route(struct plan_builder *b, size_t region, const struct tgw_table *t,
                  const struct addr *destination, const char *target)
{
    struct existing_route r = {.region = region,
                               .transit = true,
                               .table_id = t->id,
                               .destination = destination,
                               .target = ""};
    char text[ADDR_TEXT_MAX];

    if (!b->in->create) {
        report_no_route(b, region, t, destination, target);
    } else if (!is_being_created(b, t->id, destination)) {
        problem_note(b->plan.regions[region].text, &b->plan.regions[region].n_wrong,
                     "%s has no route to %s", t->id, addr_cidr_text(destination, text));
        add_change(b, &r, target, (struct takeover_plan_change){.create = true});
    }
}

/*
 * Follow a packet from TGW to TGW, and check that each TGW route table on the way has a route to
 * the destination. The packet ends in the ENI's VPC or in a region that did not answer.
 *
 * The loop always ends, because each TGW is one peering nearer to the ENI's VPC than the TGW
 * before.
 */
static void
follow(struct plan_builder *b, size_t gateway, const struct tgw_attachment *entry,
       const struct addr *destination)
{
    while (entry != NULL && gateway < b->path.n_gateways) {
        const struct tgw_region *region = b->path.gateways[gateway].region;
        size_t at = (size_t)(region - b->in->regions);
        const struct tgw_table *t = find_table(region, entry->table_id);
        const struct tgw_route *route = t != NULL ? find_route(t, destination) : NULL;
        struct topology_next_hop next_hop = {0};

        if (entry->table_id[0] == '\0') {
            report_not_associated(b, at, entry, destination);
            return;
        }
        if (t == NULL) {
            report_unreadable(b, at, entry, destination);
            return;
        }
        next_hop = topology_next(&b->path, gateway, route != NULL ? route->attachment_id : "");
        if (next_hop.target == NULL) {
            return;
        }
        if (route == NULL) {
            add_missing_route(b, at, t, destination, next_hop.target);
        }
        entry = next_hop.gateway < b->path.n_gateways
                    ? topology_arrival(&b->path, gateway, &next_hop)
                    : NULL;
        gateway = next_hop.gateway;
    }
}

/*
 * Check the paths of all clients in a region. Clients are all VPCs except the ENI's VPC, and TGW
 * attachments such as VPNs (see plan.h).
 */
static void
follow_clients(struct plan_builder *b, size_t region, const struct addr *destination)
{
    const struct tgw_region *r = &b->in->regions[region];

    for (size_t i = 0; i < r->vpc_tables.n; i++) {
        const struct ec2_route_table *t = &r->vpc_tables.tables[i];
        const struct ec2_route *route = ec2_find_route(t, destination);

        if (route != NULL && !is_own_vpc(b, region, t)) {
            struct topology_next_hop next_hop =
                topology_enter(&b->path, r, t->vpc_id, route->target);

            follow(b, next_hop.gateway, next_hop.attachment, destination);
        }
    }
    for (size_t i = 0; i < r->n_attachments; i++) {
        const struct tgw_attachment *a = &r->attachments[i];
        const struct tgw_table *t = find_table(r, a->table_id);

        if (a->kind == TGW_OTHER && t != NULL && find_route(t, destination) != NULL) {
            follow(b, topology_gateway_of(&b->path, a->tgw_id), a, destination);
        }
    }
}

/* Report a problem if no route table of the ENI's VPC has a route to the destination. */
static void
require_own_route(struct plan_builder *b, const struct addr *destination)
{
    const struct ec2_route_tables *tables = &b->in->regions[b->plan.own].vpc_tables;
    struct route_plan_missing missing = {.destination = *destination};
    struct problem problem = {.kind = TAKEOVER_PLAN_NO_NODE_ROUTE,
                              .region = b->plan.own,
                              .object = "",
                              .destination = destination,
                              .each = true};
    char text[ADDR_TEXT_MAX];

    for (size_t i = 0; i < tables->n; i++) {
        if (is_own_vpc(b, b->plan.own, &tables->tables[i]) &&
            ec2_find_route(&tables->tables[i], destination) != NULL) {
            return;
        }
    }
    b->plan.n_missing++;
    (void)snprintf(problem.what, sizeof(problem.what), "%s has no route to %s", b->in->vpc_id,
                   addr_cidr_text(destination, text));
    (void)route_create_command(&missing, b->in->region, b->in->eni_id, problem.remedy);
    report(b, &problem);
}

static bool
is_peered(const struct plan_builder *b, const char *region)
{
    for (size_t i = 0; i < b->in->n_regions; i++) {
        const struct tgw_region *r = &b->in->regions[i];

        for (size_t k = 0; r->answered && k < r->n_peerings; k++) {
            if (strcmp(r->peerings[k].region[0], region) == 0 ||
                strcmp(r->peerings[k].region[1], region) == 0) {
                return true;
            }
        }
    }
    return false;
}

/*
 * Whether a route of the ENI's VPC leads to a TGW. Without such a route, the region may have no
 * TGW.
 */
static bool
own_vpc_uses_tgw(const struct plan_builder *b)
{
    const struct ec2_route_tables *all = &b->in->regions[b->plan.own].vpc_tables;

    for (size_t i = 0; i < all->n; i++) {
        if (is_own_vpc(b, b->plan.own, &all->tables[i]) && all->tables[i].uses_tgw) {
            return true;
        }
    }
    return false;
}

/*
 * Report each region where routes or peerings lead to a TGW, but AWS shows no TGW route table. In
 * such a region, the TGW belongs to another account.
 */
static void
require_visible_gateways(struct plan_builder *b, const struct addr *destination)
{
    for (size_t i = 0; i < b->in->n_regions; i++) {
        const struct tgw_region *r = &b->in->regions[i];

        bool expected = i == b->plan.own ? own_vpc_uses_tgw(b) : is_peered(b, r->name);

        if (r->answered && r->n_tables == 0 && expected) {
            report_hidden(b, i, "", destination);
        }
    }
    if (b->in->regions[b->plan.own].n_tables > 0 && find_attached_gateway(&b->path) == NULL) {
        report_not_attached(b, b->plan.own, b->in->vpc_id, destination);
    }
}

static void
plan_destination(struct plan_builder *b, const struct addr *destination)
{
    require_own_route(b, destination);
    if (b->in->expect_tgws) {
        require_visible_gateways(b, destination);
    }
    for (size_t i = 0; i < b->in->n_regions; i++) {
        const struct tgw_region *r = &b->in->regions[i];

        for (size_t k = 0; r->answered && k < r->vpc_tables.n; k++) {
            plan_vpc_table(b, i, &r->vpc_tables.tables[k], destination);
        }
        for (size_t k = 0; r->answered && k < r->n_tables; k++) {
            plan_tgw_table(b, i, &r->tables[k], destination);
        }
    }
    for (size_t i = 0; i < b->in->n_regions; i++) {
        if (b->in->regions[i].answered) {
            follow_clients(b, i, destination);
        }
    }
}

/* Add the regions of the input to the plan, and find the ENI's region among them. */
static int
init_regions(struct plan_builder *b)
{
    const struct takeover_plan_input *in = b->in;

    b->plan.regions = calloc(in->n_regions + 1, sizeof(*b->plan.regions));
    if (b->plan.regions == NULL) {
        return -ERR_NOMEM;
    }
    b->plan.n_regions = in->n_regions;
    b->plan.own = in->n_regions;
    for (size_t i = 0; i < in->n_regions; i++) {
        const struct tgw_region *r = &in->regions[i];
        struct takeover_plan_region *region = &b->plan.regions[i];

        region->name = r->name;
        region->answered = r->answered;
        if (!r->answered) {
            (void)snprintf(region->text, sizeof(region->text), "no answer%s%.*s",
                           r->error.text[0] == '\0' ? "" : ": ", ERR_TEXT_MAX - 16, r->error.text);
        }
        if (strcmp(r->name, in->region) == 0) {
            b->plan.own = i;
        }
    }
    return b->plan.own < in->n_regions ? 0 : -ERR_BUG;
}

int
takeover_plan_make(const struct takeover_plan_input *in, struct takeover_plan *ret)
{
    struct plan_builder b = {.in = in};
    int rc = init_regions(&b);

    if (rc == 0 && b.plan.regions[b.plan.own].answered) {
        rc = topology_make(in->regions, in->n_regions, in->vpc_id, &b.path);
        for (size_t i = 0; rc == 0 && i < in->n_destinations; i++) {
            plan_destination(&b, &in->destinations[i]);
        }
        for (size_t i = 0; rc == 0 && in->lost != NULL && i < in->lost->n; i++) {
            report_lost_route(&b, &in->lost->items[i]);
        }
        topology_done(&b.path);
    }
    if (rc < 0 || b.no_memory) {
        takeover_plan_done(&b.plan);
        return rc < 0 ? rc : -ERR_NOMEM;
    }
    for (size_t i = 0; i < b.plan.n_regions; i++) {
        problem_note_rest(b.plan.regions[i].text, b.plan.regions[i].n_wrong);
    }
    *ret = b.plan;
    return 0;
}

void
takeover_plan_done(struct takeover_plan *p)
{
    free(p->regions);
    free(p->changes);
    free(p->problems);
    *p = (struct takeover_plan){0};
}

enum ocf_state
takeover_plan_state(const struct takeover_plan *p)
{
    enum ocf_state state = p->n_others > 0 ? OCF_ELSEWHERE : OCF_INACTIVE;

    if (p->n_ours + p->n_dead > 0 || p->n_others + p->n_missing == 0) {
        state = p->n_others + p->n_missing + p->n_dead == 0 ? OCF_ACTIVE : OCF_DEGRADED;
    }
    if (!p->regions[p->own].answered) {
        return OCF_UNKNOWN;
    }
    return state == OCF_ACTIVE && p->regions[p->own].n_wrong > 0 ? OCF_DEGRADED : state;
}

enum ocf_state
takeover_plan_others_state(const struct takeover_plan *p, char text[ERR_TEXT_MAX])
{
    const struct takeover_plan_region *first = NULL;
    char more[48] = "";
    size_t n = 0;

    for (size_t i = 0; i < p->n_regions; i++) {
        const struct takeover_plan_region *r = &p->regions[i];

        if (i != p->own && (!r->answered || r->n_wrong > 0)) {
            first = n++ == 0 ? r : first;
        }
    }
    text[0] = '\0';
    if (first == NULL) {
        return OCF_ACTIVE;
    }
    if (n > 1) {
        (void)snprintf(more, sizeof(more), " (and %zu more region%s)", n - 1, n > 2 ? "s" : "");
    }
    (void)snprintf(text, ERR_TEXT_MAX, "%s%s: %.*s", first->name, more,
                   ERR_TEXT_MAX - TGW_REGION_MAX - (int)sizeof(more), first->text);
    return OCF_DEGRADED;
}

static void
write_vpc_route(struct ec2_route_table *t, const struct takeover_plan_change *c)
{
    for (size_t i = 0; i < t->n_routes; i++) {
        if (addr_equal(&t->routes[i].destination, &c->destination)) {
            (void)snprintf(t->routes[i].target, sizeof(t->routes[i].target), "%s", c->target);
            t->routes[i].blackhole = false;
        }
    }
}

static void
write_tgw_route(struct tgw_table *t, const struct takeover_plan_change *c)
{
    struct tgw_route now = {.destination = c->destination};

    (void)snprintf(now.attachment_id, sizeof(now.attachment_id), "%s", c->target);
    for (size_t i = 0; i < t->n_routes; i++) {
        if (addr_equal(&t->routes[i].destination, &c->destination)) {
            t->routes[i] = now;
            return;
        }
    }
    /*
     * If there is no memory, the route is left out, and the next plan reports the route as missing.
     */
    (void)!ARRAY_ADD(&t->routes, &t->n_routes, SIZE_MAX, &now);
}

void
takeover_plan_written(struct tgw_region *region, const struct takeover_plan_change *c)
{
    for (size_t i = 0; !c->transit && i < region->vpc_tables.n; i++) {
        if (strcmp(region->vpc_tables.tables[i].id, c->table_id) == 0) {
            write_vpc_route(&region->vpc_tables.tables[i], c);
        }
    }
    for (size_t i = 0; c->transit && i < region->n_tables; i++) {
        if (strcmp(region->tables[i].id, c->table_id) == 0) {
            write_tgw_route(&region->tables[i], c);
        }
    }
}
