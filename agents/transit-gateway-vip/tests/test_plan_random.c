/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Make plans for random networks and carry them out. Then follow packets from each client through
 * the route tables, to check that they reach the node on a shortest path. The check shares no code
 * with the plan.
 *
 * OCF_AWS_SEED=N runs only the network of that seed.
 */
#include "network.h"
#include "ocf/link.h"

constexpr int NETWORKS = 4000;
constexpr int GATEWAYS = NETWORK_REGIONS * 3;
constexpr int VPCS = NETWORK_REGIONS * 3;
constexpr int LINKS = GATEWAYS * GATEWAYS / 2;
constexpr int STEPS_MAX = 100;
constexpr unsigned FAR = 1000;
#define ENI       "eni-00000001"
#define OTHER_ENI "eni-00000002"

/* A peering: its two TGWs and the attachment on each. */
struct peering {
    size_t gateway[2];
    char id[2][AWS_ID_MAX];
};

/* A random network, with the content of its unreachable regions. */
struct truth {
    struct network w;
    bool unreachable[NETWORK_REGIONS];
    char gateway_id[GATEWAYS][AWS_ID_MAX];
    size_t gateway_region[GATEWAYS];
    size_t n_gateways;
    char vpc_id[VPCS][AWS_ID_MAX];
    size_t vpc_region[VPCS];
    size_t n_vpcs;
    struct peering links[LINKS];
    size_t n_links;
    /* In peerings. [0]: over all peerings; [1]: only over those that a reachable region shows. */
    unsigned distance[2][GATEWAYS][GATEWAYS];
    struct addr destinations[3]; /* the last one is not an address of the resource */
    bool create;
};

/* Probabilities in percent. */
struct chances {
    unsigned link;
    unsigned attach;
    unsigned no_table;
    unsigned has_route;
    unsigned propagated;
    unsigned blackhole;
    unsigned unreachable;
};

static unsigned current_seed;

static unsigned
below(unsigned *seed, unsigned n)
{
    return (unsigned)rand_r(seed) % n;
}

static bool
chance(unsigned *seed, unsigned percent)
{
    return below(seed, 100) < percent;
}

