/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Check that replies from this node would reach all clients. The agent never changes the routes to
 * the clients. Those routes are the same for all nodes of a VPC, so the user creates them once.
 */
#include "return_path.h"

#include "base/array.h"
#include "plan.h"
#include "topology.h"
#include "vip/attachment_subnets.h"

#include <stdio.h>

constexpr int CLIENTS_MAX = 256;
constexpr int HOPS_MAX = 16;

/* A reply packet that travels from this node to a network in a client's VPC. */
struct reply {
    struct ocf_ctx *ctx;
    const struct takeover *t;
    char vpc_id[AWS_ID_MAX];
    struct addr network;
    struct addr address;   /* the first address of the network */
    char client[160];      /* "NETWORK of VPC (REGION)", for messages */
    struct topology paths; /* the shortest paths to the client's VPC */
};

struct replies {
    struct reply *items;
    size_t n;
};

/* --- clients --------------------------------------------------------------------------------- */

/*
 * Add a struct reply for a client's network to the list. Skip the network if it is already listed,
 * or if the resource has no address of the same family (IPv4 or IPv6).
 */
static void
add_client(struct ocf_ctx *ctx, const struct takeover *t, const char *region, const char *vpc_id,
           const struct addr *network, struct replies *all)
{
    struct reply reply = {.ctx = ctx, .t = t, .network = *network, .address = *network};
    bool wanted = false;

    reply.address.prefix_len = (uint8_t)(addr_len(network) * 8);
    (void)snprintf(reply.vpc_id, sizeof(reply.vpc_id), "%s", vpc_id);
    (void)snprintf(reply.client, sizeof(reply.client), "%s of %s (%s)", CIDR_TEXT(network), vpc_id,
                   region);
    for (size_t i = 0; i < t->vip.addresses.n; i++) {
        wanted |= t->vip.addresses.items[i].family == network->family;
    }
    for (size_t i = 0; i < all->n; i++) {
        wanted &= strcmp(all->items[i].client, reply.client) != 0;
    }
    if (wanted && all->n < CLIENTS_MAX) {
        ARRAY_PUSH(&all->items, &all->n, &reply);
    }
}

/* Add the clients of a region. The networks of a VPC are the destinations of its local routes. */
static void
find_clients(struct ocf_ctx *ctx, const struct takeover *t, const struct tgw_region *r,
             struct replies *all)
{
    OCF_FREE char (*ids)[AWS_ID_MAX] = must_have(calloc(r->vpc_tables.n + 1, sizeof(*ids)));
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables found = {};
    struct ec2_table_query query = {.ids = ids, .local_only = true};
    struct deadline d = deadline_cap(ctx->deadline, ctx->aws_params->client.api_timeout_ms);
    struct err e = {};

    for (size_t i = 0; i < r->vpc_tables.n; i++) {
        if (r != &t->regions[0] || strcmp(r->vpc_tables.tables[i].vpc_id, t->nic.vpc_id) != 0) {
            memcpy(ids[query.n_ids++], r->vpc_tables.tables[i].id, AWS_ID_MAX);
        }
    }
    if (query.n_ids > 0 && ec2_describe_route_tables(r->session, &query, &found, d, &e) < 0) {
        ocf_finding_of(ctx, r->name, &e);
    }
    for (size_t i = 0; i < found.n; i++) {
        for (size_t k = 0; k < found.tables[i].n_routes; k++) {
            add_client(ctx, t, r->name, found.tables[i].vpc_id,
                       &found.tables[i].routes[k].destination, all);
        }
    }
}

/* --- paths of replies ------------------------------------------------------------------------ */

/*
 * Report that a route table stops the reply, and show how to create the right route. The table
 * belongs to the VPC or TGW `owner_id`.
 */
static void
report_table(const struct reply *reply, const struct tgw_region *r, const char *owner_id,
             const char *table_id, const char *fault)
{
    const struct addr *network = &reply->network;
    const char *target = topology_next_hop(&reply->paths, r, owner_id, "").target;
    struct err e;

    (void)err_set(&e, ERR_CONFLICT, "%s: replies to clients stop at %s (%s to %s)", r->name,
                  table_id, fault, reply->client);
    if (resource_id_is(owner_id, "tgw")) {
        plan_advise_tgw_route(&e, r->name, table_id, network,
                              target == nullptr ? "TGW-ATTACH" : target);
    } else {
        (void)err_advise(&e,
                         "aws ec2 create-route --region %s --route-table-id %s --destination-%s %s "
                         "--transit-gateway-id %s",
                         r->name, table_id,
                         network->family == AF_INET ? "cidr-block" : "ipv6-cidr-block",
                         CIDR_TEXT(network), target == nullptr ? "TGW" : target);
    }
    ocf_finding_error(reply->ctx, &e);
}

