/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TESTS_NETWORK_H
#define OCF_AWS_TESTS_NETWORK_H

#include "tests/harness.h"

#include "../plan.h"

/* Regions with Transit Gateways (TGWs) for tests, in arrays of a fixed size. */

constexpr int NETWORK_REGIONS = 6;
constexpr int NETWORK_ATTACHMENTS = 64;
constexpr int NETWORK_TABLES = 12;
constexpr int NETWORK_ROUTES = 4;

struct network {
    struct tgw_region regions[NETWORK_REGIONS];
    size_t n;
    struct tgw_attachment attachments[NETWORK_REGIONS][NETWORK_ATTACHMENTS];
    struct tgw_peering peerings[NETWORK_REGIONS][NETWORK_ATTACHMENTS];
    struct ec2_route_table tables[NETWORK_REGIONS][NETWORK_TABLES];
    struct ec2_route routes[NETWORK_REGIONS][NETWORK_TABLES][NETWORK_ROUTES];
    struct ec2_route_table vpc_tables[NETWORK_REGIONS][NETWORK_TABLES];
    struct ec2_route vpc_routes[NETWORK_REGIONS][NETWORK_TABLES][NETWORK_ROUTES];
};

/*! \brief Add an empty region that answered, and return its index. */
size_t network_add_region(struct network *w, const char *name);

struct tgw_attachment *network_add_attachment(struct network *w, size_t region, const char *id,
                                              const char *tgw_id, const char *resource_id,
                                              const char *table_id);

void network_add_peering(struct network *w, size_t region, const struct tgw_peering *peering);

struct ec2_route_table *network_add_table(struct network *w, size_t region, const char *id,
                                          const char *tgw_id);

struct ec2_route_table *network_add_vpc_table(struct network *w, size_t region, const char *id,
                                              const char *vpc_id);

struct ec2_route *network_add_route(struct ec2_route_table *t, const struct addr *destination,
                                    const char *target);

/* The plan of a resource in a network. The caller sets the addresses, the ENI and its VPC in `t`.
 */
struct network_plan {
    struct ocf_ctx ctx;
    struct takeover t;
};

/*! \brief Make the plan for a node in the first region. Free it with link_clear(). */
void network_make_plan(const struct network *w, struct network_plan *p);

/*! \brief Find a table of a VPC or of a TGW in a region; nullptr: there is none. */
struct ec2_route_table *network_table(const struct tgw_region *r, const char *id);

#endif
