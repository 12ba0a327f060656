/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TOPOLOGY_H
#define OCF_AWS_TOPOLOGY_H

#include "aws/ec2_transit_gateways.h"

/*
 * The shortest paths to one VPC, the destination VPC, through Transit Gateways (TGWs) and their
 * peerings. All functions are pure. A region that did not answer must be empty.
 *
 * A peering has an attachment at each of its two TGWs. It is used if both attachments are known, or
 * if one is known and no region shows the TGW at the other end.
 */

#define TOPOLOGY_UNREACHABLE SIZE_MAX

struct topology_gateway {
    const char *id;
    const struct tgw_region *region; /* NULL: the TGW is known only as the peer of another TGW */
    size_t distance; /* number of TGWs on the path to the destination VPC, including this one */

    /* TGWs that are connected by peerings form a group. */
    const struct topology_gateway *first; /* the first TGW of the group; it has a region */
    bool may_have_unseen_peers;           /* the group extends into a region that did not answer */
};

struct topology {
    const char *vpc_id; /* the destination VPC */
    struct topology_gateway *gateways;
    size_t n_gateways;
    const struct topology_gateway *attached; /* the first TGW of the VPC; NULL: it has none */
};

/* A step on a path to the destination VPC. */
struct topology_hop {
    const char *target;                     /* target that the route must have; NULL: none */
    const struct topology_gateway *gateway; /* the next TGW; NULL: the destination VPC */
    const struct tgw_attachment *entry;     /* where packets enter the next TGW; NULL: unknown */
};

/*! \brief Whether one of the regions shows a peering with an end in the region \p name. */
bool topology_is_peered(const struct tgw_region *regions, size_t n_regions, const char *name);

/*! \brief Find the shortest paths. The result points to the arguments; free it with
 * topology_done(). */
struct topology topology_make(const struct tgw_region *regions, size_t n_regions,
                              const char *vpc_id);

void topology_done(struct topology *p);

/*! \brief Find a TGW by its id. Each TGW that a table or an attachment names is found. */
const struct topology_gateway *topology_gateway(const struct topology *p, const char *tgw_id);

/*! \brief Find the attachment of a VPC or of a peer to a TGW; NULL: there is none. */
const struct tgw_attachment *topology_attachment(const struct topology_gateway *gateway,
                                                 const char *resource_id);

/*!
 * \brief Find the next hop from a VPC or from a TGW
 *
 * From a VPC, this is the nearest TGW to which the VPC is attached, even if no path from that TGW
 * is known. From a TGW, this is the destination VPC, or else the nearest peer that has a path.
 * Among equally near hops, the current one is preferred, then one in a region that answered, then
 * the one with the lowest id.
 *
 * \param[in] from_id  id of a VPC or TGW in \p region
 * \param[in] current  current target of the route; "": none
 */
struct topology_hop topology_next_hop(const struct topology *p, const struct tgw_region *region,
                                      const char *from_id, const char *current);

/*! \brief Whether a TGW without a known path may have one through regions that did not answer. */
bool topology_path_may_exist(const struct topology *p, const struct topology_gateway *gateway);

#endif
