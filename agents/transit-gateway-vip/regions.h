/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_REGIONS_H
#define OCF_AWS_REGIONS_H

#include "deferred.h"
#include "region_cache.h"
#include "vip/foreign_routes.h"
#include "vip/routes.h"
#include "vip/vip.h"

/* A failed write in another region. */
struct failed_write {
    struct deferred_item route;
    struct err error;
};

/* The parameters of transit-gateway-vip, and the state of the current action. */
struct takeover {
    struct aws_params aws;
    struct vip_params vip;
    struct param_ids named_regions; /* if empty, all peered regions are used */
    struct aws_roles tgw_roles;     /* if empty, TGW calls use the usual credentials */
    struct route_params routes;

    struct instance_nic nic;
    struct tgw_region regions[REGIONS_MAX]; /* the first one is this node's region */
    size_t n_regions;
    size_t n_known;       /* number of regions known before this action's first read */
    size_t n_asked;       /* this action has tried to read the first n_asked regions */
    bool distrusts_cache; /* cached inventories are not used */
    struct param_ids cached_regions;
    struct deferred_writes deferred;
    struct foreign_routes foreign; /* regions_read() takes these routes out of the VPC tables */

    /* Per region: true if some route targets are unknown because another region did not answer. */
    bool has_undecided_routes[REGIONS_MAX];
    struct failed_write *failed; /* writes that failed in the last plan_write() */
    size_t n_failed;
    bool has_written;  /* AWS accepted at least one write in the last plan_write() */
    bool all_written;  /* takeover_acquire() has written the routes of all regions */
    bool owes_rewrite; /* a rewrite has ended before it reached the other regions */
};

/*!
 * \brief Find this node's ENI and, on the first call, fill in the initial list of regions
 *
 * The list is made without asking AWS. It contains this node's region and the regions that the user
 * named. If the user named no regions, the cached regions and the regions with deferred writes are
 * added instead.
 *
 * \return 0; errors as ocf_nic() and ocf_aws()
 */
int regions_begin(struct ocf_ctx *ctx, struct takeover *t, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Read the routes and Transit Gateways (TGWs) of several regions in parallel
 *
 * The function reads the regions with an index from \p from up to, but not including, \p to. Unless
 * the user has named the regions, it adds their peer regions to t->regions.
 *
 * If a region does not answer, the error is stored in its struct tgw_region, which stays empty. A
 * region that has failed is not asked again in the same action, unless it is this node's region.
 *
 * \return 0 or -ERR_CANCELLED
 */
int regions_read(struct ocf_ctx *ctx, struct takeover *t, size_t from, size_t to,
                 struct err *e) OCF_MUST_CHECK;

/*! \brief Call regions_read() until all regions, including newly found ones, have been asked. */
int regions_read_rest(struct ocf_ctx *ctx, struct takeover *t, struct err *e) OCF_MUST_CHECK;

/*! \brief Return the index of a region, or n_regions if the resource has no such region. */
size_t regions_find(const struct takeover *t, const char *name);

bool regions_have_all_answered(const struct takeover *t);

#endif
