/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_REGIONS_REAL_H
#define OCF_AWS_POSTGRESQL_REGIONS_REAL_H

#include "regions/region.h"

/*! \brief Give a node whose world has remote nodes the real effects, and return r->site. */
struct site *region_open(struct region *r, struct node *db, const char *watcher);

/*! \brief Bring site.now_s up to date. */
void region_read_clock(struct region *r);

void region_done(struct region *r);

#define OCF_REGION OCF_CLEANUP(region_done)

/*!
 * \brief Take the lock that a watch, a takeover and a new copy hold until region_release()
 *
 * \return 0; -ERR_CONFLICT if another process still has it after \p wait_ms; another error
 */
int region_hold(struct region *r, uint64_t wait_ms) OCF_MUST_CHECK;

void region_release(struct region *r);

/*! \brief Stop the server if the node is passive. */
int region_stop_copy(struct region *r) OCF_MUST_CHECK;

#endif