/* Fail with the seed of the network. */
#define CHECK(condition, ...)                                                                      \
    do {                                                                                           \
        if (!(condition)) {                                                                        \
            print_error("OCF_AWS_SEED=%u: %s: ", current_seed, #condition);                        \
            print_error(__VA_ARGS__);                                                              \
            print_error("\n");                                                                     \
            fail();                                                                                \
        }                                                                                          \
    } while (0)

/* --- networks ------------------------------------------------------------------------------- */

/* Make a unique id. The ids of a kind are in random order. */
static const char *
new_id(unsigned *seed, const char *prefix, char out[AWS_ID_MAX])
{
    static unsigned serial;

    (void)snprintf(out, AWS_ID_MAX, "%s-%04x%04x", prefix, below(seed, 0x10000), ++serial & 0xffff);
    return out;
}

/* The id of a random table of a TGW, or "". */
static const char *
random_table(const struct truth *t, size_t gateway, unsigned no_table, unsigned *seed)
{
    const struct tgw_region *r = &t->w.regions[t->gateway_region[gateway]];
    const char *table_id = "";
    unsigned n = 0;

    for (size_t i = 0; i < r->tgw_tables.n; i++) {
        if (strcmp(r->tgw_tables.tables[i].tgw_id, t->gateway_id[gateway]) == 0 &&
            below(seed, ++n) == 0) {
            table_id = r->tgw_tables.tables[i].id;
        }
    }
    return chance(seed, no_table) ? "" : table_id;
}

static void
make_gateways(struct truth *t, size_t region, unsigned *seed)
{
    unsigned n = 1 + below(seed, 3);
    char table_id[AWS_ID_MAX];

    for (unsigned i = 0; i < n; i++) {
        size_t gateway = t->n_gateways++;
        unsigned n_tables = 1 + below(seed, 3);

        t->gateway_region[gateway] = region;
        (void)new_id(seed, "tgw", t->gateway_id[gateway]);
        for (unsigned k = 0; k < n_tables; k++) {
            (void)network_add_table(&t->w, region, new_id(seed, "tgw-rtb", table_id),
                                    t->gateway_id[gateway]);
        }
    }
}

static void
make_vpcs(struct truth *t, size_t region, const struct chances *c, unsigned *seed)
{
    unsigned n = 1 + below(seed, 3);
    char id[AWS_ID_MAX];

    for (unsigned i = 0; i < n; i++) {
        const char *vpc_id = new_id(seed, "vpc", t->vpc_id[t->n_vpcs]);
        unsigned n_tables = 1 + below(seed, 2);

        t->vpc_region[t->n_vpcs++] = region;
        for (unsigned k = 0; k < n_tables; k++) {
            (void)network_add_vpc_table(&t->w, region, new_id(seed, "rtb", id), vpc_id);
        }
        for (size_t gateway = 0; gateway < t->n_gateways; gateway++) {
            if (t->gateway_region[gateway] == region && chance(seed, c->attach)) {
                (void)network_add_attachment(&t->w, region, new_id(seed, "tgw-attach", id),
                                             t->gateway_id[gateway], vpc_id,
                                             random_table(t, gateway, c->no_table, seed));
            }
        }
    }
}

/* Add a VPN to about one in four TGWs. */
static void
make_vpns(struct truth *t, const struct chances *c, unsigned *seed)
{
    char id[AWS_ID_MAX];

    for (size_t gateway = 0; gateway < t->n_gateways; gateway++) {
        if (chance(seed, 25)) {
            (void)network_add_attachment(&t->w, t->gateway_region[gateway],
                                         new_id(seed, "tgw-attach", id), t->gateway_id[gateway], "",
                                         random_table(t, gateway, c->no_table, seed));
        }
    }
}

static void
make_link(struct truth *t, size_t a, size_t b, const struct chances *c, unsigned *seed)
{
    struct peering *l = &t->links[t->n_links++];
    struct tgw_peering peering = {};

    l->gateway[0] = a;
    l->gateway[1] = b;
    (void)new_id(seed, "tgw-attach", l->id[0]);
    memcpy(l->id[1], l->id[0], AWS_ID_MAX);
    if (t->gateway_region[a] == t->gateway_region[b]) {
        (void)new_id(seed, "tgw-attach", l->id[1]);
    }
    for (size_t side = 0; side < 2; side++) {
        size_t gateway = l->gateway[side];

        (void)network_add_attachment(&t->w, t->gateway_region[gateway], l->id[side],
                                     t->gateway_id[gateway], t->gateway_id[l->gateway[1 - side]],
                                     random_table(t, gateway, c->no_table, seed));
        (void)snprintf(peering.tgw_id[side], AWS_ID_MAX, "%s", t->gateway_id[gateway]);
        (void)snprintf(peering.region[side], AWS_REGION_MAX, "%s",
                       t->w.regions[t->gateway_region[gateway]].name);
    }
    network_add_peering(&t->w, t->gateway_region[a], &peering);
    if (t->gateway_region[a] != t->gateway_region[b]) {
        network_add_peering(&t->w, t->gateway_region[b], &peering);
    }
}

/* A random target, right or wrong. */
static const char *
random_target(const struct truth *t, size_t region, bool transit, const char *tgw_id,
              unsigned *seed)
{
    const struct tgw_region *r = &t->w.regions[region];
    const char *target = transit ? "tgw-attach-00000000" : OTHER_ENI;
    unsigned n = 0;

    for (size_t i = 0; i < r->n_attachments; i++) {
        const struct tgw_attachment *a = &r->attachments[i];

        if (transit && strcmp(a->tgw_id, tgw_id) == 0 && below(seed, ++n) == 0) {
            target = a->id;
        } else if (!transit && chance(seed, 20)) {
            target = a->tgw_id;
        }
    }
    if (!transit && region == 0 && chance(seed, 50)) {
        target = ENI;
    }
    return target;
}

static void
make_routes(struct truth *t, size_t region, const struct chances *c, unsigned *seed)
{
    struct tgw_region *r = &t->w.regions[region];

    for (size_t d = 0; d < ARRAY_LEN(t->destinations); d++) {
        for (size_t i = 0; i < r->vpc_tables.n; i++) {
            if (chance(seed, c->has_route)) {
                network_add_route(&r->vpc_tables.tables[i], &t->destinations[d],
                                  random_target(t, region, false, "", seed))
                    ->blackhole = chance(seed, c->blackhole);
            }
        }
        for (size_t i = 0; i < r->tgw_tables.n; i++) {
            const char *target =
                random_target(t, region, true, r->tgw_tables.tables[i].tgw_id, seed);

            if (chance(seed, c->has_route)) {
                bool propagated = chance(seed, c->propagated);
                bool blackhole = chance(seed, c->blackhole);
                struct ec2_route *route =
                    network_add_route(&r->tgw_tables.tables[i], &t->destinations[d],
                                      blackhole && !propagated && chance(seed, 50) ? "" : target);

                route->propagated = propagated;
                route->blackhole = blackhole;
            }
        }
    }
}

/* Compute the distances between all TGWs. See struct truth for `shown`. */
static void
compute_distances(struct truth *t, bool shown)
{
    unsigned (*d)[GATEWAYS] = t->distance[shown ? 1 : 0];

    for (size_t a = 0; a < t->n_gateways; a++) {
        for (size_t b = 0; b < t->n_gateways; b++) {
            d[a][b] = a == b ? 0 : FAR;
        }
    }
    for (size_t i = 0; i < t->n_links; i++) {
        size_t a = t->links[i].gateway[0];
        size_t b = t->links[i].gateway[1];

        if (!shown || !t->unreachable[t->gateway_region[a]] ||
            !t->unreachable[t->gateway_region[b]]) {
            d[a][b] = d[b][a] = 1;
        }
    }
    for (size_t k = 0; k < t->n_gateways; k++) {
        for (size_t a = 0; a < t->n_gateways; a++) {
            for (size_t b = 0; b < t->n_gateways; b++) {
                d[a][b] = d[a][k] + d[k][b] < d[a][b] ? d[a][k] + d[k][b] : d[a][b];
            }
        }
    }
}

static void
make_network(struct truth *t, unsigned *seed)
{
    static const char *const texts[] = {"10.1.0.10/32", "2001:db8::10/128", "10.1.0.11/32"};
    static const unsigned links[] = {15, 25, 40, 80};
    struct chances c = {.link = links[below(seed, 4)],
                        .attach = 40 + below(seed, 60),
                        .no_table = chance(seed, 30) ? 15 : 0,
                        .has_route = chance(seed, 40) ? 100 : 50 + below(seed, 50),
                        .propagated = chance(seed, 30) ? 15 : 0,
                        .blackhole = chance(seed, 50) ? 20 : 0,
                        .unreachable = chance(seed, 40) ? 40 : 0};
    unsigned n = 1 + below(seed, NETWORK_REGIONS);
    char name[AWS_REGION_MAX];

    *t = (struct truth){};
    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        assert_true(addr_parse_cidr(texts[i], &t->destinations[i]));
    }
    for (unsigned i = 0; i < n; i++) {
        (void)snprintf(name, sizeof(name), "region-%u", i);
        t->unreachable[network_add_region(&t->w, name)] = i > 0 && chance(seed, c.unreachable);
        t->w.regions[i].answered = !t->unreachable[i];
        make_gateways(t, i, seed);
        make_vpcs(t, i, &c, seed);
    }
    make_vpns(t, &c, seed);
    for (size_t a = 0; a < t->n_gateways; a++) {
        for (size_t b = a + 1; b < t->n_gateways; b++) {
            if (chance(seed, c.link)) {
                make_link(t, a, b, &c, seed);
            }
        }
    }
    for (size_t i = 0; i < t->w.n; i++) {
        make_routes(t, i, &c, seed);
    }
    compute_distances(t, false);
    compute_distances(t, true);
    t->create = chance(seed, 50);
}

