/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_SITE_H
#define OCF_AWS_POSTGRESQL_SITE_H

#include "base/error.h"
#include "rules/facts.h"
#include "rules/lineage.h"

/*
 * All that a node can learn and do about a cluster in each of two regions. A node is either a
 * member, on which the cluster runs the database, or passive. A passive node runs a standby that
 * accepts no client, which is called its copy.
 *
 * regions/real.c implements the effects for a real node, and the model in tests/ for an imitation.
 * They follow the conventions of effects.h, and DO() calls them.
 */

/* The databases, as one node numbers them. */
constexpr size_t PEER_OWN = 0;
constexpr size_t PEER_SIBLING = 1;
constexpr size_t PEER_REMOTE = 2; /* the first of the other region */
constexpr size_t PEERS_MAX = 6;
constexpr size_t NO_PEER = SIZE_MAX;

/* The other region has taken over from the lineage with this digest. */
struct supersession {
    uint64_t digest;
    uint64_t epoch;
};

/* A cluster forgets its ticket when all of its nodes are off. */
struct ticket {
    bool exists;
    bool is_granted; /* by take-over; any other grant lacks the digest, and does not count */
    uint64_t digest; /* of the lineage whose data may be served */
    uint64_t epoch;
    struct supersession superseded;
};

enum data_origin {
    ORIGIN_SERVED,  /* the data may have records that no other node has */
    ORIGIN_SIBLING, /* it has only records of other nodes, and the last came from here */
    ORIGIN_REMOTE,
};

/* What the files of a node say. Finding this out starts no program. */
struct site_state {
    struct database own; /* only the lineage and the record; PASSIVE if it has a lineage */
    uint64_t digest;     /* of that lineage, or 0 */
    bool is_passive;
    bool is_rewinding; /* a rewind has begun and not finished */
    bool is_new_copy;  /* it has not been started since a copy or a rewind */
    enum data_origin origin;
    struct supersession superseded;
    enum server_role role; /* by standby.signal */
    bool ran_as_copy;      /* the last start of the server, which may still run, was start_copy() */
    size_t source;         /* of that start, or NO_PEER */
    /* A reboot erases these two, so that a restored node does not have them. */
    bool has_intent;        /* a takeover has begun, and has not been concluded */
    uint64_t intent_digest; /* of the lineage that it asks for, or 0 */
};

/* The running copy, and the row of the heartbeat in it. All is zero unless it is open. */
struct copy_view {
    bool is_open;
    struct position received; /* with its ancestry; none unless it streams */
    uint64_t epoch;
    uint64_t written_s;
    uint64_t current_s; /* the same, or the time of an idle source whose records it has all */
    uint64_t certain_s; /* see lineage_complete_until() */
    struct position acknowledged;
};

struct cluster_state {
    bool is_managed;     /* the cluster acts on the database */
    bool has_instance;   /* of the database, on this node */
    const char *unclean; /* a node whose fencing it is waiting for, or NULL */
    const char *active;  /* the node of the promoted database, or NULL */
};

/* How many nodes of the other region replicate from this database. */
enum copies { COPIES_NONE, COPIES_SOME, COPIES_ALL };

/* What a node shows to `ocf-aws status`; see agents/ocf-aws/verdict/remote_copy.c. */
enum shown {
    SHOWN_NOTHING,
    SHOWN_SENDING,
    SHOWN_UNPROTECTED,
    SHOWN_MEMBER,
    SHOWN_FOLLOWING,
    SHOWN_BEHIND,
    SHOWN_AHEAD,
    SHOWN_KEPT,
    SHOWN_WAITING,
    SHOWN_RELEASED,
    SHOWN_SUPERSEDED,
    SHOWN_CUT_OFF,
    SHOWN_UNUSABLE,
};

/* Only one node of a region may do each of these at a time. */
enum turn { TURN_REWIND, TURN_TAKEOVER };

