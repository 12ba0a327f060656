/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_MACROS_H
#define OCF_AWS_MACROS_H

#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Callers must check the result. Most functions that can fail have this attribute. */
#define OCF_MUST_CHECK        __attribute__((warn_unused_result))
#define OCF_PRINTF(fmt, args) __attribute__((format(printf, fmt, args)))

/* Run `f(&variable)` when the variable goes out of scope. */
#define OCF_CLEANUP(f) __attribute__((cleanup(f)))

#define ARRAY_LEN(a) (sizeof(a) / sizeof((a)[0]))

constexpr unsigned long long MS_PER_S = 1000;
constexpr unsigned long long HOUR_MS = 3600 * MS_PER_S;
constexpr unsigned long long DAY_MS = 24 * HOUR_MS;

/* Take ownership of a pointer: return the value of `p`, and set `p` to nullptr. */
#define OCF_STEAL(p)                                                                               \
    ({                                                                                             \
        typeof(p) *ocf_steal_from_ = &(p);                                                         \
        typeof(p) ocf_steal_value_ = *ocf_steal_from_;                                             \
        *ocf_steal_from_ = nullptr;                                                                \
        ocf_steal_value_;                                                                          \
    })

static inline void
base_free_p(void *pp)
{
    free(*(void **)pp);
}

static inline void
base_close_p(const int *fd)
{
    if (*fd >= 0) {
        (void)close(*fd);
    }
}

#define OCF_FREE  OCF_CLEANUP(base_free_p)
#define OCF_CLOSE OCF_CLEANUP(base_close_p)

#endif