/* --- lookups in the network --------------------------------------------------------------- */

static size_t
gateway_of(const struct truth *t, const char *tgw_id)
{
    for (size_t i = 0; i < t->n_gateways; i++) {
        if (strcmp(t->gateway_id[i], tgw_id) == 0) {
            return i;
        }
    }
    CHECK(false, "no gateway %s", tgw_id);
    return 0;
}

static bool
is_attached(const struct truth *t, size_t region, const char *vpc_id, size_t gateway)
{
    const struct tgw_region *r = &t->w.regions[region];

    for (size_t i = 0; i < r->n_attachments; i++) {
        if (strcmp(r->attachments[i].resource_id, vpc_id) == 0 &&
            (gateway == GATEWAYS ||
             strcmp(r->attachments[i].tgw_id, t->gateway_id[gateway]) == 0)) {
            return true;
        }
    }
    return false;
}

/* The number of peerings between a TGW and the node's VPC. */
static unsigned
gateway_distance(const struct truth *t, size_t gateway, bool shown)
{
    unsigned least = FAR;

    for (size_t i = 0; i < t->n_gateways; i++) {
        if (is_attached(t, 0, t->vpc_id[0], i) && t->distance[shown ? 1 : 0][gateway][i] < least) {
            least = t->distance[shown ? 1 : 0][gateway][i];
        }
    }
    return least;
}

