/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read the routes of VPCs, and read and change network interfaces. This file also has the
 * pagination functions, ec2_pages_*(), which other EC2 describe calls use.
 */
#include "aws/ec2.h"

#include "base/array.h"
#include "base/text.h"

#include <stdio.h>
#include <sys/param.h>

constexpr int ROUTES_MAX = 1200; /* routes per table (AWS allows at most 1000) */
/* Maximum number of destinations in a filter; EC2 accepts 200. */
constexpr int DESTINATION_MAX = 64;
constexpr int PAGE_DIVISOR = 5; /* divide the page size by this if an answer is too big */

const struct aws_service ec2_service = {
    .prefix = "ec2", .env_name = "EC2", .version = "2016-11-15"};

void
ec2_add_filter(struct aws_call *c, unsigned number, const char *name, const char *value)
{
    aws_call_param(c, name, "Filter.%u.Name", number);
    aws_call_param(c, value, "Filter.%u.Value.1", number);
}

void
ec2_ids_add(struct ec2_ids *ids, const char *id)
{
    bool is_new = id[0] != '\0';

    for (size_t i = 0; is_new && i < ids->n; i++) {
        is_new = strcmp(ids->items[i], id) != 0;
    }
    if (is_new) {
        ids->items = must_have(reallocarray(ids->items, ids->n + 1, AWS_ID_MAX));
        (void)snprintf(ids->items[ids->n++], AWS_ID_MAX, "%s", id);
    }
}

void
ec2_ids_done(struct ec2_ids *ids)
{
    free(ids->items);
    *ids = (struct ec2_ids){};
}

bool
ec2_may_answer_by_id(int code)
{
    return err_class(code) == ERR_CLASS_TRANSIENT || err_class(code) == ERR_CLASS_THROTTLED ||
           code == -ERR_DEADLINE;
}

void
ec2_route_tables_done(struct ec2_route_tables *t)
{
    for (size_t i = 0; i < t->n; i++) {
        free(t->tables[i].routes);
        ec2_ids_done(&t->tables[i].subnets);
    }
    free(t->tables);
    *t = (struct ec2_route_tables){};
}

bool
ec2_copy_id(const struct xml_node *item, const char *name, const char *prefix, char ret[AWS_ID_MAX])
{
    const char *id = xml_text(item, name);

    if (id == nullptr || !resource_id_is(id, prefix)) {
        return false;
    }
    (void)snprintf(ret, AWS_ID_MAX, "%s", id);
    return true;
}

const struct ec2_route_table *
ec2_table_of_subnet(const struct ec2_route_tables *all, const char *subnet_id)
{
    const struct ec2_route_table *main_table = nullptr;

    for (size_t i = 0; i < all->n; i++) {
        const struct ec2_route_table *t = &all->tables[i];

        for (size_t k = 0; k < t->subnets.n; k++) {
            if (strcmp(t->subnets.items[k], subnet_id) == 0) {
                return t;
            }
        }
        main_table = t->is_main ? t : main_table;
    }
    return main_table;
}

const struct ec2_route *
ec2_find_route(const struct ec2_route_table *t, const struct addr *destination)
{
    for (size_t i = 0; i < t->n_routes; i++) {
        if (addr_equal(&t->routes[i].destination, destination)) {
            return &t->routes[i];
        }
    }
    return nullptr;
}

const struct ec2_route *
ec2_lookup_route(const struct ec2_route_table *t, const struct addr *address)
{
    const struct ec2_route *best = nullptr;

    for (size_t i = 0; i < t->n_routes; i++) {
        const struct ec2_route *r = &t->routes[i];

        if (addr_contains(&r->destination, address) &&
            (best == nullptr || r->destination.prefix_len > best->destination.prefix_len)) {
            best = r;
        }
    }
    return best;
}

/*
 * Return true if EC2 can filter the tables by destination. This works only if all destinations are
 * of one address family, because IPv4 and IPv6 have separate filters, and EC2 returns only the
 * tables that match every filter.
 */
static bool
can_filter_by_destination(const struct ec2_table_query *q)
{
    for (size_t i = 1; i < q->n_destinations; i++) {
        if (q->destinations[i].family != q->destinations[0].family) {
            return false;
        }
    }
    return q->n_destinations > 0 && q->n_destinations <= DESTINATION_MAX;
}

