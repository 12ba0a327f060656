/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Check that the machines of the node's VPC find a route to the addresses of a resource. */
#include "vip/client_subnets.h"

#include "aws/ec2_hosts.h"
#include "vip/routes.h"

/* `ocf-aws check` gives the whole validation 10 s, and a large VPC has many interfaces. */
constexpr int LIMIT_MS = 3000;

constexpr int TABLES_SHOWN_MAX = 10; /* for each address and kind of finding */
constexpr int SUBNETS_SHOWN_MAX = 5;

struct survey {
    const struct ocf_ctx *ctx;
    const struct client_subnets_input *in;
    struct ec2_route_tables all; /* the tables of the VPC, with all routes and their subnets */
    struct ec2_hosts hosts;
    bool knows_hosts;
};

static void
survey_done(struct survey *s)
{
    ec2_route_tables_done(&s->all);
    ec2_hosts_done(&s->hosts);
}

/* The agent reports a missing route of its own, and a route with a foreign target, in other ways.
 */
static bool
lacks_route(const struct survey *s, const struct ec2_route_table *t, const struct addr *a)
{
    for (size_t i = 0; i < s->ctx->links.n; i++) {
        const struct link *l = &s->ctx->links.items[i];

        if (strcmp(l->container, t->id) == 0 && addr_equal(&l->address, a)) {
            return false;
        }
    }
    return (t->is_main || t->subnets.n > 0) && ec2_find_route(t, a) == nullptr;
}

static bool
is_any_route_lacking(const struct survey *s)
{
    for (size_t i = 0; i < s->all.n; i++) {
        for (size_t k = 0; k < s->in->addresses->n; k++) {
            if (lacks_route(s, &s->all.tables[i], &s->in->addresses->items[k])) {
                return true;
            }
        }
    }
    return false;
}

static bool
is_client(const struct survey *s, const struct ec2_host *h)
{
    for (size_t i = 0; i < s->in->clients->n; i++) {
        if (addr_contains(&s->in->clients->items[i], &h->address)) {
            return true;
        }
    }
    return false;
}

/* Add the subnets of a table that have machines of an address family, or only those with clients.
 */
static void
find_subnets(const struct survey *s, const struct ec2_route_table *t, int family, bool needs_client,
             struct ec2_ids *ret)
{
    for (size_t i = 0; i < s->hosts.n; i++) {
        const struct ec2_host *h = &s->hosts.items[i];

        if (h->address.family == family && (!needs_client || is_client(s, h)) &&
            ec2_table_of_subnet(&s->all, h->subnet_id) == t) {
            ec2_ids_add(ret, h->subnet_id);
        }
    }
}

/* Return the target of a wider route that may bring the packets back into the VPC, or nullptr. */
static const char *
find_detour(const struct ec2_route_table *t, const struct addr *a)
{
    static const char *const dead_ends[] = {"igw", "eigw", "vgw", "pcx"};
    const struct ec2_route *route = ec2_lookup_route(t, a);

    for (size_t i = 0; route != nullptr && i < ARRAY_LEN(dead_ends); i++) {
        if (resource_id_is(route->target, dead_ends[i])) {
            return nullptr;
        }
    }
    return route == nullptr || route->blackhole ? nullptr : route->target;
}

static bool
has_room(const struct survey *s, const char *id, const struct addr *a)
{
    size_t n = 0;

    for (size_t i = 0; i < s->ctx->findings->n; i++) {
        const struct finding *f = &s->ctx->findings->items[i];

        n += finding_is(f, id) && strcmp(finding_get(f, "address"), CIDR_TEXT(a)) == 0;
    }
    return n < TABLES_SHOWN_MAX;
}

/* Whether a finding has the table already, because it has lost the route or serves an attachment.
 */
