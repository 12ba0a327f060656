/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_REGION_CACHE_H
#define OCF_AWS_REGION_CACHE_H

#include "aws/ec2_transit_gateways.h"
#include "ocf/agent.h"

/*
 * Each node caches information about the regions of a resource in its state directory, until the
 * next boot. The cache contains:
 *
 *  - The names of the regions. Some regions are found only through the peerings of another region.
 *    The cache lets the agent reach these regions while that other region is down.
 *  - The inventory of each region: its TGW route tables, attachments and peerings, but no routes.
 *    With a cached inventory, a monitor needs only one round trip to read the routes.
 *  - The ids in each region, for a start whose lists fail; see vip/known_ids.h.
 */

constexpr uint64_t REGION_CACHE_MAX_AGE_MS = 300000; /* maximum age of a cached inventory */
constexpr int REGIONS_MAX = 40; /* an upper bound on the regions in an AWS partition */

/*!
 * \brief Return the cached region names. The list is empty if the entry is missing or malformed.
 */
struct param_ids region_cache_get_names(const struct ocf_ctx *ctx);

void region_cache_put_names(const struct ocf_ctx *ctx, const struct param_ids *regions);

/*!
 * \brief Load the cached inventory into \p r, which must be empty
 *
 * \p r stays empty if the cache entry is missing, too old or malformed.
 */
void region_cache_get(const struct ocf_ctx *ctx, struct tgw_region *r);

/*! \brief Cache an inventory that was read from AWS just now. */
void region_cache_put(const struct ocf_ctx *ctx, const struct tgw_region *r);

/*! \brief Remove the cached inventory, so that the next action asks AWS again. */
void region_cache_drop(const struct ocf_ctx *ctx, const struct tgw_region *r);

/*! \brief Remember the ids of a region that was listed just now, with its foreign routes. */
void region_cache_put_ids(const struct ocf_ctx *ctx, const struct tgw_region *r);

/*!
 * \brief In a start, load the ids of a region. Returns false if there are none
 *
 * \param[out] ret  must be empty; free with region_cache_ids_done()
 */
bool region_cache_get_ids(const struct ocf_ctx *ctx, const char *region, struct tgw_ids *ret);

void region_cache_ids_done(struct tgw_ids *ids);

#endif
