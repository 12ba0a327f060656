/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find the shortest paths to a VPC through Transit Gateways and their peerings. plan.c and
 * return_path.c use the paths to find the right target of a route.
 */
#include "topology.h"

#include "base/array.h"
#include "base/text.h"

bool
topology_is_peered(const struct tgw_region *regions, size_t n_regions, const char *name)
{
    for (const struct tgw_region *r = regions; r < regions + n_regions; r++) {
        for (size_t i = 0; i < r->n_peerings; i++) {
            if (strcmp(r->peerings[i].region[0], name) == 0 ||
                strcmp(r->peerings[i].region[1], name) == 0) {
                return true;
            }
        }
    }
    return false;
}

struct topology_gateway *
topology_gateway(const struct topology *p, const char *tgw_id)
{
    for (size_t i = 0; i < p->n_gateways; i++) {
        if (strcmp(p->gateways[i].id, tgw_id) == 0) {
            return &p->gateways[i];
        }
    }
    return nullptr;
}

const struct tgw_attachment *
topology_attachment(const struct topology_gateway *gateway, const char *resource_id)
{
    for (size_t i = 0; gateway->region != nullptr && i < gateway->region->n_attachments; i++) {
        const struct tgw_attachment *a = &gateway->region->attachments[i];

        if (strcmp(a->resource_id, resource_id) == 0 && strcmp(a->tgw_id, gateway->id) == 0) {
            return a;
        }
    }
    return nullptr;
}

/*
 * Return the TGW at the other end of the peering attachment `a`. Return nullptr if `a` is not a
 * peering attachment, or if the peer's region has answered but does not list this peering.
 */
static struct topology_gateway *
find_peer(const struct topology *p, const struct tgw_attachment *a)
{
    struct topology_gateway *peer = topology_gateway(p, a->resource_id);

    if (peer != nullptr && peer->region != nullptr &&
        topology_attachment(peer, a->tgw_id) == nullptr) {
        return nullptr;
    }
    return peer;
}

/* --- distances and groups -------------------------------------------------------------------- */

/* Add a TGW to the topology, unless it is there already. */
static void
add_gateway(struct topology *p, const char *tgw_id, const struct tgw_region *r)
{
    const struct topology_gateway gateway = {.id = tgw_id, .region = r};

    if (topology_gateway(p, tgw_id) == nullptr) {
        ARRAY_PUSH(&p->gateways, &p->n_gateways, &gateway);
    }
}

/*
 * Return true if the TGW `peer_id` may be in a region that did not answer. The peerings listed in
 * region `r` usually reveal the TGW's region.
 */
static bool
may_be_in_lost_region(const struct tgw_region *regions, size_t n_regions,
                      const struct tgw_region *r, const char *peer_id)
{
    const char *name = nullptr;

    for (size_t i = 0; i < r->n_peerings; i++) {
        for (size_t side = 0; side < 2; side++) {
            if (strcmp(r->peerings[i].tgw_id[side], peer_id) == 0) {
                name = r->peerings[i].region[side];
            }
        }
    }
    for (size_t i = 0; i < n_regions; i++) {
        if (!regions[i].answered && (name == nullptr || strcmp(regions[i].name, name) == 0)) {
            return true;
        }
    }
    return false;
}

static void
add_gateways(struct topology *p, const struct tgw_region *regions, size_t n_regions)
{
    for (const struct tgw_region *r = regions; r < regions + n_regions; r++) {
        for (size_t i = 0; i < r->tgw_tables.n; i++) {
            add_gateway(p, r->tgw_tables.tables[i].tgw_id, r);
        }
        for (size_t i = 0; i < r->n_attachments; i++) {
            add_gateway(p, r->attachments[i].tgw_id, r);
        }
    }
    /* Now add the TGWs that are known only as the other end of a peering. */
    for (const struct tgw_region *r = regions; r < regions + n_regions; r++) {
        for (size_t i = 0; i < r->n_attachments; i++) {
            struct topology_gateway peer = {.id = r->attachments[i].resource_id};

            if (text_begins_with(peer.id, "tgw-") && topology_gateway(p, peer.id) == nullptr) {
                peer.may_have_unseen_peers = may_be_in_lost_region(regions, n_regions, r, peer.id);
                ARRAY_PUSH(&p->gateways, &p->n_gateways, &peer);
            }
        }
    }
}

