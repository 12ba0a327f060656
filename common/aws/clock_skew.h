/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CLOCK_SKEW_H
#define OCF_AWS_CLOCK_SKEW_H

#include "base/deadline.h"
#include "base/state.h"

/*
 * The difference between AWS's clock and this host's clock. AWS refuses signatures with a wrong
 * time. If the difference were not stored, the first call of each action would fail on a host with
 * a wrong clock.
 *
 * The cache stores AWS's time relative to CLOCK_BOOTTIME, which nobody can set, so the stored value
 * stays correct when somebody sets the host's clock. If the stored value is wrong, AWS refuses one
 * call, and a new value is computed from the Date header of the refusal.
 */

constexpr int CLOCK_SKEW_MIN_S = 240; /* smaller differences are ignored; AWS accepts up to 300 s */

/*!
 * \brief Return the cached clock skew: how many seconds AWS's clock is ahead of this host's
 *
 * \return the difference, negative when AWS's clock is behind; 0 when the cache has no value or the
 *         difference is less than CLOCK_SKEW_MIN_S
 */
int64_t clock_skew_get(const struct cache *cache, struct deadline d);

/*! \brief Store AWS's current time, \p aws_s, in the cache (seconds since 1970). */
void clock_skew_learn(const struct cache *cache, struct deadline d, int64_t aws_s);

#endif
