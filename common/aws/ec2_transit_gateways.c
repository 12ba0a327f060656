/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read the transit gateways (TGWs) of several regions and their routes, in as few round trips as
 * possible.
 */
#include "aws/ec2_transit_gateways.h"

#include "base/array.h"
#include "base/log.h"

#include <stdio.h>

/* These limits bound the memory used for one region's answers. */
constexpr int TABLES_MAX = 200;       /* tables per region, twice AWS's default quota */
constexpr int ATTACHMENTS_MAX = 5000; /* attachments per region, AWS's quota for one TGW */
constexpr int PEERINGS_MAX = 500;     /* peerings per region, ten times AWS's quota for one TGW */
constexpr int ROUTES_MAX = 64;        /* routes to the queried destinations in one table */
/* Page size (MaxResults) for all lists; AWS accepts 5 to 1,000. */
constexpr int INVENTORY_PAGE = 500;
constexpr int IDS_PAGE = 200; /* ids in one call */

enum list_kind { LIST_VPC_TABLES, LIST_TGW_TABLES, LIST_ATTACHMENTS, LIST_PEERINGS, LIST_ROUTES };

/* A list that is being read from a region, page by page. */
struct list {
    enum list_kind kind;
    struct tgw_region *region;
    const struct addr_list *wanted; /* keep only routes to these addresses, unless nullptr */
    struct ec2_table_query query;   /* for LIST_VPC_TABLES, the query to send */
    struct ec2_route_table *table;  /* for LIST_ROUTES, the table to read */
    struct ec2_ids ids; /* read instead of the list, unless empty; the region owns them */
    struct ec2_pages pages;
    struct err error; /* why the last answer could not be read */
};

/* State of tgw_read_regions(). */
struct reading {
    /* The IPv4 and IPv6 destinations are kept apart, because each family needs its own calls. */
    struct addr_list families[2];
    struct list *lists; /* the lists that still have pages to read */
    size_t n_lists;
    bool one_by_one; /* make one call at a time, because parallel answers took too much memory */
};

void
tgw_region_clear(struct tgw_region *r)
{
    ec2_route_tables_done(&r->vpc_tables);
    ec2_route_tables_done(&r->tgw_tables);
    free(OCF_STEAL(r->attachments));
    free(OCF_STEAL(r->peerings));
    r->n_attachments = 0;
    r->n_peerings = 0;
    r->inventory = TGW_INVENTORY_NONE;
}

struct ec2_route_table *
tgw_find_table(const struct tgw_region *r, const char *id)
{
    const struct ec2_route_tables *all =
        resource_id_is(id, "rtb") ? &r->vpc_tables : &r->tgw_tables;

    for (size_t i = 0; i < all->n; i++) {
        if (strcmp(all->tables[i].id, id) == 0) {
            return &all->tables[i];
        }
    }
    return nullptr;
}

/* --- items of an answer ---------------------------------------------------------------------- */

static int
read_table(const struct xml_node *n, const struct list *l)
{
    struct ec2_route_tables *all = &l->region->tgw_tables;
    struct ec2_route_table t = {};

    if (!xml_is(n, "state", "available")) {
        return 0;
    }
    if (!ec2_copy_id(n, "transitGatewayRouteTableId", "tgw-rtb", t.id) ||
        !ec2_copy_id(n, "transitGatewayId", "tgw", t.tgw_id)) {
        return -ERR_MALFORMED;
    }
    return ARRAY_ADD(&all->tables, &all->n, TABLES_MAX, &t);
}

static int
read_attachment(const struct xml_node *n, const struct list *l)
{
    struct tgw_region *r = l->region;
    const char *owner = xml_text(n, "transitGatewayOwnerId");
    struct tgw_attachment a = {.crosses_accounts =
                                   owner != nullptr && !xml_is(n, "resourceOwnerId", owner)};

    if (!xml_is(n, "state", "available") && !xml_is(n, "state", "modifying")) {
        return 0;
    }
    if (!ec2_copy_id(n, "transitGatewayAttachmentId", "tgw-attach", a.id) ||
        !ec2_copy_id(n, "transitGatewayId", "tgw", a.tgw_id)) {
        return -ERR_MALFORMED;
    }
    if (xml_is(n, "resourceType", "vpc") && !ec2_copy_id(n, "resourceId", "vpc", a.resource_id)) {
        return -ERR_MALFORMED;
    }
    if (xml_is(n, "resourceType", "peering")) {
        /* If the peer is a core network of Cloud WAN and not a TGW, resource_id stays empty. */
        (void)!ec2_copy_id(n, "resourceId", "tgw", a.resource_id);
    }
    if (xml_is(n, "association/state", "associated")) {
        /* If the attachment is associated with a policy table, there is no route table id. */
        (void)!ec2_copy_id(n, "association/transitGatewayRouteTableId", "tgw-rtb", a.table_id);
    }
    return ARRAY_ADD(&r->attachments, &r->n_attachments, ATTACHMENTS_MAX, &a);
}