/*
 * Follow the reply through the TGW that owns the attachment `entry`. Returns the attachment where
 * the reply enters the next TGW, or nullptr if the check ends here.
 */
static const struct tgw_attachment *
cross_gateway(const struct reply *reply, const struct tgw_attachment *entry)
{
    const struct tgw_region *r = topology_gateway(&reply->paths, entry->tgw_id)->region;
    const struct tgw_attachment *out = nullptr;
    struct ec2_route route = {};
    struct err e = {};
    int rc = 0;

    if (entry->table_id[0] == '\0') {
        /*
         * The attachment has no route table. plan.c has already reported this problem.
         */
        return nullptr;
    }
    rc = tgw_lookup_route(r, entry->table_id, &reply->address, &route, reply->ctx->deadline, &e);
    for (size_t i = 0; i < r->n_attachments; i++) {
        if (strcmp(r->attachments[i].id, route.target) == 0 &&
            strcmp(r->attachments[i].tgw_id, entry->tgw_id) == 0) {
            out = &r->attachments[i];
        }
    }
    if (rc < 0 && rc != -ERR_NOT_FOUND) {
        ocf_finding_of(reply->ctx, r->name, &e);
    } else if (rc < 0 || route.blackhole) {
        report_table(reply, r, entry->tgw_id, entry->table_id,
                     rc < 0 ? "no route" : "a blackhole route");
    } else if (out != nullptr && resource_id_is(out->resource_id, "tgw")) {
        return topology_attachment(topology_gateway(&reply->paths, out->resource_id), out->tgw_id);
    } else if (out != nullptr && strcmp(out->resource_id, reply->vpc_id) == 0) {
        OCF_PASSED(reply->ctx, "replies-arrive", "region", reply->t->regions[0].name, "client",
                   reply->client);
    } else {
        report_table(reply, r, entry->tgw_id, entry->table_id, "a wrong route");
    }
    return nullptr;
}

/* Follow a reply from the route table of the node's subnet to the client. */
static void
follow_reply(const struct reply *reply, const struct ec2_route_table *own)
{
    const struct tgw_region *r = &reply->t->regions[0];
    const struct ec2_route *route = ec2_lookup_route(own, &reply->address);
    bool to_tgw = route != nullptr && resource_id_is(route->target, "tgw");
    const struct topology_gateway *gateway = nullptr;
    const struct tgw_attachment *entry = nullptr;

    if (route != nullptr && !route->blackhole && resource_id_is(route->target, "pcx")) {
        return; /* a VPC peering leads directly to the client */
    }
    if (own->has_prefix_lists && !to_tgw) {
        /* Reading the networks of a prefix list would need another IAM permission. */
        OCF_PASSED(reply->ctx, "replies-skipped", "region", r->name, "table", own->id, "client",
                   reply->client);
        return;
    }
    if (!to_tgw || route->blackhole) {
        report_table(reply, r, reply->t->nic.vpc_id, own->id,
                     route == nullptr ? "no route" : "a wrong route");
        return;
    }
    gateway = topology_gateway(&reply->paths, route->target);
    entry = gateway == nullptr ? nullptr : topology_attachment(gateway, reply->t->nic.vpc_id);
    for (unsigned hops = 0; entry != nullptr && hops < HOPS_MAX; hops++) {
        entry = cross_gateway(reply, entry);
    }
}

void
return_path_check(struct ocf_ctx *ctx, const struct takeover *t)
{
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables own = {};
    struct replies replies = {};
    struct err e = {};

    for (size_t i = 0; t->regions[0].answered && i < t->n_regions; i++) {
        find_clients(ctx, t, &t->regions[i], &replies);
    }
    if (replies.n > 0 && subnet_read_table(t->regions[0].session, t->nic.vpc_id, t->nic.subnet_id,
                                           &own, ctx->deadline, &e) < 0) {
        ocf_finding_of(ctx, t->regions[0].name, &e);
    }
    for (size_t i = 0; own.n > 0 && i < replies.n; i++) {
        struct reply *reply = &replies.items[i];

        reply->paths = topology_make(t->regions, t->n_regions, reply->vpc_id);
        follow_reply(reply, &own.tables[0]);
        free(reply->paths.gateways);
    }
    free(replies.items);
}