struct site {
    const struct site_effects *effects;
    void *world;                    /* belongs to the effects */
    const char *names[PEER_REMOTE]; /* those of the other region are not known */
    size_t n;                       /* of peers, with this node */
    uint64_t now_s;
    struct err *e;
};

struct site_effects {
    /* --- facts about this node --- */
    int (*read_state)(struct site *s, struct site_state *ret);
    int (*read_data)(struct site *s, struct data_view *ret);
    int (*review_volumes)(struct site *s, enum volume_state *ret);
    struct copy_view (*read_copy)(struct site *s);
    bool (*is_recoverable)(struct site *s, struct position end); /* the WAL up to there suffices */

    /* --- facts about its cluster --- */
    int (*read_ticket)(struct site *s, struct ticket *ret);
    /* Gives the ticket of a watch that has lately succeeded with the same server, if any has. */
    bool (*recall_ticket)(struct site *s, struct ticket *ret);
    int (*read_cluster)(struct site *s, struct cluster_state *ret);
    int (*read_shown)(struct site *s, enum shown ret[PEER_REMOTE]);
    int (*would_promote)(struct site *s, bool *ret); /* this node, after its takeover */

    /* --- facts about the others --- */
    /* Fills the entries from `first` to before `end`. These databases are asked at once. */
    void (*describe)(struct site *s, size_t first, size_t end, struct database ret[PEERS_MAX]);
    int (*ask)(struct site *s, size_t peer, struct position own_end, struct source_view *ret);
    bool (*has_remote_copy)(struct site *s); /* one replicates from this database */
    /* As in struct serving_facts. Without `asks_aws` it only reads the results of monitors. */
    int (*have_clients_left)(struct site *s, uint64_t epoch, bool asks_aws, enum answer *ret);

    /* --- the server --- */
    int (*shut_down)(struct site *s);
    /* Without a source, the copy stays on the timeline of `end`, and shows that to the others. */
    int (*start_copy)(struct site *s, size_t source, struct position end);
    int (*admit)(struct site *s, size_t source); /* NO_PEER forbids further connections */
    int (*beat)(struct site *s, uint64_t epoch, enum copies *ret); /* writes the heartbeat */
    int (*save_wal)(struct site *s, size_t source, struct position from, struct position to);
    int (*rewind)(struct site *s, size_t source);
    /* These two start a server that nobody can reach. The second promotes it, and stops it. */
    bool (*opens_as_standby)(struct site *s, struct position end);
    int (*complete_recovery)(struct site *s, struct position end);

    /* --- the disk --- */
    int (*store_passive)(struct site *s, bool is_passive);
    int (*store_origin)(struct site *s, size_t source); /* NO_PEER stands for ORIGIN_SERVED */
    int (*store_lineage)(struct site *s, const struct database *of); /* NULL: that of the intent */
    int (*store_record)(struct site *s, const struct promotion *p);
    int (*store_superseded)(struct site *s, struct supersession by);
    /* Forgets the confirmed position, and says whether the sibling has all commits. */
    int (*store_replicated)(struct site *s, bool is_replicated);
    int (*note_intent)(struct site *s, const struct grant *next); /* NULL if not yet known */
    int (*drop_intent)(struct site *s);

    /* --- the cluster --- */
    int (*grant)(struct site *s, uint64_t epoch, uint64_t digest);
    int (*revoke)(struct site *s, const struct supersession *why); /* which may be NULL */
    int (*set_member)(struct site *s, size_t peer, bool is_member);
    int (*choose)(struct site *s); /* only this data may be promoted; see pair_choose() */
    int (*ask_turn)(struct site *s, enum turn what, bool *ret_is_alone); /* publishes, then reads */
    int (*end_turn)(struct site *s, enum turn what);
    int (*show)(struct site *s, enum shown state, uint64_t complete_s);

    /* --- the resources that lead the clients here --- */
    int (*guard_ways)(struct site *s);      /* they run site_may_serve() before each write */
    int (*forget_failures)(struct site *s); /* theirs and those of the database */
    void (*note_places)(struct site *s, uint64_t epoch, bool is_active); /* where AWS leads */
};

#endif
