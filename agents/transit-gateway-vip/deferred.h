/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DEFERRED_H
#define OCF_AWS_DEFERRED_H

#include "aws/ec2.h"
#include "ocf/agent.h"

/*
 * A deferred write is a route change that this node has yet to make in another region.
 * lost_regions.c says when a write is deferred, and when it is made.
 *
 * The list of deferred writes is a file in the node's state directory, and is lost at the next
 * boot. Its lines are:
 *
 *   *                               all routes of the regions that are not discovered yet, because
 *                                   only peerings of the regions in this list lead to them
 *   REGION                          all routes of a region
 *   REGION TABLE DESTINATION SEEN   one route. SEEN is the target that the route had when the write
 *                                   was deferred. "-" means that the route had no target
 *
 * An empty or unreadable file means that the writes to all routes of all other regions are
 * deferred. The agent can create an empty file even on a full file system.
 */

struct deferred_item {
    char region[AWS_REGION_MAX];
    char table_id[AWS_ID_MAX]; /* if empty, the item covers all routes of the region */
    struct addr destination;
    char seen[EC2_TARGET_MAX]; /* the route's target when the write was deferred */
};

struct deferred_writes {
    /*
     * If true, writes are deferred for the regions that have not been discovered yet. If the list
     * is also empty, writes are deferred for every region except this node's.
     */
    bool undiscovered_regions;
    struct deferred_item *items;
    size_t n;
};

void deferred_done(struct deferred_writes *p);

bool deferred_is_empty(const struct deferred_writes *p);

/*! \brief Return the item for a route. The strings are copied. */
struct deferred_item deferred_item(const char *region, const char *table_id,
                                   const struct addr *destination, const char *seen);

/*! \brief Find the item that covers \p route or its whole region, or return nullptr. */
const struct deferred_item *deferred_find(const struct deferred_writes *p,
                                          const struct deferred_item *route);

/*! \brief Add an item, unless the list already covers its route. */
void deferred_add(struct deferred_writes *p, const struct deferred_item *item);

/*! \brief Add an item that stands for all routes of a region. */
void deferred_add_region(struct deferred_writes *p, const char *region);

/*! \brief Return true if the list has any item for the region. */
bool deferred_has_region(const struct deferred_writes *p, const char *region);

/*!
 * \brief Read this resource's list of deferred writes
 *
 * Free the list with deferred_done(). A failure is only logged.
 */
struct deferred_writes deferred_load(const struct ocf_ctx *ctx);

/*!
 * \brief Store the list, or remove the file if the list is empty
 *
 * If the list cannot be stored, leave an empty file, which means that every other region has
 * deferred writes. If that file cannot be created either, print a warning.
 */
void deferred_store(const struct ocf_ctx *ctx, const struct deferred_writes *p);

/*!
 * \brief Remove the stored list
 *
 * A failure is harmless, because the next start replaces the list.
 */
void deferred_drop(const struct ocf_ctx *ctx);

#endif