static void
add_filters(struct aws_call *c, const struct ec2_table_query *q)
{
    unsigned n = 0;

    if (q->vpc_id != nullptr) {
        ec2_add_filter(c, ++n, "vpc-id", q->vpc_id);
    }
    if (q->subnet_id != nullptr && q->subnet_id[0] == '\0') {
        ec2_add_filter(c, ++n, "association.main", "true");
    } else if (q->subnet_id != nullptr) {
        ec2_add_filter(c, ++n, "association.subnet-id", q->subnet_id);
    }
    if (!can_filter_by_destination(q)) {
        return;
    }
    ec2_add_filter(c, ++n,
                   q->destinations[0].family == AF_INET ? "route.destination-cidr-block"
                                                        : "route.destination-ipv6-cidr-block",
                   CIDR_TEXT(&q->destinations[0]));
    for (size_t i = 1; i < q->n_destinations; i++) {
        aws_call_param(c, CIDR_TEXT(&q->destinations[i]), "Filter.%u.Value.%zu", n, i + 1);
    }
}

/*
 * Returns the id or ARN of a route's target. A route to an instance names both the instance and its
 * ENI; the id of the ENI is returned in that case.
 */
static const char *
target_of(const struct xml_node *route)
{
    static const char *const names[] = {"networkInterfaceId",
                                        "transitGatewayId",
                                        "gatewayId",
                                        "natGatewayId",
                                        "vpcPeeringConnectionId",
                                        "localGatewayId",
                                        "carrierGatewayId",
                                        "egressOnlyInternetGatewayId",
                                        "coreNetworkArn",
                                        "odbNetworkArn",
                                        "instanceId"};

    for (size_t i = 0; i < ARRAY_LEN(names); i++) {
        const char *text = xml_text(route, names[i]);

        if (text != nullptr && *text != '\0') {
            return text;
        }
    }
    return "";
}

/*
 * Read a route from an item of a routeSet. Returns false when the query does not select the route.
 */
static bool
take_route(const struct xml_node *n, const struct ec2_table_query *q, struct ec2_route *ret)
{
    const char *destination = xml_text(n, "destinationCidrBlock");
    const char *origin = xml_text(n, "origin");

    if (destination == nullptr) {
        destination = xml_text(n, "destinationIpv6CidrBlock");
    }
    ret->blackhole = !xml_is(n, "state", "active");
    ret->propagated = origin != nullptr && strcmp(origin, "CreateRoute") != 0 &&
                      strcmp(origin, "CreateRouteTable") != 0;
    (void)snprintf(ret->target, sizeof(ret->target), "%s", target_of(n));
    (void)!ec2_copy_id(n, "instanceId", "i", ret->instance_id);
    if (destination == nullptr || !addr_parse_cidr(destination, &ret->destination)) {
        return false;
    }
    if (addr_is_among(&ret->destination, q->destinations, q->n_destinations)) {
        return !ret->propagated;
    }
    return q->every_route || (q->local_only && strcmp(ret->target, "local") == 0);
}

/*
 * Add a route to a table. The new route replaces an existing route to the same destination, but a
 * propagated route does not replace a static route.
 */
static int
add_route(struct ec2_route_table *t, const struct ec2_route *r)
{
    const struct ec2_route *old = ec2_find_route(t, &r->destination);

    if (old == nullptr) {
        return ARRAY_ADD(&t->routes, &t->n_routes, ROUTES_MAX, r);
    }
    if (!r->propagated || old->propagated) {
        t->routes[old - t->routes] = *r;
    }
    return 0;
}

static int
read_routes(const struct xml_node *item, const struct ec2_table_query *q, struct ec2_route_table *t)
{
    for (const struct xml_node *n = xml_first(xml_find(item, "routeSet")); n != nullptr;
         n = xml_next(n)) {
        struct ec2_route r = {.blackhole = false};

        t->has_prefix_lists |= q->every_route && xml_text(n, "destinationPrefixListId") != nullptr;
        if (t->via_tgw[0] == '\0' && !ec2_copy_id(n, "transitGatewayId", "tgw", t->via_tgw)) {
            t->via_tgw[0] = '\0';
        }
        if (t->edge_id[0] == '\0' && !ec2_copy_id(n, "vpcPeeringConnectionId", "pcx", t->edge_id) &&
            !ec2_copy_id(n, "gatewayId", "vgw", t->edge_id)) {
            t->edge_id[0] = '\0';
        }
        if (take_route(n, q, &r)) {
            /* The target is written to state files, which require it to be a single word. */
            TRY(text_is_word(r.target) ? add_route(t, &r) : -ERR_MALFORMED);
        }
    }
    return 0;
}

