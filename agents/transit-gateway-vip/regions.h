/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_REGIONS_H
#define OCF_AWS_REGIONS_H

#include "deferred.h"
#include "region_cache.h"
#include "vip/routes.h"
#include "vip/vip.h"

/* A write outside this node's region that has failed. */
struct failed_write {
    struct deferred_item route;
    struct err error;
};

/* The parameters of transit-gateway-vip, and what one action has read and written. */
struct takeover {
    struct aws_params aws;
    struct vip_params vip;
    struct param_ids named_regions; /* regions that the user named; none: all connected regions */
    struct param_roles tgw_roles;   /* IAM roles for TGWs; none: the same credentials as for VPCs */
    struct route_params routes;

    struct instance_nic nic;
    struct tgw_region regions[REGIONS_MAX]; /* the first one is this node's region */
    size_t n_regions;
    size_t n_known;       /* the first n_known regions were known before this action read any */
    size_t n_asked;       /* this action has tried to read the first n_asked regions */
    bool distrusts_cache; /* cached inventories are not used */
    struct region_names cached_regions;
    struct deferred_writes deferred;

    /* For each region: the targets of some routes depend on a region that did not answer. */
    bool has_undecided_routes[REGIONS_MAX];
    struct failed_write *failed; /* writes that failed in the last route_writes_send() */
    size_t n_failed;
    bool has_written; /* AWS accepted at least one write in the last route_writes_send() */
    bool all_written; /* takeover_acquire() has written the routes of all regions */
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

/*
 * The next three functions read the routes and Transit Gateways (TGWs) of regions, and return 0 or
 * -ERR_CANCELLED. If a region does not answer, its struct tgw_region stays empty and holds the
 * error. The same action does not ask that region again, unless it is this node's region.
 */

/*! \brief Read this node's region. */
int regions_read_own(struct ocf_ctx *ctx, struct takeover *t, struct err *e) OCF_MUST_CHECK;

/*! \brief Read the regions that were not asked yet, and those to which their peerings lead. */
int regions_read_rest(struct ocf_ctx *ctx, struct takeover *t, struct err *e) OCF_MUST_CHECK;

/*! \brief Read all regions, and those to which their peerings lead. */
int regions_read_all(struct ocf_ctx *ctx, struct takeover *t, struct err *e) OCF_MUST_CHECK;

/*! \brief Return the index of a region, or n_regions if the resource has no such region. */
size_t regions_find(const struct takeover *t, const char *name);

bool regions_have_all_answered(const struct takeover *t);

#endif