static unsigned
vpc_distance(const struct truth *t, size_t region, const char *vpc_id, bool shown)
{
    unsigned least = FAR;

    for (size_t i = 0; i < t->n_gateways; i++) {
        if (is_attached(t, region, vpc_id, i) && gateway_distance(t, i, shown) < least) {
            least = gateway_distance(t, i, shown);
        }
    }
    return least;
}

static const struct ec2_route_table *
table_of(const struct truth *t, size_t region, const char *id)
{
    return network_table(&t->w.regions[region], id);
}

static const struct tgw_attachment *
attachment_of(const struct truth *t, size_t gateway, const char *id)
{
    const struct tgw_region *r = &t->w.regions[t->gateway_region[gateway]];

    for (size_t i = 0; i < r->n_attachments; i++) {
        if (strcmp(r->attachments[i].id, id) == 0 &&
            strcmp(r->attachments[i].tgw_id, t->gateway_id[gateway]) == 0) {
            return &r->attachments[i];
        }
    }
    return nullptr;
}

/* The TGW at the other end of a peering attachment, and the attachment at that end. */
static size_t
cross_peering(const struct truth *t, size_t gateway, const char *id,
              const struct tgw_attachment **ret_entry)
{
    for (size_t i = 0; i < t->n_links; i++) {
        const struct peering *l = &t->links[i];

        for (size_t side = 0; side < 2; side++) {
            if (l->gateway[side] == gateway && strcmp(l->id[side], id) == 0) {
                *ret_entry = attachment_of(t, l->gateway[1 - side], l->id[1 - side]);
                return l->gateway[1 - side];
            }
        }
    }
    CHECK(false, "no peering %s", id);
    return 0;
}

static bool
is_of_node(const struct truth *t, size_t region, const struct ec2_route_table *table)
{
    return region == 0 && strcmp(table->vpc_id, t->vpc_id[0]) == 0;
}

/* --- paths of packets --------------------------------------------------------------------- */

struct walk {
    enum { REACHED, STUCK, UNREACHABLE, ENDLESS } end;
    unsigned hops;                     /* peerings crossed */
    bool propagated;                   /* a propagated route was followed */
    const char *places[3 * STEPS_MAX]; /* tables and attachments on the path */
    size_t n_places;
};

static void
enter_node_vpc(const struct truth *t, struct walk *walk, const struct addr *d)
{
    const struct ec2_route_tables *all = &t->w.regions[0].vpc_tables;
    size_t n = 0;

    walk->places[walk->n_places++] = "";
    for (size_t i = 0; i < all->n; i++) {
        const struct ec2_route *r = ec2_find_route(&all->tables[i], d);

        if (r == nullptr || !is_of_node(t, 0, &all->tables[i])) {
            continue;
        }
        n++;
        if (strcmp(r->target, ENI) != 0 || r->blackhole) {
            walk->end = STUCK;
            return;
        }
    }
    walk->end = n > 0 ? REACHED : STUCK;
}

static struct walk
walk_from(const struct truth *t, size_t gateway, const struct tgw_attachment *entry,
          const struct addr *d)
{
    struct walk walk = {.end = STUCK};

    for (; walk.hops < STEPS_MAX; walk.hops++) {
        const struct ec2_route_table *table =
            table_of(t, t->gateway_region[gateway], entry->table_id);
        const struct ec2_route *route = table != nullptr ? ec2_find_route(table, d) : nullptr;

        if (t->unreachable[t->gateway_region[gateway]]) {
            walk.end = UNREACHABLE;
            return walk;
        }
        walk.places[walk.n_places++] = entry->id;
        walk.places[walk.n_places++] = entry->table_id[0] != '\0' ? entry->table_id : entry->id;
        if (route == nullptr || route->blackhole) {
            return walk;
        }
        walk.propagated |= route->propagated;
        entry = attachment_of(t, gateway, route->target);
        if (entry == nullptr || entry->resource_id[0] == '\0') {
            return walk;
        }
        if (resource_id_is(entry->resource_id, "vpc")) {
            if (strcmp(entry->resource_id, t->vpc_id[0]) == 0) {
                enter_node_vpc(t, &walk, d);
            }
            return walk;
        }
        gateway = cross_peering(t, gateway, entry->id, &entry);
    }
    walk.end = ENDLESS;
    return walk;
}