static int
read_peering(const struct xml_node *n, const struct list *l)
{
    struct tgw_region *r = l->region;
    static const char *const sides[] = {"requesterTgwInfo", "accepterTgwInfo"};
    struct tgw_peering p = {};

    if (!xml_is(n, "state", "available")) {
        return 0;
    }
    for (size_t i = 0; i < ARRAY_LEN(sides); i++) {
        const struct xml_node *side = xml_find(n, sides[i]);
        const char *region = xml_text(side, "region");

        if (xml_text(side, "coreNetworkId") != nullptr) {
            return 0; /* a peering with Cloud WAN, not with another TGW */
        }
        if (!ec2_copy_id(side, "transitGatewayId", "tgw", p.tgw_id[i]) || region == nullptr ||
            !region_name_is_valid(region)) {
            return -ERR_MALFORMED;
        }
        (void)snprintf(p.region[i], sizeof(p.region[i]), "%s", region);
    }
    return ARRAY_ADD(&r->peerings, &r->n_peerings, PEERINGS_MAX, &p);
}

/*
 * Add a TGW route to the list's table. A route from a prefix list cannot be replaced, so it is
 * treated like a propagated route. Only the first attachment of a route is read, because a static
 * route has at most one.
 */
static int
read_route(const struct xml_node *n, const struct list *l)
{
    bool of_prefix_list = xml_text(n, "prefixListId") != nullptr;
    struct ec2_route route = {.propagated = of_prefix_list || !xml_is(n, "type", "static"),
                              .blackhole = xml_is(n, "state", "blackhole")};
    const char *destination = xml_text(n, "destinationCidrBlock");
    const struct xml_node *to = xml_find(n, "transitGatewayAttachments/item");

    if (xml_is(n, "state", "deleting") || xml_is(n, "state", "deleted")) {
        return 0;
    }
    if (destination == nullptr && of_prefix_list) {
        return 0; /* a reference to a prefix list has no destination */
    }
    if (destination == nullptr || !addr_parse_cidr(destination, &route.destination)) {
        return -ERR_MALFORMED;
    }
    if (l->wanted != nullptr && !addr_list_has(l->wanted, &route.destination)) {
        return 0;
    }
    if (to != nullptr &&
        !ec2_copy_id(to, "transitGatewayAttachmentId", "tgw-attach", route.target)) {
        return -ERR_MALFORMED;
    }
    return ARRAY_ADD(&l->table->routes, &l->table->n_routes, ROUTES_MAX, &route);
}

/* --- one page of a list ---------------------------------------------------------------------- */

/*
 * The API action and the parser for each kind of list. LIST_VPC_TABLES has no entry, because ec2.c
 * reads that list.
 */
static const struct {
    const char *action;
    const char *element; /* name of the list in the answer */
    int (*read_item)(const struct xml_node *n, const struct list *l);
    const char *ids_name; /* the parameter for a read by id */
} kinds[] = {
    [LIST_TGW_TABLES] = {"DescribeTransitGatewayRouteTables", "transitGatewayRouteTables",
                         read_table, "TransitGatewayRouteTableIds"},
    [LIST_ATTACHMENTS] = {"DescribeTransitGatewayAttachments", "transitGatewayAttachments",
                          read_attachment, "TransitGatewayAttachmentIds"},
    [LIST_PEERINGS] = {"DescribeTransitGatewayPeeringAttachments",
                       "transitGatewayPeeringAttachments", read_peering,
                       "TransitGatewayAttachmentIds"},
    [LIST_ROUTES] = {"SearchTransitGatewayRoutes", "routeSet", read_route, nullptr},
};