/* EC2 goes on listing an association for a while after it has ended. */
static void
read_associations(const struct xml_node *item, struct ec2_route_table *t)
{
    for (const struct xml_node *n = xml_first(xml_find(item, "associationSet")); n != nullptr;
         n = xml_next(n)) {
        char subnet_id[AWS_ID_MAX];

        if (xml_text(n, "associationState/state") != nullptr &&
            !xml_is(n, "associationState/state", "associated") &&
            !xml_is(n, "associationState/state", "associating")) {
            continue;
        }
        t->is_main |= xml_is(n, "main", "true");
        if (ec2_copy_id(n, "subnetId", "subnet", subnet_id)) {
            ec2_ids_add(&t->subnets, subnet_id);
        }
    }
}

/*
 * Parse one route table and add it to `all`. If `all` already has this table, add only the routes.
 * If the query selects none of the routes, add the table only if the query names its id.
 */
static int
read_table(const struct xml_node *item, const struct ec2_table_query *q,
           struct ec2_route_tables *all)
{
    const char *owner = xml_text(item, "ownerId");
    struct ec2_route_table t = {};
    int rc = 0;

    if (!ec2_copy_id(item, "routeTableId", "rtb", t.id) ||
        !ec2_copy_id(item, "vpcId", "vpc", t.vpc_id)) {
        return -ERR_MALFORMED;
    }
    for (size_t i = 0; i < all->n; i++) {
        if (strcmp(all->tables[i].id, t.id) == 0) {
            return read_routes(item, q, &all->tables[i]);
        }
    }
    (void)snprintf(t.owner, sizeof(t.owner), "%s", owner == nullptr ? "" : owner);
    rc = read_routes(item, q, &t);
    if (rc == 0 && (t.n_routes > 0 || q->n_ids > 0)) {
        rc = ARRAY_ADD(&all->tables, &all->n, EC2_TABLES_MAX, &t);
    }
    if (rc < 0) {
        free(t.routes);
    } else if (q->with_subnets && t.n_routes > 0) {
        read_associations(item, &all->tables[all->n - 1]);
    }
    return rc;
}

/* A query with many ids is split into several calls. Return the number of ids for the next call. */
static size_t
ids_of_page(const struct ec2_pages *p, size_t n_ids)
{
    return p->n_suspects > 0 ? (p->n_suspects + 1) / 2 : MIN(n_ids - p->n_ids_read, p->size);
}

void
ec2_pages_ask_ids(const struct ec2_pages *p, struct aws_call *c, const char *name,
                  const char (*ids)[AWS_ID_MAX], size_t n_ids)
{
    /* Omit MaxResults: most EC2 Describe calls reject it when ids are given. */
    for (size_t i = 0; i < ids_of_page(p, n_ids); i++) {
        aws_call_param(c, ids[p->n_ids_read + i], "%s.%zu", name, i + 1);
    }
    if (p->token[0] != '\0') {
        aws_call_param(c, p->token, "NextToken");
    }
}

static void
pass_ids(struct ec2_pages *p, size_t n_ids)
{
    size_t n = ids_of_page(p, n_ids);

    p->n_ids_read += n;
    p->n_suspects -= MIN(n, p->n_suspects);
    p->ended = p->n_ids_read == n_ids;
}

int
ec2_pages_next_ids(struct ec2_pages *p, const struct aws_call *c, size_t n_ids, struct err *e)
{
    TRY(ec2_pages_next(p, c, e));
    if (p->ended) {
        pass_ids(p, n_ids);
    }
    return 0;
}

bool
ec2_pages_skip_deleted(struct ec2_pages *p, size_t n_ids, const struct err *e)
{
    if (n_ids == 0 || e->code != -ERR_NOT_FOUND) {
        return false;
    }
    p->token[0] = '\0';
    p->n_suspects = ids_of_page(p, n_ids);
    if (p->n_suspects == 1) {
        pass_ids(p, n_ids);
    }
    return true;
}

void
ec2_init_describe_route_tables(struct aws_call *c, const struct ec2_table_query *q,
                               const struct ec2_pages *pages)
{
    aws_call_init(c, &ec2_service, "DescribeRouteTables");
    c->timeout_ms = q->page_ms;
    if (q->n_ids == 0) {
        add_filters(c, q);
        ec2_pages_ask(pages, c);
    } else {
        ec2_pages_ask_ids(pages, c, "RouteTableId", q->ids, q->n_ids);
    }
}

void
ec2_pages_ask(const struct ec2_pages *p, struct aws_call *c)
{
    char size[16];

    (void)snprintf(size, sizeof(size), "%u", p->size);
    aws_call_param(c, p->size == 0 ? nullptr : size, "MaxResults");
    if (p->token[0] != '\0') {
        aws_call_param(c, p->token, "NextToken");
    }
}