/* Follow a packet from a VPC. */
static struct walk
walk_from_vpc(const struct truth *t, size_t region, const struct ec2_route_table *table,
              const struct addr *d)
{
    const struct tgw_region *r = &t->w.regions[region];
    const struct ec2_route *route = ec2_find_route(table, d);
    struct walk walk = {.end = STUCK, .places = {table->vpc_id}, .n_places = 1};

    for (size_t i = 0; i < r->n_attachments && !route->blackhole; i++) {
        const struct tgw_attachment *a = &r->attachments[i];

        if (strcmp(a->resource_id, table->vpc_id) == 0 && strcmp(a->tgw_id, route->target) == 0) {
            return walk_from(t, gateway_of(t, a->tgw_id), a, d);
        }
    }
    return walk;
}

/* --- checks of a plan --------------------------------------------------------------------- */

enum kind {
    NO_NODE_ROUTE,
    NO_ROUTE,
    BARRIER,
    PROPAGATED,
    NOT_ATTACHED,
    NOT_ASSOCIATED,
    HIDDEN,
    NO_PATH,
    KINDS
};

/* A problem of a plan, as a user reads it. */
struct problem {
    enum kind kind;
    const char *region;
    char object[AWS_ID_MAX]; /* "": the node's VPC */
    struct addr destination; /* family 0: all destinations */
    char text[MESSAGE_MAX];
};

struct plan {
    struct network_plan made;
    struct problem problems[256];
    size_t n_problems;
};

static struct problem
read_problem(const struct link *l)
{
    static const char *const words[KINDS] = {
        "aws ec2 create-route ",  "lacks the route",    "static blackhole",   "propagated",
        "has no transit gateway", "has no route table", "to another account", "no peering path"};
    const struct err e = plan_problem(l);
    struct problem p = {.region = l->region};

    (void)message_join(e.text, e.advice, p.text, sizeof(p.text));
    while (strstr(p.text, words[p.kind]) == nullptr) {
        CHECK(++p.kind < KINDS, "%s", p.text);
    }
    if (p.kind == HIDDEN) {
        (void)sscanf(e.text, "%*[^(](%39[^)]", p.object);
    } else if (p.kind != NO_NODE_ROUTE) {
        (void)sscanf(e.text, "%39s", p.object);
    }
    if (p.kind <= PROPAGATED) {
        const char *to = strstr(e.text, "to ") + strlen("to ");
        OCF_FREE char *cidr = must_have(strndup(to, strcspn(to, " )")));

        CHECK(addr_parse_cidr(cidr, &p.destination), "%s", p.text);
    }
    return p;
}

static void
make_plan(const struct truth *t, struct plan *p)
{
    struct takeover *in = &p->made.t;

    in->vip.addresses = (struct param_addresses){{t->destinations[0], t->destinations[1]}, .n = 2};
    in->nic = (struct instance_nic){.eni_id = ENI};
    memcpy(in->nic.vpc_id, t->vpc_id[0], AWS_ID_MAX);
    in->routes.create_routes = t->create;
    network_make_plan(&t->w, &p->made);
    p->n_problems = 0;
    for (size_t i = 0; i < p->made.ctx.links.n; i++) {
        if (p->made.ctx.links.items[i].index != 0) {
            assert_true(p->n_problems < ARRAY_LEN(p->problems));
            p->problems[p->n_problems++] = read_problem(&p->made.ctx.links.items[i]);
        }
    }
}

static struct {
    size_t networks;
    size_t clients;
    size_t reached;
    size_t over_several; /* peerings */
    size_t into_unreachable;
    size_t without_path;
    size_t changes;
    size_t creations;
    size_t problems[KINDS];
} seen;

static size_t
region_of(const struct truth *t, const char *name)
{
    for (size_t i = 0; i < t->w.n; i++) {
        if (strcmp(t->w.regions[i].name, name) == 0) {
            CHECK(!t->unreachable[i], "%s is unreachable", name);
            return i;
        }
    }
    CHECK(false, "no region %s", name);
    return 0;
}

/* Whether a route of a TGW has the right target. */
static bool
is_right(const struct truth *t, size_t region, const struct ec2_route_table *table,
         const char *target)
{
    size_t gateway = gateway_of(t, table->tgw_id);
    const struct tgw_attachment *a = attachment_of(t, gateway, target);
    const struct tgw_attachment *entry = nullptr;
    unsigned distance = gateway_distance(t, gateway, true);

    assert_int_equal(region, t->gateway_region[gateway]);
    if (a == nullptr || distance == 0) {
        return a != nullptr && strcmp(a->resource_id, t->vpc_id[0]) == 0;
    }
    return resource_id_is(a->resource_id, "tgw") &&
           gateway_distance(t, cross_peering(t, gateway, target, &entry), true) + 1 == distance;
}

