/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LINEAGE_H
#define OCF_AWS_LINEAGE_H

#include "replication/regions.h"
#include "rules/promotion.h"

/*
 * Compares the databases of two regions by their lineages, the lists of their grants. Timelines
 * cannot do that, because regions that are cut off give theirs the same numbers.
 */

struct grant {
    struct position base; /* the end of the WAL at the grant; later records belong to its epoch */
    uint64_t epoch;
    const char *node;
};

enum database_role {
    DATABASE_SILENT,     /* the other members of struct database are zero */
    DATABASE_UNREADABLE, /* likewise */
    DATABASE_PASSIVE,
    DATABASE_STANDBY, /* of a region that has a grant */
    DATABASE_PRIMARY,
};

struct database {
    enum database_role role;
    bool is_paused;  /* it receives WAL but does not replay it, as with a lower max_connections */
    bool is_full;    /* it has no free connection, which pg_rewind needs */
    uint64_t system; /* the identifier that initdb has given it */
    struct position end;
    struct promotion record;
    const struct grant *grants;
    size_t n_grants;
    /*
     * The epoch in the last heartbeat. It is later than the last grant if the file of a copy lags
     * behind its WAL, and after a grant by version 0.3.0, which has not recorded all of them.
     */
    uint64_t heartbeat_epoch;
    uint64_t written_s; /* the time of the last heartbeat; 0 if that is not known */
};

/*! \brief Whether \p a is evidence of a later grant than that of \p b. */
bool lineage_supersedes(const struct database *a, const struct database *b);

/*! \brief The same for all nodes of a region. */
enum answer lineage_has_later_epoch(const struct database *others, size_t n,
                                    const struct database *own);

enum standing lineage_standing(const struct database *own, const struct database *other);

/*! \brief Return the base of a grant. A stray proves nothing about the commits before its end. */
struct position lineage_base(const struct database *own);

uint64_t lineage_highest_epoch(const struct database *d);

struct copy_facts {
    const struct database *own;
    const struct database *source;
    struct position
        shared; /* the source has the timeline of `own` up to here; none if it lacks it */
    struct position acknowledged; /* by the heartbeat of a copy; none if the data has served */
};

/*! \brief Return the facts for may_discard(). `own` is SILENT if the node has no data. */
struct discard_facts lineage_discard_facts(const struct copy_facts *c);

enum copy_verdict {
    COPY_FOLLOW,
    COPY_REWIND,
    COPY_KEEP, /* acknowledged commits may be only here */
    COPY_WAIT, /* the source is superseded or a stray, and is going to stop */
};

/*! \brief What a passive node does about an active database. */
enum copy_verdict lineage_may_follow(const struct copy_facts *f);

/*!
 * \brief Return the time up to which a passive node has all commits of the other region
 *
 * A region that is cut off goes on writing its own time, while the other one may have taken over.
 *
 * \param[in] is_remote_copy  the data has come from the other region
 * \param[in] written_s       the time of its last commit
 * \param[in] certain_s       the last time at which all nodes of the other region replicated from
 * its writer
 */
uint64_t lineage_complete_until(bool is_remote_copy, uint64_t written_s, uint64_t certain_s);

#endif