int
ec2_pages_next(struct ec2_pages *p, const struct aws_call *c, struct err *e)
{
    const char *next = xml_text(xml_root(c->answer, nullptr), "nextToken");

    if (next != nullptr && strlen(next) >= EC2_TOKEN_MAX) {
        return aws_invalid_reply(e, ERR_MALFORMED, "%s: nextToken is too long", c->action);
    }
    (void)snprintf(p->token, EC2_TOKEN_MAX, "%s", next == nullptr ? "" : next);
    p->ended = p->token[0] == '\0';
    if (++p->n_read == EC2_PAGES_MAX && !p->ended) {
        return err_set(e, ERR_TOO_BIG, "%s: more than %d pages", c->action, EC2_PAGES_MAX);
    }
    return 0;
}

bool
ec2_pages_begin_again(struct ec2_pages *p, const struct err *e)
{
    unsigned size = p->size / PAGE_DIVISOR;

    if (e->code == -ERR_TOO_BIG && p->size > EC2_PAGE_MIN) {
        *p = EC2_PAGES(size < EC2_PAGE_MIN ? EC2_PAGE_MIN : size);
        return true;
    }
    if (p->token[0] != '\0' && !p->token_refused && e->code == -ERR_REJECTED &&
        strcasestr(e->text, "token") != nullptr) {
        *p = EC2_PAGES(p->size);
        p->token_refused = true;
        return true;
    }
    return false;
}

int
ec2_read_route_tables(const struct aws_call *c, const struct ec2_table_query *q,
                      struct ec2_route_tables *all, struct ec2_pages *pages, struct err *e)
{
    const struct xml_node *set =
        xml_find(xml_root(c->answer, "DescribeRouteTablesResponse"), "routeTableSet");

    if (set == nullptr) {
        return aws_invalid_reply(e, ERR_MALFORMED, "%s: answer has no routeTableSet", c->action);
    }
    for (const struct xml_node *n = xml_first(set); n != nullptr; n = xml_next(n)) {
        int rc = read_table(n, q, all);

        if (rc < 0) {
            return aws_invalid_reply(e, (enum err_code) - rc, "%s: %s", c->action, err_text(rc));
        }
    }
    return ec2_pages_next_ids(pages, c, q->n_ids, e);
}

int
ec2_describe_route_tables(struct aws_session *s, const struct ec2_table_query *query,
                          struct ec2_route_tables *ret, struct deadline d, struct err *e)
{
    struct ec2_pages pages = EC2_PAGES(EC2_TABLES_PAGE);
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables all = {};

    while (!pages.ended) {
        OCF_AWS_CALL struct aws_call c;

        ec2_init_describe_route_tables(&c, query, &pages);
        if (aws_call_all(s, &c, 1, d) == 0) {
            TRY(ec2_read_route_tables(&c, query, &all, &pages, e));
        } else if (!(query->skips_deleted &&
                     ec2_pages_skip_deleted(&pages, query->n_ids, &c.error)) &&
                   !ec2_pages_begin_again(&pages, &c.error)) {
            *e = c.error;
            return e->code;
        }
    }
    *ret = all;
    all = (struct ec2_route_tables){};
    return 0;
}

void
ec2_ask_dry_run(struct aws_call *c, bool dry_run)
{
    if (dry_run) {
        aws_call_param(c, "true", "DryRun");
    }
}

void
ec2_settle_dry_run(struct err *e)
{
    if (strcmp(e->aws_code, "DryRunOperation") == 0) {
        *e = (struct err){};
    }
}

int
ec2_get_source_dest_check(struct aws_session *s, const char *eni_id, bool *ret, struct deadline d,
                          struct err *e)
{
    OCF_AWS_CALL struct aws_call c;
    const struct xml_node *item = nullptr;

    aws_call_init(&c, &ec2_service, "DescribeNetworkInterfaces");
    aws_call_param(&c, eni_id, "NetworkInterfaceId.1");
    TRY(aws_call_one(s, &c, d, e));
    item = xml_find(xml_root(c.answer, "DescribeNetworkInterfacesResponse"),
                    "networkInterfaceSet/item");
    if (!xml_is(item, "networkInterfaceId", eni_id)) {
        return aws_invalid_reply(
            e, ERR_MALFORMED, "DescribeNetworkInterfaces: the answer does not contain %s", eni_id);
    }
    *ret = !xml_is(item, "sourceDestCheck", "false");
    return 0;
}
