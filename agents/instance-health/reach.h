/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_REACH_H
#define OCF_AWS_REACH_H

#include "ocf/agent.h"

/*
 * Finds out whether the virtual IP addresses of the cluster answer this node, as they should answer
 * a client. The node attribute reach-RESOURCE shows the result:
 *
 *   here ADDRESS...  this node runs the resource; the others ping these addresses to compare
 *   1                all addresses of the resource answer
 *   0: REASON        an address has stopped answering, although its node answers
 *   unknown: REASON  an address does not answer, but the cause may be harmless
 *
 * A stopped resource has no attribute. The result never affects the exit code of an action.
 */

/*!
 * \brief Ping the addresses, and update the attributes. Errors are only logged
 *
 * The function returns before the deadline of the action.
 */
void reach_check(const struct ocf_ctx *ctx);

/*!
 * \brief Delete the attributes of this node, and the results of earlier pings. Errors are only
 *        logged
 */
void reach_forget(const struct ocf_ctx *ctx);

#endif
