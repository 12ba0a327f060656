/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Make plans for random networks and carry them out. Then follow packets from each client through
 * the route tables, to check that they reach the node on a shortest path. The check shares no code
 * with the plan.
 *
 * OCF_AWS_SEED=N runs only the network of that seed.
 */
#include "network.h"

#include "../plan.h"

#define NETWORKS  4000
#define GATEWAYS  (NETWORK_REGIONS * 3)
#define VPCS      (NETWORK_REGIONS * 3)
#define LINKS     (GATEWAYS * GATEWAYS / 2)
#define STEPS_MAX 100
#define FAR       1000u
#define ENI       "eni-00000001"
#define OTHER_ENI "eni-00000002"

/* A peering: its two TGWs and the attachment on each. */
struct link {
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
    struct link links[LINKS];
    size_t n_links;
    /* In peerings. [0]: over all peerings; [1]: only over those that a reachable region shows. */
    unsigned distance[2][GATEWAYS][GATEWAYS];
    struct addr destinations[3]; /* the last one is not an address of the resource */
    struct tgw_region shown[NETWORK_REGIONS];
    struct route_history lost;
    struct takeover_plan_input in;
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
    unsigned lost; /* for VPC tables without a route */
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

    for (size_t i = 0; i < r->n_tables; i++) {
        if (strcmp(r->tables[i].tgw_id, t->gateway_id[gateway]) == 0 && below(seed, ++n) == 0) {
            table_id = r->tables[i].id;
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
                                             t->gateway_id[gateway], TGW_VPC, vpc_id,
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
                                         new_id(seed, "tgw-attach", id), t->gateway_id[gateway],
                                         TGW_OTHER, "vpn-00000001",
                                         random_table(t, gateway, c->no_table, seed));
        }
    }
}

