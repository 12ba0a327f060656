/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TOPOLOGY_H
#define OCF_AWS_TOPOLOGY_H

#include "aws/ec2_transit_gateways.h"

/*
 * Find the shortest paths through Transit Gateways (TGWs) and their peerings to one VPC, which is
 * called the destination VPC. The functions have no side effects. If a region did not answer, its
 * struct tgw_region must be empty.
 *
 * A peering has an attachment at each of its two TGWs. If the regions of both TGWs were read, a
 * path uses the peering only if AWS shows both attachments. If only one TGW was read, its
 * attachment is enough.
 */

#define TOPOLOGY_UNREACHABLE SIZE_MAX

struct topology_gateway {
    const char *id;
    const struct tgw_region *region; /* nullptr if the TGW is known only from a peering */
    size_t distance; /* number of TGWs on the path to the destination VPC, including this one */

    /* TGWs that are connected by peerings form a group. */
    const struct topology_gateway *first; /* the group's first TGW; its `region` is never nullptr */
    bool may_have_unseen_peers;           /* the group reaches a region that did not answer */
};

struct topology {
    const char *vpc_id; /* the destination VPC */
    struct topology_gateway *gateways;
    size_t n_gateways;
    /* The first TGW to which the destination VPC is attached, or nullptr if there is none. */
    const struct topology_gateway *attached;
};

/* A step on a path to the destination VPC. */
struct topology_hop {
    const char *target;                     /* the route's target, or nullptr if there is no path */
    const struct topology_gateway *gateway; /* the next TGW, or nullptr on the last step */
    const struct tgw_attachment *entry;     /* the next TGW's attachment, or nullptr if unknown */
};

/*! \brief Return true if any of \p regions has a peering that involves the region \p name. */
bool topology_is_peered(const struct tgw_region *regions, size_t n_regions, const char *name);

/*!
 * \brief Find the shortest paths to the VPC \p vpc_id
 *
 * The result keeps pointers into the arguments. The caller must free its `gateways` array.
 */
struct topology topology_make(const struct tgw_region *regions, size_t n_regions,
                              const char *vpc_id);

/*!
 * \brief Find a TGW by its id
 *
 * The result is never nullptr for a TGW in a route table or an attachment of the regions.
 */
struct topology_gateway *topology_gateway(const struct topology *p, const char *tgw_id);

/*! \brief Return the attachment that connects a VPC or a peer TGW to \p gateway, or nullptr. */
const struct tgw_attachment *topology_attachment(const struct topology_gateway *gateway,
                                                 const char *resource_id);

/*!
 * \brief Find the next hop from a VPC or from a TGW
 *
 * From a VPC, the next hop is the attached TGW that is nearest to the destination VPC, even if no
 * path from that TGW is known. From a TGW, the next hop is the destination VPC if that VPC is
 * attached, and otherwise the nearest peer that has a path. Among equally near hops, the function
 * prefers the current target, then a hop in a region that answered, then the lowest id.
 *
 * \param[in] from_id  id of a VPC or TGW in \p region
 * \param[in] current  current target of the route, or ""
 */
struct topology_hop topology_next_hop(const struct topology *p, const struct tgw_region *region,
                                      const char *from_id, const char *current);

/*! \brief Return true if a path from \p gateway may exist through a region that did not answer. */
bool topology_path_may_exist(const struct topology *p, const struct topology_gateway *gateway);

#endif
