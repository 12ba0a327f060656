/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SOURCE_DEST_H
#define OCF_AWS_SOURCE_DEST_H

#include "ocf/agent.h"

/*
 * The source/destination check of an ENI. While the check is on, AWS drops every packet that is not
 * addressed to or sent from an address of the ENI. Tools such as Terraform turn the check back on.
 *
 * The node remembers the last result for each ENI, so that all monitors together ask EC2 only once
 * in SOURCE_DEST_INTERVAL_MS.
 */

constexpr int SOURCE_DEST_INTERVAL_MS = 60000;

enum source_dest { SOURCE_DEST_UNKNOWN, SOURCE_DEST_OFF, SOURCE_DEST_ON };

/*!
 * \brief Ask EC2 whether the check is on, and wait no longer than the parameter api_timeout
 *
 * \param[out] e  the error, if the result is SOURCE_DEST_UNKNOWN
 */
enum source_dest source_dest_ask(struct ocf_ctx *ctx, const char *eni_id, struct err *e);

/*!
 * \brief Return the last known state of the check
 *
 * \param[in] may_ask  if true, call source_dest_ask() first when the next request is due
 */
enum source_dest source_dest_recall(struct ocf_ctx *ctx, const char *eni_id, bool may_ask);

/*! \brief Turn the check off. With \p dry_run, only test the permission. */
int source_dest_turn_off(struct ocf_ctx *ctx, const char *eni_id, bool dry_run,
                         struct err *e) OCF_MUST_CHECK;

#endif
