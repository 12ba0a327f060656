/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_REPLICATION_REGIONS_H
#define OCF_AWS_REPLICATION_REGIONS_H

#include "base/macros.h"
#include "replication/answer.h"

/* The rules between two regions, for the database and for the mirror. See replication.md. */

/* How another node stands to the data of this one. Of several nodes, the highest value counts. */
enum standing {
    STANDING_COVERED,    /* it is passive, and this node has all of its commits */
    STANDING_GIVEN_UP,   /* it is passive, and an earlier --force has left its own commits behind */
    STANDING_SILENT,     /* it does not answer */
    STANDING_DIVERGED,   /* it is passive, and only the operator can say whose commits count */
    STANDING_NEWER,      /* it is passive, and has commits that this node lacks */
    STANDING_UNREADABLE, /* it accepts connections, but does not say whether it is active */
    STANDING_ACTIVE,     /* it accepts commits, or its cluster may promote it */
};

struct takeover_facts {
    bool is_forced;
    bool can_promote;      /* the cluster would promote this node now */
    enum standing remote;  /* the nodes of the other region */
    enum standing sibling; /* the other node of this region; COVERED if there is none */
};

enum takeover_verdict {
    TAKEOVER_YES,
    TAKEOVER_WITH_LOSS, /* yes, after the command has named what is given up */
    TAKEOVER_NO_REMOTE, /* refused because of the standing of the other region */
    TAKEOVER_NO_SIBLING,
    TAKEOVER_NO_CLUSTER, /* a grant would take effect at some later time */
};

enum takeover_verdict may_take_over(const struct takeover_facts *f);

struct release_facts {
    bool is_forced;
    bool is_managed; /* the cluster acts on the service: it is not in maintenance */
    bool replicates; /* the other region receives the commits */
    bool all_answer; /* all other nodes, which the takeover is going to ask */
};

enum release_verdict { RELEASE_YES, RELEASE_NO_CLUSTER, RELEASE_NO_COPY, RELEASE_NO_ANSWER };

enum release_verdict may_release(const struct release_facts *f);

struct serving_facts {
    enum answer has_later_epoch; /* the other region; NO only if all of its nodes say so */
    bool replicates;             /* a node of the other region is receiving this one's commits */
    enum answer clients_left;    /* AWS has led clients here under this grant, and does no more */
};

/*!
 * \brief Whether the holder of a grant may promote, take the address, or go on
 *
 * \return YES if no later grant exists, and NO if there is evidence of one. With UNKNOWN the holder
 *         goes on, because a region must fail over without the other one
 */
enum answer may_serve(const struct serving_facts *f);

struct discard_facts {
    bool has_source;           /* an active node answers */
    bool is_foreign;           /* its data has another origin than that of this node */
    bool is_source_superseded; /* this node has commits of a later epoch */
    enum answer is_covered;    /* the source has all commits of this node */
};

enum discard_verdict {
    DISCARD_YES,
    DISCARD_WITH_LOSS, /* yes, after the command has said that commits may be erased */
    DISCARD_NO_SOURCE,
    DISCARD_NO_FOREIGN,
    DISCARD_NO_LATEST,
};

enum discard_verdict may_discard(const struct discard_facts *f);

/*!
 * \brief Whether a new database may be created, or get the clients
 *
 * The first region is set up before the second one exists, so silence cannot forbid it.
 *
 * \param[in] has_server       a database listens on another node, even if it refuses the login
 * \param[in] leads_elsewhere  AWS leads the clients to another region
 */
bool may_found(enum answer has_server, enum answer leads_elsewhere);

/*!
 * \brief Return the epoch of a new grant, which is above the highest one that the node knows
 *
 * Epochs follow the clock, so that two forced grants have an order without knowing of each other.
 */
uint64_t next_epoch(uint64_t highest, uint64_t now_s);

#endif
