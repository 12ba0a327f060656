/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read the routes to the resource's addresses in this node's VPC, and describe each route as a
 * struct link (ocf/link.h).
 */
#include "route_tables.h"

#include "ocf/client.h"
#include "ocf/link.h"
#include "vip/attachment_subnets.h"

/* Faults that only the operator can repair. Each link stores its fault in link.index. */
enum fault { FAULT_NONE, FAULT_NO_ROUTE, FAULT_LOST_ROUTE, FAULT_NO_TABLE, FAULT_FOREIGN };

#define FOREIGN_ADVICE "set route_tables"

static bool
is_monitor(const struct ocf_ctx *ctx)
{
    return ctx->operation == OCF_OP_MONITOR || ctx->operation == OCF_OP_PROBE;
}

/*
 * Whether the action goes on with the other tables if a named one is of no use, so that their
 * clients are still served. A validation and a reload refuse the parameter instead.
 */
static bool
may_skip_table(const struct ocf_ctx *ctx)
{
    return ctx->left_links != nullptr || is_monitor(ctx);
}

/* Add a link for a missing route. `table_id` is "" if no table of the VPC has the route. */
static void
add_missing(struct ocf_ctx *ctx, const char *table_id, const struct addr *destination,
            bool has_other_route)
{
    const struct route_table_vip *p = ctx->params;
    struct link l = route_link(table_id, destination, p->nic.eni_id);

    l.manual = !p->routes.create_routes || table_id[0] == '\0';
    l.is_left = l.manual && has_other_route && ctx->left_links != nullptr;
    l.index = l.manual && !(has_other_route && may_skip_table(ctx)) ? FAULT_NO_ROUTE : FAULT_NONE;
    route_add_link(ctx, &l, nullptr);
}

/*
 * Add links for the foreign routes to one destination, if they are a fault. They are a fault if the
 * destination has no other route. A monitor also reports those that cut clients off, but these must
 * not make a start fail.
 */
static void
add_foreign(struct ocf_ctx *ctx, const struct addr *destination, bool has_own_route,
            struct buf *found)
{
    const struct route_table_vip *p = ctx->params;
    const struct link l = {.fit = LINK_MISSING,
                           .advice = FOREIGN_ADVICE,
                           .manual = true,
                           .index = has_own_route ? FAULT_NONE : FAULT_FOREIGN};

    for (const struct foreign_route *r = p->foreign.items; r < p->foreign.items + p->foreign.n;
         r++) {
        struct err e = {};

        if (addr_equal(&r->route.destination, destination) &&
            (!has_own_route || (r->cuts_off_clients && ctx->operation == OCF_OP_MONITOR))) {
            (void)foreign_route_describe(r, &e);
            link_add(ctx, &l, "%s", e.text);
            known_routes_add(found, r->region, r->table_id, destination);
        }
    }
}

/* Add a link for each route to one destination, and add the routes that exist to `found`. */
static void
add_routes(struct ocf_ctx *ctx, const struct ec2_route_tables *all, const struct addr *destination,
           struct buf *found)
{
    const struct route_table_vip *p = ctx->params;
    size_t n_before = ctx->links.n;
    bool has_route = false;

    for (size_t i = 0; i < all->n; i++) {
        has_route = has_route || ec2_find_route(&all->tables[i], destination) != nullptr;
    }
    for (size_t i = 0; i < all->n; i++) {
        const struct ec2_route *route = ec2_find_route(&all->tables[i], destination);
        struct link l = route_link(all->tables[i].id, destination, p->nic.eni_id);

        if (route != nullptr) {
            route_add_link(ctx, &l, route);
            known_routes_add(found, ctx->client.session.region, l.container, destination);
        } else if (p->route_tables.n > 0) {
            add_missing(ctx, l.container, destination, has_route);
        }
    }
    add_foreign(ctx, destination, ctx->links.n > n_before, found);
    if (ctx->links.n == n_before) {
        add_missing(ctx, "", destination, false);
    }
}

/*
 * Add a link for each route that was deleted since an earlier read. Without the parameter
 * route_tables, EC2 returns only tables that still have the route. The agent therefore compares the
 * answer with the routes that it has seen before.
 */
static void
add_lost_routes(struct ocf_ctx *ctx, const char *eni_id, const struct buf *found,
                const struct param_addresses *destinations)
{
    const struct known_routes_input input = {
        .found = found, .destinations = destinations->items, .n_destinations = destinations->n};
    OCF_BUF struct buf lost = KNOWN_ROUTES_EMPTY;
    struct known_route route;

    known_routes_update(ctx, &input, &lost);
    for (const char *rest = buf_str(&lost); known_routes_next(&rest, &route);) {
        struct link l = route_link(route.table_id, &route.destination, eni_id);

        l.fit = LINK_MISSING;
        l.advice = ROUTE_CREATE_HERE;
        l.manual = true;
        l.index = FAULT_LOST_ROUTE;
        link_add(ctx, &l, "%s " KNOWN_ROUTES_WHAT " %s", route.table_id,
                 CIDR_TEXT(&route.destination));
    }
}

