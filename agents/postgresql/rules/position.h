/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSITION_H
#define OCF_AWS_POSITION_H

#include "base/macros.h"

/*
 * A place in the WAL. Timelines form a tree, and databases that do not know of each other give
 * theirs the same numbers, so a position also has the places at which its timelines began.
 *
 * That ancestry may be known only in part, or not at all. A timeline with a lower number than all
 * known ones is taken for an ancestor.
 */
struct position {
    uint32_t timeline; /* 0 if there is no position, which is earlier than any other */
    uint64_t lsn;
    uint64_t epoch;                /* of the promotion that began the timeline; 0 if not known */
    const struct position *origin; /* where it began; NULL for the first one, or if not known */
};

static inline bool
position_exists(struct position p)
{
    return p.timeline != 0;
}

/*!
 * \brief Return how far \p a has the timeline of \p b, or none if it does not descend from that
 *
 * This is the one comparison of ancestries. The two functions below use it.
 */
struct position shared_end(struct position a, struct position b);

/*! \brief Whether \p a has each record of \p b. */
bool includes(struct position a, struct position b);

/*!
 * \brief Whether \p a is the later state of the database
 *
 * A timeline is later than all of its parent, and of two branches that of the later promotion is.
 * This proves nothing about commits unless the cluster has made the promotions; see promotion.h.
 */
bool is_later(struct position a, struct position b);

#endif
