/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_STOP_TIMES_H
#define OCF_AWS_STOP_TIMES_H

#include "base/deadline.h"

/* The steps of a stop. The time after the last step is for SIGKILL and for the verification. */
struct stop_times {
    struct deadline orderly; /* the stop command or systemd: until 60 % of the time */
    struct deadline term;    /* SIGTERM: until 80 % */
};

static inline struct stop_times
stop_times_within(struct deadline d)
{
    uint64_t fifth_ms = deadline_left_ms(d) / 5;

    return (struct stop_times){deadline_cap(d, 3 * fifth_ms), deadline_cap(d, 4 * fifth_ms)};
}

#endif