/*
 * Report that the tables in route_tables do not exist. A monitor merely reports the resource as
 * degraded, because the ids may be mistyped while clients still reach the service. A start reports
 * a configuration error for all nodes, because AWS never reuses an id.
 */
static int
report_no_table(struct ocf_ctx *ctx, struct err *e)
{
    if (is_monitor(ctx)) {
        const struct link l = {.fit = LINK_DRIFTED, .manual = true, .index = FAULT_NO_TABLE};

        link_add(ctx, &l, "%s", e->text);
        return 0;
    }
    e->code = -ERR_PARAM;
    e->may_be_stale = true;
    return err_prefix(e, "route_tables");
}

/* Read the tables that route_tables names. Deleted ones may be skipped, if any is left. */
static int
read_named_tables(struct ocf_ctx *ctx, struct ec2_table_query query, struct ec2_route_tables *ret,
                  struct err *e)
{
    struct route_table_vip *p = ctx->params;
    int rc = ec2_describe_route_tables(&ctx->client.session, &query, ret, ctx->deadline, e);

    p->no_table = (struct err){};
    if (rc != -ERR_NOT_FOUND || query.n_ids == 1 || !may_skip_table(ctx)) {
        return rc;
    }
    p->no_table = *e;
    *e = (struct err){};
    query.skips_deleted = true;
    TRY(ec2_describe_route_tables(&ctx->client.session, &query, ret, ctx->deadline, e));
    if (ret->n == 0) {
        *e = p->no_table;
    }
    return e->code;
}

/* Add a link for each named table that EC2 has not returned, so that a monitor is degraded. */
static void
add_deleted_tables(struct ocf_ctx *ctx, const struct ec2_route_tables *found)
{
    const struct route_table_vip *p = ctx->params;
    const struct link l = {.fit = LINK_MISSING,
                           .advice = "correct route_tables",
                           .manual = true,
                           .clients = CLIENTS_UNKNOWN};

    for (size_t i = 0; i < p->route_tables.n; i++) {
        size_t k = 0;

        while (k < found->n && strcmp(found->tables[k].id, p->route_tables.items[i]) != 0) {
            k++;
        }
        if (k == found->n) {
            link_add(ctx, &l, "the route table %s does not exist", p->route_tables.items[i]);
        }
    }
}

/* Search the VPC for the routes, and leave out foreign ones. Returns 0, READ_BY_ID or an error. */
static int
find_own_routes(struct ocf_ctx *ctx, const struct ec2_table_query *query,
                struct ec2_route_tables *ret, struct err *e)
{
    struct route_table_vip *p = ctx->params;
    int rc = known_ids_read_tables(ctx, *query, ret, e);
    const struct foreign_routes_input input = {.session = &ctx->client.session,
                                               .deadline = ctx->deadline,
                                               .nic = &p->nic,
                                               .addresses = &p->vip.addresses,
                                               .is_read_by_id = rc == READ_BY_ID};

    return rc < 0 ? rc : foreign_routes_separate(ctx, &p->foreign, &input, ret, e);
}

static int
read_routes(struct ocf_ctx *ctx, struct err *e)
{
    struct route_table_vip *p = ctx->params;
    struct param_addresses destinations = p->vip.addresses;
    struct ec2_table_query query = {.vpc_id = p->nic.vpc_id,
                                    .ids = p->route_tables.items,
                                    .n_ids = p->route_tables.n,
                                    .destinations = destinations.items};
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables tables = {};
    OCF_BUF struct buf found = KNOWN_ROUTES_EMPTY;
    struct aws_session *aws = nullptr;
    int rc = 0;

    for (size_t i = 0; i < p->cidr_routes.n && destinations.n < PARAM_LIST_MAX; i++) {
        destinations.items[destinations.n++] = p->cidr_routes.items[i];
    }
    query.n_destinations = destinations.n;
    TRY(ocf_nic(ctx, p->vip.interface, &p->nic, e));
    TRY(ocf_aws(ctx, &aws, e));
    rc = query.n_ids > 0 ? read_named_tables(ctx, query, &tables, e)
                         : find_own_routes(ctx, &query, &tables, e);
    if (rc < 0) {
        return rc == -ERR_NOT_FOUND ? report_no_table(ctx, e) : rc;
    }
    for (size_t i = 0; i < destinations.n; i++) {
        add_routes(ctx, &tables, &destinations.items[i], &found);
    }
    if (p->no_table.code < 0 && is_monitor(ctx)) {
        add_deleted_tables(ctx, &tables);
    }
    if (rc == READ_BY_ID && route_tables_check(ctx, e) < 0) {
        return known_ids_await_list(ctx, e);
    }
    if (p->route_tables.n == 0) {
        add_lost_routes(ctx, p->nic.eni_id, &found, &destinations);
    } else if (ctx->operation == OCF_OP_START || ctx->operation == OCF_OP_RELOAD) {
        known_routes_forget(ctx); /* the parameter says which tables need the routes */
    }
    if (ctx->operation == OCF_OP_VALIDATE) {
        ec2_route_tables_done(&p->tables);
        p->tables = tables;
        tables = (struct ec2_route_tables){};
    }
    return 0;
}