/* Update a TGW's distance and group from its peer. Returns true if anything has changed. */
static bool
learn_from_peer(struct topology_gateway *gateway, const struct topology_gateway *peer)
{
    const struct topology_gateway before = *gateway;

    if (peer->distance < gateway->distance - 1) {
        gateway->distance = peer->distance + 1;
    }
    if (peer->first < gateway->first) {
        gateway->first = peer->first;
    }
    gateway->may_have_unseen_peers |= peer->may_have_unseen_peers;
    return gateway->distance != before.distance || gateway->first != before.first ||
           gateway->may_have_unseen_peers != before.may_have_unseen_peers;
}

struct topology
topology_make(const struct tgw_region *regions, size_t n_regions, const char *vpc_id)
{
    struct topology p = {.vpc_id = vpc_id};
    bool changed = true;

    add_gateways(&p, regions, n_regions);
    for (size_t i = 0; i < p.n_gateways; i++) {
        struct topology_gateway *gateway = &p.gateways[i];

        gateway->distance =
            topology_attachment(gateway, vpc_id) != nullptr ? 1 : TOPOLOGY_UNREACHABLE;
        gateway->first = gateway;
        if (gateway->distance == 1 && p.attached == nullptr) {
            p.attached = gateway;
        }
    }
    while (changed) {
        changed = false;
        for (const struct tgw_region *r = regions; r < regions + n_regions; r++) {
            for (size_t i = 0; i < r->n_attachments; i++) {
                struct topology_gateway *here = topology_gateway(&p, r->attachments[i].tgw_id);
                struct topology_gateway *there = find_peer(&p, &r->attachments[i]);

                if (there != nullptr) {
                    changed |= learn_from_peer(here, there);
                    changed |= learn_from_peer(there, here);
                }
            }
        }
    }
    return p;
}

bool
topology_path_may_exist(const struct topology *p, const struct topology_gateway *gateway)
{
    for (size_t i = 0; i < p->n_gateways; i++) {
        if (p->gateways[i].distance == 1 && p->gateways[i].may_have_unseen_peers) {
            return gateway->may_have_unseen_peers;
        }
    }
    return false;
}

/* --- the next hop ---------------------------------------------------------------------------- */

/*
 * Return the next hop from the VPC or TGW `from_id` through the attachment `a`. The hop's target is
 * nullptr if this attachment does not lead to the destination VPC.
 */
static struct topology_hop
hop_through(const struct topology *p, const char *from_id, const struct tgw_attachment *a)
{
    const struct topology_gateway *peer = nullptr;

    if (text_begins_with(from_id, "vpc-") && strcmp(a->resource_id, from_id) == 0) {
        return (struct topology_hop){a->tgw_id, topology_gateway(p, a->tgw_id), a};
    }
    if (strcmp(a->tgw_id, from_id) != 0) {
        return (struct topology_hop){};
    }
    if (strcmp(a->resource_id, p->vpc_id) == 0) {
        return (struct topology_hop){.target = a->id};
    }
    peer = find_peer(p, a);
    if (peer == nullptr || peer->distance == TOPOLOGY_UNREACHABLE) {
        return (struct topology_hop){};
    }
    return (struct topology_hop){a->id, peer, topology_attachment(peer, from_id)};
}

static bool
is_better(const struct topology_hop *a, const struct topology_hop *b, const char *current)
{
    size_t a_distance = a->gateway == nullptr ? 0 : a->gateway->distance;
    size_t b_distance = b->gateway == nullptr ? 0 : b->gateway->distance;

    if (a_distance != b_distance) {
        return a_distance < b_distance;
    }
    if (strcmp(a->target, current) == 0 || strcmp(b->target, current) == 0) {
        return strcmp(a->target, current) == 0;
    }
    if ((a->entry == nullptr) != (b->entry == nullptr)) {
        return a->entry != nullptr;
    }
    return strcmp(a->target, b->target) < 0;
}

struct topology_hop
topology_next_hop(const struct topology *p, const struct tgw_region *region, const char *from_id,
                  const char *current)
{
    struct topology_hop best = {};

    for (size_t i = 0; i < region->n_attachments; i++) {
        struct topology_hop hop = hop_through(p, from_id, &region->attachments[i]);

        if (hop.target != nullptr && (best.target == nullptr || is_better(&hop, &best, current))) {
            best = hop;
        }
    }
    return best;
}
