/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_REGION_GUARD_H
#define OCF_AWS_REGION_GUARD_H

#include "ocf/agent.h"

/*
 * With a cluster in each of two regions, Pacemaker may start an address after the other region has
 * taken over. The program that looks after the data prevents that. It links itself to
 * /run/ocf-aws-guards/RESOURCE, and in turn asks the agent where AWS leads the clients. The other
 * end is agents/postgresql/regions/ways.c.
 */

#define OCF_LOCATION_HERE      "here" /* in the region of this node */
#define OCF_LOCATION_ELSEWHERE "elsewhere"

/*!
 * \brief Run the guard of the resource, if it has one. A start does so before each write, because
 * it may have waited long for AWS
 *
 * \return -ERR_CONFLICT if the guard forbids the write; -ERR_CANCELLED; otherwise 0
 */
int ocf_ask_guard(const struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*! \brief Whether validate-all is only to run the agent's locate(). */
bool ocf_is_asked_for_location(const struct ocf_ctx *ctx);

/*! \brief Run the agent's locate(), and return the exit code. */
int ocf_locate(struct ocf_ctx *ctx);

/*! \brief Say where a region or hosted zone leads the clients: OCF_LOCATION_x, or an address. */
void ocf_print_location(const char *place, const char *location);

#endif
