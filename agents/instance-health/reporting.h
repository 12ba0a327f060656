/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_REPORTING_H
#define OCF_AWS_REPORTING_H

#include "ocf/agent.h"

/*
 * Keeps and publishes the report of this node; see check/report.h. The deep monitor checks
 * everything, and the other one what has become doubtful since. Without a deep monitor, nothing is
 * checked until `ocf-aws check` asks for it.
 *
 * The checks also refresh the cached credentials of this node, so that during an outage a start or
 * a fencing action does not depend on the metadata service.
 */

/*!
 * \brief Find out by one query whether the CIB calls for any work
 *
 * \return true if the report is current, and the CIB has the health "green" for this node
 */
bool reporting_is_quiet(const struct ocf_ctx *ctx);

/*!
 * \brief Renew and publish the report, and the attributes of standby_readiness.h
 *
 * \return as readiness_show()
 */
bool reporting_renew(struct ocf_ctx *ctx, bool is_for_all, struct err *why);

/*! \brief Withdraw the report and these attributes. Errors are only logged. */
void reporting_withdraw(const struct ocf_ctx *ctx);

/*! \brief Return the name of this node, or "" unless Pacemaker runs the action. */
const char *reporting_own_name(void);

/*! \brief Append a text that changes with the configuration, a start or a failure, as last read. */
void reporting_sign(const struct ocf_ctx *ctx, struct buf *ret);

#endif
