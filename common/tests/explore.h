/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_EXPLORE_H
#define OCF_AWS_EXPLORE_H

#include "base/macros.h"

/* Tries every order of a model's events, breadth first, so each story that it prints is a shortest.
 */

constexpr int PROPERTIES_MAX = 32;

struct search;

struct model {
    const char *name;
    size_t world_size; /* worlds are compared as bytes, so they have no pointer and no padding */
    /*! Call explore_event() for each event that can happen in a world. */
    void (*expand)(struct search *s, const void *world);
    const char *const *properties; /* what it means if the bit 1 << i is set in `violated` */
};

struct explored {
    size_t n_worlds;
    uint32_t violated;
};

/*!
 * \brief Add the world after an event. The search does not go on behind a violation
 *
 * \param[in] event     a static text
 * \param[in] node      the node or region of the event, or -1
 * \param[in] violated  a bit for each property that the event violates
 */
void explore_event(struct search *s, const void *world, const char *event, int node,
                   uint32_t violated);

uint64_t explore_hash(const void *data, size_t size);

/*! \brief Visit all worlds. Prints their number, and one story for each violated property. */
struct explored explore(const struct model *m, const void *first);

#endif
