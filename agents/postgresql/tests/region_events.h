/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_REGION_EVENTS_H
#define OCF_AWS_REGION_EVENTS_H

#include "region_world.h"

/* An event that cannot happen changes nothing. */
struct globe_event {
    const char *name;
    void (*happen)(struct course *c, int n);
    bool is_usual; /* it happens by itself, and so needs no allowance */
};

/* The usual ones come first. An entry without a name ends the list. */
extern const struct globe_event globe_events[];

/*! \brief Whether anything but the allowance differs. */
static inline bool
globe_differs(const struct globe *a, const struct globe *b)
{
    return memcmp(a, b, offsetof(struct globe, left)) != 0;
}

/*! \brief Node 0 serves, and all others replicate. */
struct globe globe_new(uint8_t n_nodes);

/*! \brief Let the usual events happen until none changes anything. The course must be calm. */
void globe_settle(struct course *c);

/*! \brief Do what `ocf-aws status` and the commands advise, which must mend everything. */
void globe_follow_advice(struct course *c);

/*!
 * \brief Try every order of events from \p first on, and return the violated properties
 *
 * \param[in] sought  the search ends when it has found these
 */
uint32_t globe_search(const char *name, const struct globe *first,
                      const struct site_effects *effects, uint32_t sought);

#endif