static bool
is_right_of_vpc(const struct truth *t, size_t region, const struct ec2_route_table *table,
                const char *target)
{
    if (is_of_node(t, region, table)) {
        return strcmp(target, ENI) == 0;
    }
    for (size_t gateway = 0; gateway < t->n_gateways; gateway++) {
        if (strcmp(t->gateway_id[gateway], target) == 0) {
            return is_attached(t, region, table->vpc_id, gateway) &&
                   gateway_distance(t, gateway, true) ==
                       vpc_distance(t, region, table->vpc_id, true);
        }
    }
    return false;
}

/* Check a write, and make it. A second write of the same route would find it right. */
static void
apply(struct truth *t, const struct link *l)
{
    size_t region = region_of(t, l->region);
    struct ec2_route_table *table = network_table(&t->w.regions[region], l->container);
    bool transit = resource_id_is(l->container, "tgw-rtb");
    struct ec2_route *route = nullptr;

    CHECK(table != nullptr && !addr_equal(&l->address, &t->destinations[2]), "%s", l->container);
    route = (struct ec2_route *)ec2_find_route(table, &l->address);
    CHECK((l->fit == LINK_MISSING) == (route == nullptr), "%s", l->container);
    seen.changes++;
    if (route == nullptr) {
        CHECK(t->create && transit, "%s", l->container);
        (void)network_add_route(table, &l->address, l->target);
        seen.creations++;
        return;
    }
    CHECK(!route->propagated && !(transit && route->target[0] == '\0'), "%s", l->container);
    CHECK(route->blackhole ||
              !(transit ? is_right : is_right_of_vpc)(t, region, table, route->target),
          "%s: %s", l->container, route->target);
    (void)snprintf(route->target, sizeof(route->target), "%s", l->target);
    route->blackhole = false;
}

/* Check that each route of a region has the right target, if there is a known path. */
static void
check_routes(const struct truth *t, size_t region, const struct addr *d)
{
    const struct tgw_region *r = &t->w.regions[region];

    for (size_t i = 0; i < r->vpc_tables.n; i++) {
        const struct ec2_route_table *table = &r->vpc_tables.tables[i];
        const struct ec2_route *route = ec2_find_route(table, d);

        if (route != nullptr &&
            (is_of_node(t, region, table) || vpc_distance(t, region, table->vpc_id, true) < FAR)) {
            CHECK(!route->blackhole && is_right_of_vpc(t, region, table, route->target), "%s",
                  table->id);
        }
    }
    for (size_t i = 0; i < r->tgw_tables.n; i++) {
        const struct ec2_route *route = ec2_find_route(&r->tgw_tables.tables[i], d);

        if (route != nullptr && !route->propagated && route->target[0] != '\0' &&
            gateway_distance(t, gateway_of(t, r->tgw_tables.tables[i].tgw_id), true) < FAR) {
            CHECK(!route->blackhole && is_right(t, region, &r->tgw_tables.tables[i], route->target),
                  "%s", r->tgw_tables.tables[i].id);
        }
    }
}

static const struct problem *
find_problem(const struct plan *p, const char *object, const struct addr *d)
{
    for (size_t i = 0; i < p->n_problems; i++) {
        const struct problem *problem = &p->problems[i];

        if (strcmp(problem->object, object) == 0 &&
            (problem->destination.family == 0 || addr_equal(&problem->destination, d))) {
            return problem;
        }
    }
    return nullptr;
}

static bool
is_unassociated(const struct truth *t, size_t region, const char *id)
{
    const struct tgw_region *r = &t->w.regions[region];

    for (size_t i = 0; i < r->n_attachments; i++) {
        if (strcmp(r->attachments[i].id, id) == 0 && r->attachments[i].table_id[0] == '\0') {
            return true;
        }
    }
    return false;
}

/* Check that there is no path, and that the problem names both TGWs and their regions. */
static bool
is_correct_missing_peering(const struct truth *t, const struct problem *p)
{
    size_t from = gateway_of(t, p->object);

    for (size_t to = 0; to < t->n_gateways; to++) {
        if (is_attached(t, 0, t->vpc_id[0], to) && strstr(p->text, t->gateway_id[to]) != nullptr) {
            return gateway_distance(t, from, false) == FAR &&
                   strstr(p->text, p->object) != nullptr && strstr(p->text, p->region) != nullptr &&
                   strstr(p->text, t->w.regions[0].name) != nullptr;
        }
    }
    return false;
}

