/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ROUTE53_RATE_H
#define OCF_AWS_ROUTE53_RATE_H

#include "base/deadline.h"
#include "base/state.h"

/*
 * A limit of calls per second for all agents of this node together. Some quotas apply to a whole
 * AWS account and are so low that one node with many resources would exceed them.
 *
 * The limit uses the generic cell rate algorithm (GCRA). Each call needs a time slot of its own. A
 * file in the cache directory contains the time (CLOCK_BOOTTIME) up to which all slots are
 * reserved. A call reserves the next slot by moving this time forward, and waits until its slot
 * begins. Source: ITU-T Recommendation I.371, annex on the GCRA (virtual scheduling).
 */
struct route53_rate {
    unsigned per_second; /* average number of calls per second; 0: no limit */
    unsigned burst; /* calls that may go out without a pause after an idle time. Within one second,
                       at most per_second + burst calls go out */
};

/*!
 * \brief Wait until the rate limit allows one more call
 *
 * If the file with the reserved time cannot be used or stays locked, the call goes out without a
 * limit.
 *
 * \param[in] cache  cache directory that all agents of this node share; NULL: no limit
 * \param[in] name   name of the limit: "route53"
 *
 * \return 0 when the call may go out; -ERR_DEADLINE when its slot begins after the deadline: the
 *         function then returns without waiting and reserves nothing; -ERR_CANCELLED
 */
int route53_rate_wait(const struct cache *cache, const char *name, struct route53_rate rate,
                      struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