static void
make_link(struct truth *t, size_t a, size_t b, const struct chances *c, unsigned *seed)
{
    struct link *l = &t->links[t->n_links++];
    struct tgw_peering peering = {0};

    l->gateway[0] = a;
    l->gateway[1] = b;
    (void)new_id(seed, "tgw-attach", l->id[0]);
    memcpy(l->id[1], l->id[0], AWS_ID_MAX);
    if (t->gateway_region[a] == t->gateway_region[b]) {
        (void)new_id(seed, "tgw-attach", l->id[1]);
    }
    for (size_t side = 0; side < 2; side++) {
        size_t gateway = l->gateway[side];

        (void)network_add_attachment(
            &t->w, t->gateway_region[gateway], l->id[side], t->gateway_id[gateway], TGW_PEERING,
            t->gateway_id[l->gateway[1 - side]], random_table(t, gateway, c->no_table, seed));
        (void)snprintf(peering.tgw_id[side], AWS_ID_MAX, "%s", t->gateway_id[gateway]);
        (void)snprintf(peering.region[side], TGW_REGION_MAX, "%s",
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
                network_add_vpc_route(&r->vpc_tables.tables[i], &t->destinations[d],
                                      random_target(t, region, false, "", seed))
                    ->blackhole = chance(seed, c->blackhole);
            }
        }
        for (size_t i = 0; i < r->n_tables; i++) {
            const char *target = random_target(t, region, true, r->tables[i].tgw_id, seed);

            if (chance(seed, c->has_route)) {
                bool propagated = chance(seed, c->propagated);
                bool blackhole = chance(seed, c->blackhole);
                struct tgw_route *route =
                    network_add_route(&r->tables[i], &t->destinations[d],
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
    unsigned(*d)[GATEWAYS] = t->distance[shown ? 1 : 0];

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

/* Choose VPC tables in reachable regions that have lost their route. */
static void
make_lost_routes(struct truth *t, const struct chances *c, unsigned *seed)
{
    for (size_t i = 0; i < t->w.n; i++) {
        const struct tgw_region *r = &t->w.regions[i];

        for (size_t k = 0; !t->unreachable[i] && k < r->vpc_tables.n; k++) {
            const struct ec2_route_table *table = &r->vpc_tables.tables[k];

            if (ec2_find_route(table, &t->destinations[0]) == NULL && chance(seed, c->lost)) {
                route_history_add(&t->lost, r->name, table->id, &t->destinations[0]);
            }
        }
    }
}

/* Set the input of the plan. */
static void
set_input(struct truth *t, bool create)
{
    for (size_t i = 0; i < t->w.n; i++) {
        t->shown[i] = t->w.regions[i];
        t->shown[i].answered = !t->unreachable[i];
    }
    t->in = (struct takeover_plan_input){.regions = t->shown,
                                         .n_regions = t->w.n,
                                         .region = t->w.regions[0].name,
                                         .vpc_id = t->vpc_id[0],
                                         .eni_id = ENI,
                                         .destinations = t->destinations,
                                         .n_destinations = 2,
                                         .create = create,
                                         .lost = &t->lost};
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
                        .unreachable = chance(seed, 40) ? 40 : 0,
                        .lost = chance(seed, 20) ? 30 : 0};
    unsigned n = 1 + below(seed, NETWORK_REGIONS);
    char name[TGW_REGION_MAX];

    *t = (struct truth){0};
    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        assert_true(addr_parse_cidr(texts[i], &t->destinations[i]));
    }
    for (unsigned i = 0; i < n; i++) {
        (void)snprintf(name, sizeof(name), "region-%u", i);
        t->unreachable[network_add_region(&t->w, name)] = i > 0 && chance(seed, c.unreachable);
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
    make_lost_routes(t, &c, seed);
    compute_distances(t, false);
    compute_distances(t, true);
    set_input(t, chance(seed, 50));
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
        if (r->attachments[i].kind == TGW_VPC &&
            strcmp(r->attachments[i].resource_id, vpc_id) == 0 &&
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

static struct tgw_table *
table_of(const struct truth *t, size_t region, const char *id)
{
    const struct tgw_region *r = &t->w.regions[region];

    for (size_t i = 0; i < r->n_tables; i++) {
        if (strcmp(r->tables[i].id, id) == 0) {
            return &r->tables[i];
        }
    }
    return NULL;
}

static struct ec2_route_table *
vpc_table_of(const struct truth *t, size_t region, const char *id)
{
    const struct ec2_route_tables *all = &t->w.regions[region].vpc_tables;

    for (size_t i = 0; i < all->n; i++) {
        if (strcmp(all->tables[i].id, id) == 0) {
            return &all->tables[i];
        }
    }
    return NULL;
}

static struct tgw_route *
route_of(const struct tgw_table *table, const struct addr *d)
{
    for (size_t i = 0; i < table->n_routes; i++) {
        if (addr_equal(&table->routes[i].destination, d)) {
            return &table->routes[i];
        }
    }
    return NULL;
}

static struct ec2_route *
vpc_route_of(const struct ec2_route_table *table, const struct addr *d)
{
    for (size_t i = 0; i < table->n_routes; i++) {
        if (addr_equal(&table->routes[i].destination, d)) {
            return &table->routes[i];
        }
    }
    return NULL;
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
    return NULL;
}

/* The TGW at the other end of a peering attachment, and the attachment at that end. */
static size_t
cross_peering(const struct truth *t, size_t gateway, const char *id,
              const struct tgw_attachment **ret_entry)
{
    for (size_t i = 0; i < t->n_links; i++) {
        const struct link *l = &t->links[i];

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
        const struct ec2_route *r = vpc_route_of(&all->tables[i], d);

        if (r == NULL || !is_of_node(t, 0, &all->tables[i])) {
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
        const struct tgw_table *table = table_of(t, t->gateway_region[gateway], entry->table_id);
        const struct tgw_route *route = table != NULL ? route_of(table, d) : NULL;

        if (t->unreachable[t->gateway_region[gateway]]) {
            walk.end = UNREACHABLE;
            return walk;
        }
        walk.places[walk.n_places++] = entry->id;
        walk.places[walk.n_places++] = entry->table_id[0] != '\0' ? entry->table_id : entry->id;
        if (route == NULL || route->blackhole) {
            return walk;
        }
        walk.propagated |= route->propagated;
        entry = attachment_of(t, gateway, route->attachment_id);
        if (entry == NULL || entry->kind == TGW_OTHER) {
            return walk;
        }
        if (entry->kind == TGW_VPC) {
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
    const struct ec2_route *route = vpc_route_of(table, d);
    struct walk walk = {.end = STUCK, .places = {table->vpc_id}, .n_places = 1};

    for (size_t i = 0; i < r->n_attachments && !route->blackhole; i++) {
        const struct tgw_attachment *a = &r->attachments[i];

        if (a->kind == TGW_VPC && strcmp(a->resource_id, table->vpc_id) == 0 &&
            strcmp(a->tgw_id, route->target) == 0) {
            return walk_from(t, gateway_of(t, a->tgw_id), a, d);
        }
    }
    return walk;
}

/* --- checks of a plan --------------------------------------------------------------------- */

static struct {
    size_t networks;
    size_t clients;
    size_t reached;
    size_t over_several; /* peerings */
    size_t into_unreachable;
    size_t without_path;
    size_t changes;
    size_t creations;
    size_t problems[TAKEOVER_PLAN_NO_PATH + 1];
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
is_right(const struct truth *t, size_t region, const struct tgw_table *table, const char *target)
{
    size_t gateway = gateway_of(t, table->tgw_id);
    const struct tgw_attachment *a = attachment_of(t, gateway, target);
    const struct tgw_attachment *entry = NULL;
    unsigned distance = gateway_distance(t, gateway, true);

    assert_int_equal(region, t->gateway_region[gateway]);
    if (a == NULL || distance == 0) {
        return a != NULL && a->kind == TGW_VPC && strcmp(a->resource_id, t->vpc_id[0]) == 0;
    }
    return a->kind == TGW_PEERING &&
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

/* Check a change, and make it. */
static void
apply_transit(struct truth *t, const struct takeover_plan_change *c)
{
    size_t region = region_of(t, c->region);
    struct tgw_table *table = table_of(t, region, c->table_id);
    struct tgw_route *route = NULL;

    CHECK(table != NULL, "%s", c->table_id);
    route = route_of(table, &c->destination);
    CHECK(c->create == (route == NULL), "%s", c->table_id);
    CHECK(!c->create || t->in.create, "%s", c->table_id);
    if (route == NULL) {
        CHECK(c->seen[0] == '\0', "%s", c->table_id);
        (void)network_add_route(table, &c->destination, c->target);
        seen.creations++;
        return;
    }
    CHECK(!route->propagated, "%s", c->table_id);
    CHECK(strcmp(route->attachment_id, c->seen) == 0, "%s: %s", c->table_id, c->seen);
    CHECK(route->blackhole || !is_right(t, region, table, c->seen), "%s: %s", c->table_id, c->seen);
    (void)snprintf(route->attachment_id, AWS_ID_MAX, "%s", c->target);
    route->blackhole = false;
}

static void
apply_vpc(struct truth *t, const struct takeover_plan_change *c)
{
    size_t region = region_of(t, c->region);
    struct ec2_route_table *table = vpc_table_of(t, region, c->table_id);
    struct ec2_route *route = NULL;

    CHECK(table != NULL && !c->create, "%s", c->table_id);
    route = vpc_route_of(table, &c->destination);
    CHECK(route != NULL && strcmp(route->target, c->seen) == 0, "%s: %s", c->table_id, c->seen);
    CHECK(route->blackhole || !is_right_of_vpc(t, region, table, c->seen), "%s: %s", c->table_id,
          c->seen);
    (void)snprintf(route->target, sizeof(route->target), "%s", c->target);
    route->blackhole = false;
}

static void
apply(struct truth *t, const struct takeover_plan *p)
{
    for (size_t i = 0; i < p->n_changes; i++) {
        const struct takeover_plan_change *c = &p->changes[i];

        CHECK(!addr_equal(&c->destination, &t->destinations[2]), "%s", c->table_id);
        for (size_t k = 0; k < i; k++) {
            CHECK(strcmp(c->table_id, p->changes[k].table_id) != 0 ||
                      !addr_equal(&c->destination, &p->changes[k].destination),
                  "%s twice", c->table_id);
        }
        if (c->transit) {
            apply_transit(t, c);
        } else {
            apply_vpc(t, c);
        }
    }
    seen.changes += p->n_changes;
}

/* Check that each route of a region has the right target, if there is a known path. */
static void
check_routes(const struct truth *t, size_t region, const struct addr *d)
{
    const struct tgw_region *r = &t->w.regions[region];

    for (size_t i = 0; i < r->vpc_tables.n; i++) {
        const struct ec2_route_table *table = &r->vpc_tables.tables[i];
        const struct ec2_route *route = vpc_route_of(table, d);

        if (route != NULL &&
            (is_of_node(t, region, table) || vpc_distance(t, region, table->vpc_id, true) < FAR)) {
            CHECK(!route->blackhole && is_right_of_vpc(t, region, table, route->target), "%s",
                  table->id);
        }
    }
    for (size_t i = 0; i < r->n_tables; i++) {
        const struct tgw_route *route = route_of(&r->tables[i], d);

        if (route != NULL && !route->propagated &&
            gateway_distance(t, gateway_of(t, r->tables[i].tgw_id), true) < FAR) {
            CHECK(!route->blackhole && is_right(t, region, &r->tables[i], route->attachment_id),
                  "%s", r->tables[i].id);
        }
    }
}

static bool
is_of_each_destination(enum takeover_plan_kind kind)
{
    return kind == TAKEOVER_PLAN_NO_NODE_ROUTE || kind == TAKEOVER_PLAN_NO_ROUTE ||
           kind == TAKEOVER_PLAN_PROPAGATED || kind == TAKEOVER_PLAN_LOST_ROUTE;
}

static const struct takeover_plan_problem *
find_problem(const struct takeover_plan *p, const char *object, const struct addr *d)
{
    for (size_t i = 0; i < p->n_problems; i++) {
        const struct takeover_plan_problem *problem = &p->problems[i];

        if (strcmp(problem->object, object) == 0 &&
            (!is_of_each_destination(problem->kind) || addr_equal(&problem->destination, d))) {
            return problem;
        }
    }
    return NULL;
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
is_correct_missing_peering(const struct truth *t, const struct takeover_plan_problem *p)
{
    size_t from = gateway_of(t, p->object);

    for (size_t to = 0; to < t->n_gateways; to++) {
        if (is_attached(t, 0, t->vpc_id[0], to) && strstr(p->text, t->gateway_id[to]) != NULL) {
            return gateway_distance(t, from, false) == FAR && strstr(p->text, p->object) != NULL &&
                   strstr(p->text, p->region) != NULL &&
                   strstr(p->text, t->w.regions[0].name) != NULL;
        }
    }
    return false;
}

static bool
is_correct(const struct truth *t, const struct takeover_plan_problem *p)
{
    size_t region = region_of(t, p->region);
    const struct tgw_table *table = table_of(t, region, p->object);
    const struct tgw_route *route = table != NULL ? route_of(table, &p->destination) : NULL;

    switch (p->kind) {
    case TAKEOVER_PLAN_NO_NODE_ROUTE:
        for (size_t i = 0; i < t->w.regions[0].vpc_tables.n; i++) {
            const struct ec2_route_table *of_vpc = &t->w.regions[0].vpc_tables.tables[i];

            if (is_of_node(t, 0, of_vpc) && vpc_route_of(of_vpc, &p->destination) != NULL) {
                return false;
            }
        }
        return region == 0;
    case TAKEOVER_PLAN_LOST_ROUTE:
        return vpc_route_of(vpc_table_of(t, region, p->object), &p->destination) == NULL;
    case TAKEOVER_PLAN_NO_ROUTE:
        return !t->in.create && table != NULL && route == NULL;
    case TAKEOVER_PLAN_PROPAGATED:
        return route != NULL && route->propagated;
    case TAKEOVER_PLAN_NOT_ATTACHED:
        return !is_attached(t, region, p->object, GATEWAYS);
    case TAKEOVER_PLAN_NOT_ASSOCIATED:
        return is_unassociated(t, region, p->object);
    case TAKEOVER_PLAN_UNREADABLE:
    case TAKEOVER_PLAN_HIDDEN:
        return false;
    case TAKEOVER_PLAN_NO_PATH:
        return is_correct_missing_peering(t, p);
    }
    return false;
}

static void
check_problems(const struct truth *t, const struct takeover_plan *p)
{
    for (size_t i = 0; i < p->n_problems; i++) {
        const struct takeover_plan_problem *a = &p->problems[i];

        CHECK(is_correct(t, a), "%s: %s", a->region, a->text);
        seen.problems[a->kind]++;
        for (size_t k = 0; k < i; k++) {
            const struct takeover_plan_problem *b = &p->problems[k];

            CHECK(a->kind != b->kind || strcmp(a->region, b->region) != 0 ||
                      strcmp(a->object, b->object) != 0 ||
                      (is_of_each_destination(a->kind) &&
                       !addr_equal(&a->destination, &b->destination)),
                  "twice: %s", a->text);
            CHECK(a->kind != TAKEOVER_PLAN_NO_PATH || b->kind != TAKEOVER_PLAN_NO_PATH ||
                      t->distance[1][gateway_of(t, a->object)][gateway_of(t, b->object)] == FAR,
                  "twice: %s / %s", a->text, b->text);
        }
    }
}

/* Whether the plan has a problem for a place on the path of a packet. */
static bool
is_reported(const struct takeover_plan *p, const struct walk *walk, const struct addr *d)
{
    for (size_t i = 0; i < walk->n_places; i++) {
        if (find_problem(p, walk->places[i], d) != NULL) {
            return true;
        }
    }
    return false;
}

/* Whether the plan reports a missing peering for the TGWs that are connected with this one. */
static bool
is_peering_reported(const struct truth *t, const struct takeover_plan *p, size_t gateway)
{
    for (size_t i = 0; i < p->n_problems; i++) {
        if (p->problems[i].kind == TAKEOVER_PLAN_NO_PATH &&
            t->distance[0][gateway][gateway_of(t, p->problems[i].object)] < FAR) {
            return true;
        }
    }
    return false;
}

/* \param[in] distance  of the client, over the peerings that a reachable region shows */
static void
check_client(const struct takeover_plan *p, const char *name, const struct walk *walk,
             unsigned distance, const struct addr *d)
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
check_without_path(const struct truth *t, const struct takeover_plan *p, size_t region,
                   const char *vpc_id)
{
    bool reported = find_problem(p, t->vpc_id[0], &t->destinations[0]) != NULL ||
                    find_problem(p, vpc_id, &t->destinations[0]) != NULL;

    for (size_t gateway = 0; gateway < t->n_gateways; gateway++) {
        reported |= is_attached(t, region, vpc_id, gateway) && is_peering_reported(t, p, gateway);
    }
    CHECK(reported || is_any_region_unreachable(t), "%s has no path, but no problem is reported",
          vpc_id);
}

static void
check_clients(const struct truth *t, const struct takeover_plan *p, size_t region,
              const struct addr *d)
{
    const struct tgw_region *r = &t->w.regions[region];

    for (size_t i = 0; i < r->vpc_tables.n; i++) {
        const struct ec2_route_table *table = &r->vpc_tables.tables[i];
        struct walk walk = {0};

        if (vpc_route_of(table, d) != NULL && !is_of_node(t, region, table)) {
            unsigned distance = vpc_distance(t, region, table->vpc_id, true);

            walk = walk_from_vpc(t, region, table, d);
            check_client(p, table->id, &walk, distance, d);
            if (distance == FAR) {
                check_without_path(t, p, region, table->vpc_id);
            }
        }
    }
    for (size_t i = 0; i < r->n_attachments; i++) {
        const struct tgw_attachment *a = &r->attachments[i];
        const struct tgw_table *table = table_of(t, region, a->table_id);

        if (a->kind == TGW_OTHER && table != NULL && route_of(table, d) != NULL) {
            size_t gateway = gateway_of(t, a->tgw_id);
            struct walk walk = walk_from(t, gateway, a, d);

            check_client(p, a->id, &walk, gateway_distance(t, gateway, true), d);
        }
    }
}

/* Check that a second plan, after the first one was carried out, has no changes. */
static void
check_second_plan(const struct truth *t, const struct takeover_plan *first)
{
    struct takeover_plan p = {0};
    char text[ERR_TEXT_MAX];
    bool here = false;

    assert_int_equal(takeover_plan_make(&t->in, &p), 0);
    CHECK(p.n_changes == 0, "%zu changes, first %s", p.n_changes, p.changes[0].table_id);
    CHECK(p.n_problems == first->n_problems, "%zu and %zu", p.n_problems, first->n_problems);
    CHECK(p.n_dead == 0 && p.n_others == 0, "%zu, %zu", p.n_dead, p.n_others);
    here =
        takeover_plan_others_state(&p, text) == OCF_ACTIVE && takeover_plan_state(&p) == OCF_ACTIVE;
    CHECK(here == (p.n_problems == 0 && !is_any_region_unreachable(t)), "%s / %s", text,
          p.regions[p.own].text);
    takeover_plan_done(&p);
}

static void
check_network(unsigned seed)
{
    static struct truth t;
    unsigned state = seed;
    struct takeover_plan p = {0};

    current_seed = seed;
    make_network(&t, &state);
    assert_int_equal(takeover_plan_make(&t.in, &p), 0);
    apply(&t, &p);
    check_problems(&t, &p);
    for (size_t i = 0; i < t.w.n; i++) {
        for (size_t k = 0; k < t.in.n_destinations && !t.unreachable[i]; k++) {
            check_routes(&t, i, &t.destinations[k]);
            check_clients(&t, &p, i, &t.destinations[k]);
        }
    }
    for (size_t i = 0; i < t.lost.n; i++) {
        CHECK(find_problem(&p, t.lost.items[i].table_id, &t.destinations[0]) != NULL,
              "the lost route of %s is not reported", t.lost.items[i].table_id);
    }
    check_second_plan(&t, &p);
    takeover_plan_done(&p);
    route_history_done(&t.lost);
    seen.networks++;
}

static void
takeover_plan_make_random_networks(void **state)
{
    const char *text = getenv("OCF_AWS_SEED");
    unsigned seed = 0;

    (void)state;
    if (text != NULL) {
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
        assert_true(seen.problems[i] > 100 || i == TAKEOVER_PLAN_UNREADABLE ||
                    i == TAKEOVER_PLAN_HIDDEN);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(takeover_plan_make_random_networks),
    };

    return cmocka_run_group_tests_name("plan_random", tests, NULL, NULL);
}