static bool
is_named(const struct survey *s, const struct ec2_route_table *t, const struct addr *a)
{
    for (size_t i = 0; i < s->ctx->findings->n; i++) {
        const struct finding *f = &s->ctx->findings->items[i];

        if (strcmp(finding_get(f, "table"), t->id) == 0 &&
            strcmp(finding_get(f, "address"), CIDR_TEXT(a)) == 0) {
            return true;
        }
    }
    return false;
}

static void
report(const struct survey *s, const struct ec2_route_table *t, const struct ec2_ids *subnets,
       bool has_clients, const struct addr *a)
{
    OCF_BUF struct buf names = BUF_INIT(MESSAGE_MAX);
    OCF_BUF struct buf command = BUF_INIT(ERR_ADVICE_MAX);
    const char *target = route_find_target(s->in->tables, s->in->vpc_id, a);
    const char *detour = find_detour(t, a);

    /* If no table of the VPC has the route, the agent has reported that. */
    if (subnets->n == 0 || target == nullptr) {
        return;
    }
    for (size_t i = 0; i < subnets->n && i <= SUBNETS_SHOWN_MAX; i++) {
        BUF_CAT(&names, i > 0 ? ", " : "", i < SUBNETS_SHOWN_MAX ? subnets->items[i] : "...");
    }
    route_write_creation(s->in->session->region, t->id, a, target, &command);
    if (!has_clients && !is_named(s, t, a) && has_room(s, "subnets-lack-route", a)) {
        OCF_FINDING(s->ctx, "subnets-lack-route", "table", t->id, "subnets", buf_str(&names),
                    "address", CIDR_TEXT(a), "creation", buf_str(&command));
    } else if (has_clients && detour == nullptr && has_room(s, "clients-lack-route", a)) {
        OCF_FINDING(s->ctx, "clients-lack-route", "table", t->id, "subnets", buf_str(&names),
                    "address", CIDR_TEXT(a), "creation", buf_str(&command));
    } else if (has_clients && detour != nullptr && has_room(s, "clients-take-detour", a)) {
        OCF_FINDING(s->ctx, "clients-take-detour", "table", t->id, "subnets", buf_str(&names),
                    "address", CIDR_TEXT(a), "detour", detour, "creation", buf_str(&command));
    }
}

static void
check_table(const struct survey *s, const struct ec2_route_table *t, const struct addr *a)
{
    OCF_EC2_IDS struct ec2_ids subnets = {};

    find_subnets(s, t, a->family, true, &subnets);
    if (subnets.n > 0) {
        report(s, t, &subnets, true, a);
        return;
    }
    find_subnets(s, t, a->family, false, &subnets);
    report(s, t, s->knows_hosts ? &subnets : &t->subnets, false, a);
}

static int
read_vpc(struct survey *s, struct err *e)
{
    const struct ec2_table_query query = {
        .vpc_id = s->in->vpc_id, .every_route = true, .with_subnets = true};
    const struct deadline d = deadline_cap(s->ctx->deadline, LIMIT_MS);

    TRY(ec2_describe_route_tables(s->in->session, &query, &s->all, d, e));
    if (is_any_route_lacking(s)) {
        TRY(ec2_describe_hosts(s->in->session, s->in->vpc_id, &s->hosts, d, e));
        s->knows_hosts = true;
    }
    return 0;
}

void
client_subnets_preflight(const struct ocf_ctx *ctx, const struct client_subnets_input *in)
{
    OCF_CLEANUP(survey_done) struct survey s = {.ctx = ctx, .in = in};
    struct err e = {};

    if (in->addresses->n > 0 && read_vpc(&s, &e) < 0) {
        OCF_FINDING(ctx, "subnets-not-checked", "vpc", in->vpc_id, "error", e.text);
    }
    for (size_t i = 0; i < s.all.n; i++) {
        for (size_t k = 0; k < in->addresses->n; k++) {
            if (lacks_route(&s, &s.all.tables[i], &in->addresses->items[k])) {
                check_table(&s, &s.all.tables[i], &in->addresses->items[k]);
            }
        }
    }
}
