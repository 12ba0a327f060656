/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ACTIVE_MARKER_H
#define OCF_AWS_ACTIVE_MARKER_H

#include "ocf/agent.h"

/*
 * An empty file in the node's state directory that marks the resource as active on this node.
 * Agents that leave nothing else on the node need this file to know whether the resource is active
 * here. A start creates the file, a stop removes the file, and a reboot clears the directory.
 *
 * A stop succeeds even if the file cannot be removed, because the cluster would otherwise fence the
 * node. A leftover file then marks a stopped resource as active. For this reason, a probe, a stop
 * and a monitor of role Stopped do not trust a file that cannot be removed.
 */

/*!
 * \brief Whether the resource is marked as active on this node
 *
 * \return ACTIVE if the file exists, and INACTIVE if it does not. UNKNOWN if the file cannot be
 *         checked or may be a leftover. Unless the result is ACTIVE, \p why gives the reason
 */
enum ocf_state active_marker_state(const struct ocf_ctx *ctx, struct err *why);

/*! \brief Return when the marker file was created, in seconds since 1970; 0 if unknown. */
int64_t active_marker_time_s(const struct ocf_ctx *ctx);

/*! \brief Create the marker file. Returns 0 or -ERR_SYSTEM. */
int active_marker_set(const struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*! \brief For validate-all: report a node where active_marker_set() would fail a start. */
void active_marker_preflight(struct ocf_ctx *ctx);

/*! \brief Remove the marker file, if it exists. Prints a warning if that fails. */
void active_marker_remove(const struct ocf_ctx *ctx);

/*! \brief Remove the marker file of a resource that does not need one. A failure is ignored. */
void active_marker_drop(const struct ocf_ctx *ctx);

#endif