static bool
is_correct(const struct truth *t, const struct problem *p)
{
    size_t region = region_of(t, p->region);
    const struct ec2_route_table *table = table_of(t, region, p->object);
    const struct ec2_route *route =
        table != nullptr ? ec2_find_route(table, &p->destination) : nullptr;

    switch (p->kind) {
    case NO_NODE_ROUTE:
        for (size_t i = 0; i < t->w.regions[0].vpc_tables.n; i++) {
            const struct ec2_route_table *of_vpc = &t->w.regions[0].vpc_tables.tables[i];

            if (is_of_node(t, 0, of_vpc) && ec2_find_route(of_vpc, &p->destination) != nullptr) {
                return false;
            }
        }
        return region == 0;
    case NO_ROUTE:
        return !t->create && table != nullptr && route == nullptr;
    case BARRIER:
        return route != nullptr && route->blackhole && route->target[0] == '\0';
    case PROPAGATED:
        return route != nullptr && route->propagated;
    case NOT_ATTACHED:
        return !is_attached(t, region, p->object, GATEWAYS);
    case NOT_ASSOCIATED:
        return is_unassociated(t, region, p->object);
    case HIDDEN: /* a VPC's route leads to a TGW, but the VPC is attached to none */
        return t->gateway_region[gateway_of(t, p->object)] == region;
    case KINDS:
        return false;
    case NO_PATH:
        return is_correct_missing_peering(t, p);
    }
    return false;
}

static void
check_problems(const struct truth *t, const struct plan *p)
{
    for (size_t i = 0; i < p->n_problems; i++) {
        const struct problem *a = &p->problems[i];

        CHECK(is_correct(t, a), "%s: %s", a->region, a->text);
        seen.problems[a->kind]++;
        for (size_t k = 0; k < i; k++) {
            const struct problem *b = &p->problems[k];

            CHECK(a->kind != b->kind || strcmp(a->region, b->region) != 0 ||
                      strcmp(a->object, b->object) != 0 ||
                      (a->destination.family != 0 && !addr_equal(&a->destination, &b->destination)),
                  "twice: %s", a->text);
            CHECK(a->kind != NO_PATH || b->kind != NO_PATH ||
                      t->distance[1][gateway_of(t, a->object)][gateway_of(t, b->object)] == FAR,
                  "twice: %s / %s", a->text, b->text);
        }
    }
}

/* Whether the plan has a problem for a place on the path of a packet. */
static bool
is_reported(const struct plan *p, const struct walk *walk, const struct addr *d)
{
    for (size_t i = 0; i < walk->n_places; i++) {
        if (find_problem(p, walk->places[i], d) != nullptr) {
            return true;
        }
    }
    return false;
}

/* Whether the plan reports a missing peering for the TGWs that are connected with this one. */
static bool
is_peering_reported(const struct truth *t, const struct plan *p, size_t gateway)
{
    for (size_t i = 0; i < p->n_problems; i++) {
        if (p->problems[i].kind == NO_PATH &&
            t->distance[0][gateway][gateway_of(t, p->problems[i].object)] < FAR) {
            return true;
        }
    }
    return false;
}

/* \param[in] distance  of the client, over the peerings that a reachable region shows */
static void
check_client(const struct plan *p, const char *name, const struct walk *walk, unsigned distance,
             const struct addr *d)
{
    seen.clients++;
    if (walk->end == REACHED) {
        CHECK(distance < FAR, "%s reached without a path", name);
        CHECK(walk->hops == distance || walk->propagated, "%s: %u peerings", name, walk->hops);
        seen.reached++;
        seen.over_several += walk->hops > 1;
    } else if (walk->end == UNREACHABLE) {
        seen.into_unreachable++;
    } else if (distance < FAR) {
        CHECK(is_reported(p, walk, d), "%s: no problem reported, but the path ends at %s", name,
              walk->n_places > 0 ? walk->places[walk->n_places - 1] : "its VPC");
    } else {
        seen.without_path++;
    }
}

static bool
is_any_region_unreachable(const struct truth *t)
{
    bool any = false;

    for (size_t i = 0; i < t->w.n; i++) {
        any |= t->unreachable[i];
    }
    return any;
}

/* Check that the plan reports why a client has no path, unless a region is unreachable. */
static void
check_without_path(const struct truth *t, const struct plan *p, size_t region, const char *vpc_id,
                   const char *target)
{
    bool reported = find_problem(p, target, &t->destinations[0]) != nullptr ||
                    find_problem(p, t->vpc_id[0], &t->destinations[0]) != nullptr ||
                    find_problem(p, vpc_id, &t->destinations[0]) != nullptr;

    for (size_t gateway = 0; gateway < t->n_gateways; gateway++) {
        reported |= is_attached(t, region, vpc_id, gateway) && is_peering_reported(t, p, gateway);
    }
    CHECK(reported || is_any_region_unreachable(t), "%s has no path, but no problem is reported",
          vpc_id);
}