const struct link_ops route_table_links = {.read = read_routes,
                                           .call = route_call,
                                           .settle = route_settle,
                                           .is_held = route_is_held,
                                           .plural = "routes"};

static int
report_no_route(const struct link *l, struct err *e)
{
    (void)err_set(e, ERR_PARAM, "no route to %s in %s", CIDR_TEXT(&l->address),
                  l->container[0] == '\0' ? "any route table of the VPC" : l->container);
    e->may_be_stale = true;
    return route_advise_creation(e, "", l);
}

static int
report_only_foreign(const struct link *l, struct err *e)
{
    (void)err_set(e, ERR_CONFLICT, "%s", l->text);
    e->may_be_stale = true;
    return err_advise(e, FOREIGN_ADVICE);
}

int
route_tables_check(const struct ocf_ctx *ctx, struct err *e)
{
    for (size_t i = 0; i < ctx->links.n; i++) {
        if (ctx->links.items[i].index == FAULT_NO_ROUTE) {
            return report_no_route(&ctx->links.items[i], e);
        }
        if (ctx->links.items[i].index == FAULT_FOREIGN) {
            return report_only_foreign(&ctx->links.items[i], e);
        }
        if (ctx->links.items[i].index == FAULT_NO_TABLE) {
            return err_set(e, ERR_CONFLICT,
                           "the route tables could not be read: nothing was written");
        }
    }
    return 0;
}

void
route_tables_warn(const struct ocf_ctx *ctx)
{
    const struct route_table_vip *p = ctx->params;

    if (p->no_table.code < 0) {
        ocf_warn(ctx, OCF_NOT_COMPLETED, &p->no_table);
    }
    for (const struct link *l = ctx->links.items; l < ctx->links.items + ctx->links.n; l++) {
        struct err e = {};

        if (l->is_left && l->manual) {
            (void)report_no_route(l, &e);
            ocf_warn(ctx, OCF_NOT_COMPLETED, &e);
        }
    }
    foreign_routes_warn(ctx, &p->foreign,
                        "set route_tables to only the tables that must lead to the active node");
}

void
route_tables_preflight(struct ocf_ctx *ctx)
{
    size_t n[LINK_MISSING + 1] = {};
    struct err e = {};

    for (size_t i = 0; i < ctx->links.n; i++) {
        const struct link *l = &ctx->links.items[i];

        if (l->index == FAULT_NO_ROUTE) {
            (void)report_no_route(l, &e);
            ocf_finding_error(ctx, &e);
        } else if (l->index == FAULT_FOREIGN) {
            (void)report_only_foreign(l, &e);
            ocf_finding_error(ctx, &e);
        } else if (l->index == FAULT_LOST_ROUTE) {
            route_report_lost(ctx, l);
        } else {
            n[l->fit]++;
        }
    }
    route_tables_warn(ctx);
    if (e.code == 0) {
        OCF_PASSED(ctx, "routes-counted", "here", NUMBER(n[LINK_RIGHT]), "elsewhere",
                   NUMBER(n[LINK_ELSEWHERE] + n[LINK_DRIFTED]), "missing", NUMBER(n[LINK_MISSING]));
    }
}

void
route_tables_check_attachments(struct ocf_ctx *ctx)
{
    const struct route_table_vip *p = ctx->params;
    const struct attachment_subnets_input input = {.session = &ctx->client.session,
                                                   .vpc_id = p->nic.vpc_id,
                                                   .addresses = &p->vip.addresses,
                                                   .tables = &p->tables};

    for (size_t i = 0; i < p->tables.n; i++) {
        const char *gateway = p->tables.tables[i].via_tgw;

        if (gateway[0] != '\0') {
            attachment_subnets_preflight(ctx, &input);
            for (size_t k = 0; k < p->vip.addresses.n; k++) {
                OCF_FINDING(ctx, "gateway-not-checked", "gateway", gateway, "address",
                            CIDR_TEXT(&p->vip.addresses.items[k]), "vpc", p->nic.vpc_id);
            }
            return;
        }
    }
}
