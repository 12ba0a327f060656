/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PROMOTION_H
#define OCF_AWS_PROMOTION_H

#include "rules/position.h"

/*
 * The cluster stores a record of each promotion before it happens, and only after a comparison has
 * shown that the database has all commits. Each node keeps the record of the latest promotion that
 * its data leads to. Data that the record does not explain is a stray: somebody else has promoted
 * it, so it may lack commits however late its position is.
 */

enum record_state {
    RECORD_MISSING, /* the data is new, or older than these records; the other members are zero */
    RECORD_VALID,   /* the data is on a timeline of the base, or on the one that began there */
    RECORD_SUPERSEDED, /* likewise, but a later promotion has not included all of it */
    RECORD_OUTDATED,   /* it is on another one; it may have followed without being told */
    RECORD_STRAY,      /* it was open for writing without the cluster; only an operator ends this */
};

struct promotion {
    enum record_state state;
    uint64_t epoch;   /* the time of the promotion; 0 if the record was made afterwards */
    const char *node; /* which was promoted; "" if a standby has made the record */
    struct position base;
};

static inline bool
is_stray(const struct promotion *p)
{
    return p->state >= RECORD_OUTDATED;
}

/*!
 * \brief Return the end of a database with the ancestry in its record, or none for a stray
 *
 * The result points into \p p. The end needs no ancestry of its own, because the state of the
 * record says that its node has compared the two.
 */
struct position recorded_end(struct position end, const struct promotion *p);

/* What the cluster takes a database for. Only a recurring monitor is told that. */
enum cluster_role {
    CLUSTER_ROLE_UNKNOWN,
    CLUSTER_ROLE_STANDBY,
    CLUSTER_ROLE_FOLLOWER, /* a standby that was seen to replay what the active database sends */
    CLUSTER_ROLE_ACTIVE,
};

struct record_facts {
    const char *self;
    struct position end; /* with its whole ancestry */
    bool has_written;    /* the database runs as a primary, or has last run as one */
    enum cluster_role role;
    const struct promotion *own;
    const struct promotion *others; /* what the nodes have published */
    size_t n_others;
};

/*! \brief Return the record that a node is to keep from now on. It points into the facts. */
struct promotion review_record(const struct record_facts *f);

/*! \brief Return the record of a promotion that is about to happen. It adopts a stray's history. */
struct promotion record_promotion(const struct record_facts *f, uint64_t now_s);

#endif