static void
check_clients(const struct truth *t, const struct plan *p, size_t region, const struct addr *d)
{
    const struct tgw_region *r = &t->w.regions[region];

    for (size_t i = 0; i < r->vpc_tables.n; i++) {
        const struct ec2_route_table *table = &r->vpc_tables.tables[i];
        struct walk walk = {};

        if (ec2_find_route(table, d) != nullptr && !is_of_node(t, region, table)) {
            unsigned distance = vpc_distance(t, region, table->vpc_id, true);

            walk = walk_from_vpc(t, region, table, d);
            check_client(p, table->id, &walk, distance, d);
            if (distance == FAR) {
                check_without_path(t, p, region, table->vpc_id, ec2_find_route(table, d)->target);
            }
        }
    }
    for (size_t i = 0; i < r->n_attachments; i++) {
        const struct tgw_attachment *a = &r->attachments[i];
        const struct ec2_route_table *table = table_of(t, region, a->table_id);

        if (a->resource_id[0] == '\0' && table != nullptr && ec2_find_route(table, d) != nullptr) {
            size_t gateway = gateway_of(t, a->tgw_id);
            struct walk walk = walk_from(t, gateway, a, d);

            check_client(p, a->id, &walk, gateway_distance(t, gateway, true), d);
        }
    }
}

/* Check that a second plan, after the first one was carried out, has no writes. */
static void
check_second_plan(const struct truth *t, struct plan *p)
{
    size_t n_problems = p->n_problems;
    struct err why = {};

    make_plan(t, p);
    for (size_t i = 0; i < t->w.n; i++) {
        CHECK(plan_count(&p->made.ctx, &p->made.t.regions[i]).to_write == 0, "region %zu", i);
    }
    CHECK(p->n_problems == n_problems, "%zu and %zu", p->n_problems, n_problems);
    CHECK((link_state(&p->made.ctx, &why) == OCF_ACTIVE) == (n_problems == 0), "%s", why.text);
}

static void
check_network(unsigned seed)
{
    static struct truth t;
    static struct plan p;
    const struct links *links = &p.made.ctx.links;
    unsigned state = seed;

    current_seed = seed;
    make_network(&t, &state);
    make_plan(&t, &p);
    for (size_t i = 0; i < links->n; i++) {
        if (links->items[i].fit != LINK_RIGHT && !links->items[i].manual) {
            apply(&t, &links->items[i]);
        }
    }
    check_problems(&t, &p);
    for (size_t i = 0; i < t.w.n; i++) {
        for (size_t k = 0; k < p.made.t.vip.addresses.n && !t.unreachable[i]; k++) {
            check_routes(&t, i, &t.destinations[k]);
            check_clients(&t, &p, i, &t.destinations[k]);
        }
    }
    check_second_plan(&t, &p);
    link_clear(&p.made.ctx);
    seen.networks++;
}

static void
plan_make_random_networks(void **)
{
    const char *text = getenv("OCF_AWS_SEED");
    unsigned seed = 0;

    if (text != nullptr) {
        assert_int_equal(sscanf(text, "%u", &seed), 1);
        check_network(seed);
        return;
    }
    for (seed = 1; seed <= NETWORKS; seed++) {
        check_network(seed);
    }
    print_message(
        "seeds 1 to %d: %zu clients; %zu reach the node, %zu of them over several peerings; %zu "
        "end in an unreachable region, %zu have no path; %zu changes, %zu of them new routes\n",
        NETWORKS, seen.clients, seen.reached, seen.over_several, seen.into_unreachable,
        seen.without_path, seen.changes, seen.creations);
    assert_true(seen.reached > NETWORKS && seen.over_several > NETWORKS / 4);
    assert_true(seen.into_unreachable > NETWORKS / 8 && seen.without_path > NETWORKS / 4);
    assert_true(seen.creations > NETWORKS / 4);
    for (size_t i = 0; i < ARRAY_LEN(seen.problems); i++) {
        print_message("problems of kind %zu: %zu\n", i, seen.problems[i]);
        assert_true(seen.problems[i] > 100);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(plan_make_random_networks),
    };

    return cmocka_run_group_tests_name("plan_random", tests, nullptr, nullptr);
}