static int
read_items(const struct aws_call *c, const struct list *l, struct err *e)
{
    const struct xml_node *list = xml_find(xml_root(c->answer, nullptr), kinds[l->kind].element);
    int rc = list == nullptr ? -ERR_MALFORMED : 0;

    for (const struct xml_node *n = xml_first(list); rc == 0 && n != nullptr; n = xml_next(n)) {
        rc = kinds[l->kind].read_item(n, l);
    }
    if (rc < 0) {
        return aws_invalid_reply(e, (enum err_code) - rc, "%s: %s", c->action,
                                 kinds[l->kind].element);
    }
    return 0;
}

/* Add the items of an answer to the region, and go on to the next page. `arg` is the list. */
static void
read_page(const struct aws_call *c, void *arg)
{
    struct list *l = arg;

    if (l->kind == LIST_VPC_TABLES) {
        (void)!ec2_read_route_tables(c, &l->query, &l->region->vpc_tables, &l->pages, &l->error);
    } else if (read_items(c, l, &l->error) == 0 &&
               ec2_pages_next_ids(&l->pages, c, l->ids.n, &l->error) == 0 && l->pages.ended &&
               xml_is(xml_root(c->answer, nullptr), "additionalRoutesAvailable", "true")) {
        (void)err_set(&l->error, ERR_TOO_BIG, "%s: more routes than one answer can have",
                      c->action);
    }
}

static void
init_search(struct aws_call *c, const char *table_id, const char *filter,
            const struct addr *destinations, size_t n)
{
    aws_call_init(c, &ec2_service, kinds[LIST_ROUTES].action);
    aws_call_param(c, table_id, "TransitGatewayRouteTableId");
    aws_call_param(c, filter, "Filter.1.Name");
    for (size_t i = 0; i < n; i++) {
        aws_call_param(c, CIDR_TEXT(&destinations[i]), "Filter.1.Value.%zu", i + 1);
    }
}

/* Discard the items read so far. VPC route tables can stay, because ec2.c skips duplicates. */
static void
discard_items(const struct list *l)
{
    if (l->kind == LIST_TGW_TABLES) {
        l->region->tgw_tables.n = 0;
    } else if (l->kind == LIST_ATTACHMENTS) {
        l->region->n_attachments = 0;
    } else if (l->kind == LIST_PEERINGS) {
        l->region->n_peerings = 0;
    }
}

static bool
can_switch_to_ids(const struct list *l)
{
    return l->region->known != nullptr && l->kind != LIST_ROUTES && l->ids.n == 0;
}

/* Replace a list by a read of the known ids. The list ends at once if it has always been empty. */
static void
switch_to_ids(struct list *l)
{
    const struct tgw_ids *known = l->region->known;
    const struct ec2_ids of_kind[LIST_ROUTES + 1] = {[LIST_VPC_TABLES] = known->vpc_tables,
                                                     [LIST_TGW_TABLES] = known->tgw_tables,
                                                     [LIST_ATTACHMENTS] = known->attachments,
                                                     [LIST_PEERINGS] = known->peerings};

    discard_items(l);
    l->ids = of_kind[l->kind];
    l->query.ids = l->ids.items;
    l->query.n_ids = l->ids.n;
    l->pages = EC2_PAGES(l->kind == LIST_VPC_TABLES ? EC2_TABLES_PAGE : IDS_PAGE);
    l->pages.ended = l->ids.n == 0;
}

static void
ask_for_page(struct aws_call *c, struct list *l)
{
    if (l->kind == LIST_VPC_TABLES) {
        ec2_init_describe_route_tables(c, &l->query, &l->pages);
    } else if (l->kind == LIST_ROUTES) {
        init_search(c, l->table->id, "route-search.exact-match", l->wanted->items, l->wanted->n);
        ec2_pages_ask(&l->pages, c);
    } else if (l->ids.n > 0) {
        aws_call_init(c, &ec2_service, kinds[l->kind].action);
        ec2_pages_ask_ids(&l->pages, c, kinds[l->kind].ids_name, l->ids.items, l->ids.n);
    } else {
        aws_call_init(c, &ec2_service, kinds[l->kind].action);
        ec2_add_filter(c, 1, "state", "available");
        ec2_pages_ask(&l->pages, c);
    }
    if (l->kind == LIST_ATTACHMENTS && l->ids.n == 0) {
        aws_call_param(c, "modifying", "Filter.1.Value.2");
    }
    c->session = l->kind == LIST_VPC_TABLES ? l->region->session : l->region->tgw_session;
    c->timeout_ms = l->region->timeout_ms;
    if (c->timeout_ms == 0 && can_switch_to_ids(l)) {
        c->timeout_ms = c->session->attempt_ms;
    }
    c->read = read_page;
    c->arg = l;
}

