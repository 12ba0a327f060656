/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ROUTE53_RATE_H
#define OCF_AWS_ROUTE53_RATE_H

#include "base/deadline.h"
#include "base/state.h"

/*!
 * \brief Wait until this node's rate limit allows one more call to Route 53
 *
 * If the file with the reserved time cannot be used or stays locked, the call goes out without a
 * limit.
 *
 * \param[in] cache  cache directory that all agents of this node share; NULL: no limit
 *
 * \return 0 when the call may go out; -ERR_DEADLINE when its slot begins after the deadline: the
 *         function then returns without waiting and reserves nothing; -ERR_CANCELLED
 */
int route53_rate_wait(const struct cache *cache, struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
