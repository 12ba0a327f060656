/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DEADLINE_H
#define OCF_AWS_DEADLINE_H

#include "base/macros.h"

/*
 * A clock as a table of functions, so that tests can replace it. All times are in milliseconds (ms)
 * unless the name says seconds (s).
 */
struct clock_ops {
    /*! Monotonic time, which also advances while the machine sleeps (CLOCK_BOOTTIME). */
    uint64_t (*mono_ms)(void *arg);
    /*! Seconds since 1970, UTC. */
    int64_t (*wall_s)(void *arg);
    /*! Sleep; returns early with -ERR_CANCELLED when cancel_fd becomes readable. */
    int (*sleep_ms)(void *arg, uint64_t ms, int cancel_fd);
};

/*
 * The time by which an action must finish. The struct is passed by value. Every function that waits
 * also returns when the descriptor `cancel_fd` becomes readable. This descriptor is a signalfd for
 * SIGTERM and similar signals, or -1 if signals are not watched.
 */
struct deadline {
    const struct clock_ops *ops;
    void *arg; /* first argument of the functions in ops */
    uint64_t at_ms;
    int cancel_fd;
};

/*! \brief The clock of the operating system. Tests can use a simulated clock instead. */
extern const struct clock_ops clock_system;

/*! \brief Make a deadline that is \p ms from now, on the clock \p ops. */
struct deadline deadline_in(const struct clock_ops *ops, void *arg, uint64_t ms, int cancel_fd);

/*! \brief Return \p d or a deadline \p ms milliseconds from now, whichever is earlier. */
struct deadline deadline_cap(struct deadline d, uint64_t ms);

/*! \brief Return the milliseconds until the deadline, or 0 if the deadline has passed. */
uint64_t deadline_left_ms(struct deadline d);

/*! \brief The current monotonic time, from the clock that the deadline uses. */
uint64_t deadline_now_ms(struct deadline d);

/*! \brief The current time in seconds since 1970, from the clock that the deadline uses. */
int64_t deadline_wall_s(struct deadline d);

/*!
 * \brief Sleep for \p ms, unless the deadline comes first
 *
 * \return 0 after \p ms; -ERR_DEADLINE, without any sleep, if the deadline comes first;
 *         -ERR_CANCELLED if the process was asked to end
 */
int deadline_sleep(struct deadline d, uint64_t ms) OCF_MUST_CHECK;

/*!
 * \brief Wait until a descriptor is ready. The deadline must use clock_system, because poll(2)
 *        cannot wait for a simulated clock
 *
 * \param[in] events  as for poll(2); the descriptor is also ready after an error or a hang-up
 *
 * \return 0 when the descriptor is ready; -ERR_TIMEOUT if the deadline comes first; -ERR_CANCELLED
 *         if the process was asked to end; -ERR_SYSTEM
 */
int deadline_poll(struct deadline d, int fd, short events) OCF_MUST_CHECK;

/*! \brief Whether a call has failed with \p code only because it ran out of time. */
bool deadline_has_cut_short(struct deadline d, int code);

#endif
