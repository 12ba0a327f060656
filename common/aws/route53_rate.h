/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ROUTE53_RATE_H
#define OCF_AWS_ROUTE53_RATE_H

#include "base/deadline.h"
#include "base/state.h"

/*!
 * \brief Wait until this node's rate limit allows one more call to Route 53
 *
 * The agents coordinate through a file in the state directory. If that file cannot be used or stays
 * locked, the function returns 0 at once.
 *
 * \param[in] cache  the node's state directory, or nullptr for no rate limit
 *
 * \return 0 when the call may be sent; -ERR_DEADLINE, without waiting, if the wait would last
 *         beyond the deadline; -ERR_CANCELLED
 */
int route53_rate_wait(const struct cache *cache, struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
