/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LOST_REGIONS_H
#define OCF_AWS_LOST_REGIONS_H

#include "regions.h"

/* Routes in other regions that do not answer or refuse a write. The rules are in lost_regions.c. */

/*! \brief For a monitor that found the resource on this node: degrade it if a region is lost. */
void lost_regions_report(const struct ocf_ctx *ctx, const struct takeover *t, struct ocf_probe *p);

/*! \brief After writes to all regions: store which writes are deferred now. */
void lost_regions_defer_writes(const struct ocf_ctx *ctx, struct takeover *t);

/*! \brief Print a warning for each region that is lost, has refused a write, or has a problem. */
void lost_regions_warn(const struct ocf_ctx *ctx, const struct takeover *t);

/*! \brief write_deferred() of struct ocf_agent. */
void lost_regions_write_deferred(struct ocf_ctx *ctx, struct ocf_probe *p);

/*! \brief Before a monitor writes: return -ERR_CONFLICT if another node has taken over, else 0. */
int lost_regions_check_no_takeover(const struct ocf_ctx *ctx, const struct takeover *t,
                                   struct err *e) OCF_MUST_CHECK;

#endif