/*
 * After a failed call, restart a list from its first page if that might help. A list of TGW routes
 * is never restarted, because it covers only a few destinations and is always short.
 */
static bool
begin_again(struct list *l, const struct err *e)
{
    if (l->kind == LIST_ROUTES || !ec2_pages_begin_again(&l->pages, e)) {
        return false;
    }
    discard_items(l);
    return true;
}

/* After a failed call, go on with the known ids if that might help. */
static bool
go_on_by_id(struct list *l, const struct err *e)
{
    bool has_answered = e->code == -ERR_SERVICE || e->code == -ERR_THROTTLED;

    if (can_switch_to_ids(l) && ec2_may_answer_by_id(e->code) &&
        (has_answered || l->region->timeout_ms == 0)) {
        l->region->list_error = *e;
        switch_to_ids(l);
        return true;
    }
    return ec2_pages_skip_deleted(&l->pages, l->ids.n, e);
}

/* --- all regions ----------------------------------------------------------------------------- */

static void
open_list(struct reading *r, struct list l)
{
    if (l.region->list_error.code < 0 && can_switch_to_ids(&l)) {
        switch_to_ids(&l);
    }
    if (!l.pages.ended) {
        ARRAY_PUSH(&r->lists, &r->n_lists, &l);
    }
}

/* Queue a copy of `l` for each address family that has destinations. */
static void
open_for_families(struct reading *r, struct list l)
{
    for (size_t i = 0; i < ARRAY_LEN(r->families); i++) {
        l.wanted = &r->families[i];
        l.query.destinations = l.wanted->items;
        l.query.n_destinations = l.wanted->n;
        if (l.wanted->n > 0) {
            open_list(r, l);
        }
    }
}

static void
open_route_lists(struct reading *r, struct tgw_region *region)
{
    struct list l = {.kind = LIST_ROUTES, .region = region, .pages = EC2_PAGES(INVENTORY_PAGE)};

    for (size_t i = 0; i < region->tgw_tables.n; i++) {
        l.table = &region->tgw_tables.tables[i];
        l.table->n_routes = 0;
        open_for_families(r, l);
    }
}

/*
 * Start to read a region. Its VPC route tables are always read. If the inventory is already known,
 * the TGW routes are read at the same time; otherwise the inventory is read first.
 */
static void
begin_region(struct reading *r, struct tgw_region *region)
{
    struct list l = {.region = region, .pages = EC2_PAGES(INVENTORY_PAGE)};

    region->error = (struct err){};
    ec2_route_tables_done(&region->vpc_tables);
    open_for_families(r, (struct list){.kind = LIST_VPC_TABLES,
                                       .region = region,
                                       .pages = EC2_PAGES(EC2_TABLES_PAGE)});
    if (region->inventory == TGW_INVENTORY_NEW) {
        region->inventory = TGW_INVENTORY_EARLIER;
    }
    if (region->inventory != TGW_INVENTORY_NONE) {
        open_route_lists(r, region);
        return;
    }
    region->inventory = TGW_INVENTORY_NEW;
    for (l.kind = LIST_TGW_TABLES; l.kind <= LIST_PEERINGS; l.kind++) {
        open_list(r, l);
    }
}

/*
 * Read the next page of every list in parallel. If `one_by_one` is set, read only the next page of
 * the first list.
 */
static int
read_pages(struct reading *r, struct aws_session *s, struct deadline d)
{
    size_t n = r->one_by_one ? 1 : r->n_lists;
    OCF_FREE struct aws_call *calls = NEW(struct aws_call, n);
    int rc = 0;

    for (size_t i = 0; i < n; i++) {
        ask_for_page(&calls[i], &r->lists[i]);
    }
    rc = aws_call_all(s, calls, n, d);
    for (size_t i = 0; i < n; i++) {
        struct list *l = &r->lists[i];
        const struct err *e = &calls[i].error;

        if (l->region->error.code == 0 && !begin_again(l, e) && !go_on_by_id(l, e)) {
            if (e->code == -ERR_TOO_BIG && n > 1) {
                r->one_by_one = true;
            } else {
                l->region->error = e->code < 0 ? *e : l->error;
            }
        }
        aws_call_done(&calls[i]);
    }
    return rc == -ERR_CANCELLED ? rc : 0;
}

