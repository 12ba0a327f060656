/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Build regions with Transit Gateways and their routes for the tests of the plan. */
#include "network.h"

#include "ocf/link.h"

#define SET(field, text) (void)snprintf((field), sizeof(field), "%s", (text))

size_t
network_add_region(struct network *w, const char *name)
{
    size_t i = w->n++;
    struct tgw_region *r = &w->regions[i];

    assert_true(i < NETWORK_REGIONS);
    *r = (struct tgw_region){.answered = true,
                             .vpc_tables = {.tables = w->vpc_tables[i]},
                             .tgw_tables = {.tables = w->tables[i]},
                             .attachments = w->attachments[i],
                             .peerings = w->peerings[i]};
    SET(r->name, name);
    return i;
}

struct tgw_attachment *
network_add_attachment(struct network *w, size_t region, const char *id, const char *tgw_id,
                       const char *resource_id, const char *table_id)
{
    struct tgw_region *r = &w->regions[region];
    struct tgw_attachment *a = &r->attachments[r->n_attachments++];

    assert_true(r->n_attachments <= NETWORK_ATTACHMENTS);
    *a = (struct tgw_attachment){};
    SET(a->id, id);
    SET(a->tgw_id, tgw_id);
    SET(a->resource_id, resource_id);
    SET(a->table_id, table_id);
    return a;
}

void
network_add_peering(struct network *w, size_t region, const struct tgw_peering *peering)
{
    struct tgw_region *r = &w->regions[region];

    assert_true(r->n_peerings < NETWORK_ATTACHMENTS);
    r->peerings[r->n_peerings++] = *peering;
}

struct ec2_route_table *
network_add_table(struct network *w, size_t region, const char *id, const char *tgw_id)
{
    struct tgw_region *r = &w->regions[region];
    struct ec2_route_table *t = &r->tgw_tables.tables[r->tgw_tables.n];

    assert_true(r->tgw_tables.n < NETWORK_TABLES);
    *t = (struct ec2_route_table){.routes = w->routes[region][r->tgw_tables.n++]};
    SET(t->id, id);
    SET(t->tgw_id, tgw_id);
    return t;
}

struct ec2_route_table *
network_add_vpc_table(struct network *w, size_t region, const char *id, const char *vpc_id)
{
    struct ec2_route_tables *all = &w->regions[region].vpc_tables;
    struct ec2_route_table *t = &all->tables[all->n];

    assert_true(all->n < NETWORK_TABLES);
    *t = (struct ec2_route_table){.routes = w->vpc_routes[region][all->n++]};
    SET(t->id, id);
    SET(t->vpc_id, vpc_id);
    return t;
}

struct ec2_route *
network_add_route(struct ec2_route_table *t, const struct addr *destination, const char *target)
{
    struct ec2_route *r = &t->routes[t->n_routes++];

    assert_true(t->n_routes <= NETWORK_ROUTES);
    *r = (struct ec2_route){.destination = *destination};
    SET(r->target, target);
    return r;
}

void
network_make_plan(const struct network *w, struct network_plan *p)
{
    static const struct link_ops ops = {.plural = "routes"};
    static const struct ocf_agent agent = {.metadata = {.name = "test"}, .links = &ops};

    link_clear(&p->ctx);
    p->ctx = (struct ocf_ctx){
        .agent = &agent, .instance = "vip", .operation = OCF_OP_PROBE, .cache = {.dir_fd = -1}};
    p->t.n_regions = w->n;
    for (size_t i = 0; i < w->n; i++) {
        p->t.regions[i] =
            w->regions[i].answered ? w->regions[i] : (struct tgw_region){.answered = false};
        SET(p->t.regions[i].name, w->regions[i].name);
    }
    plan_make(&p->ctx, &p->t);
}

struct ec2_route_table *
network_table(const struct tgw_region *r, const char *id)
{
    const struct ec2_route_tables *all =
        strncmp(id, "rtb-", 4) == 0 ? &r->vpc_tables : &r->tgw_tables;

    for (size_t i = 0; i < all->n; i++) {
        if (strcmp(all->tables[i].id, id) == 0) {
            return &all->tables[i];
        }
    }
    return nullptr;
}