/*
 * Remove the lists that have been read completely, and all lists of regions that have an error.
 * Once a region's TGW route tables are known, queue the lists of their routes.
 */
static void
close_lists(struct reading *r)
{
    OCF_FREE struct list *before = OCF_STEAL(r->lists);
    size_t n = r->n_lists;

    r->n_lists = 0;
    for (size_t i = 0; i < n; i++) {
        const struct list *l = &before[i];

        if (l->region->error.code == 0 && !l->pages.ended) {
            ARRAY_PUSH(&r->lists, &r->n_lists, l);
        } else if (l->region->error.code == 0 && l->kind == LIST_TGW_TABLES) {
            open_route_lists(r, l->region);
        }
    }
}

/*
 * Of another account's TGW, AWS shows the caller's own attachments, but no tables and no peerings.
 * Remove these attachments, or the TGW would seem to be known and to lead nowhere.
 */
static void
drop_shared_gateways(struct tgw_region *r)
{
    size_t n = 0;

    for (size_t i = 0; i < r->n_attachments; i++) {
        bool is_own = !r->attachments[i].crosses_accounts;

        for (size_t k = 0; !is_own && k < r->tgw_tables.n; k++) {
            is_own = strcmp(r->tgw_tables.tables[k].tgw_id, r->attachments[i].tgw_id) == 0;
        }
        if (is_own) {
            r->attachments[n++] = r->attachments[i];
        }
    }
    r->n_attachments = n;
}

int
tgw_read_regions(struct aws_session *s, struct tgw_region *const *regions, size_t n,
                 const struct addr *destinations, size_t n_destinations, struct deadline d)
{
    struct reading r = {.n_lists = 0};
    int rc = 0;

    for (size_t i = 0; i < n_destinations; i++) {
        struct addr_list *family = &r.families[destinations[i].family == AF_INET ? 0 : 1];

        family->items[family->n++] = destinations[i];
    }
    for (size_t i = 0; i < n; i++) {
        begin_region(&r, regions[i]);
    }
    while (rc == 0 && r.n_lists > 0) {
        rc = read_pages(&r, s, d);
        close_lists(&r);
        for (size_t i = 0; i < n; i++) {
            if (regions[i]->inventory != TGW_INVENTORY_NEW &&
                err_class(regions[i]->error.code) == ERR_CLASS_NOT_FOUND) {
                log_debug("%s: %s; describing it anew", regions[i]->name, regions[i]->error.text);
                tgw_region_clear(regions[i]);
                begin_region(&r, regions[i]);
            }
        }
    }
    for (size_t i = 0; i < n; i++) {
        if (rc < 0) {
            (void)err_of(&regions[i]->error, rc);
        } else if (regions[i]->list_error.code < 0 &&
                   deadline_has_cut_short(d, regions[i]->error.code)) {
            regions[i]->error = regions[i]->list_error;
        }
        regions[i]->answered = regions[i]->error.code == 0;
        if (regions[i]->answered) {
            drop_shared_gateways(regions[i]);
        }
    }
    free(r.lists);
    return rc;
}

int
tgw_lookup_route(const struct tgw_region *r, const char *table_id, const struct addr *address,
                 struct ec2_route *ret, struct deadline d, struct err *e)
{
    OCF_AWS_CALL struct aws_call c;
    struct ec2_route_table found = {.n_routes = 0};
    int rc = 0;

    init_search(&c, table_id, "route-search.longest-prefix-match", address, 1);
    c.timeout_ms = r->timeout_ms;
    TRY(aws_call_one(r->tgw_session, &c, d, e));
    rc = read_items(&c, &(struct list){.kind = LIST_ROUTES, .table = &found}, e);
    if (rc == 0 && found.n_routes == 0) {
        rc = err_set(e, ERR_NOT_FOUND, "%s has no route to %s", table_id, CIDR_TEXT(address));
    } else if (rc == 0) {
        *ret = found.routes[0];
    }
    free(found.routes);
    return rc;
}
