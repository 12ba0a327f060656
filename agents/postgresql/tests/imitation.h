/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_IMITATION_H
#define OCF_AWS_IMITATION_H

/* Two or three nodes as the effects see them: PostgreSQL, its disk, the notes and the attributes.
 */

#include "actions/effects.h"
#include "histories.h"

constexpr int MACHINES_MAX = 3;
constexpr uint8_t NOBODY = MACHINES_MAX;

/* The properties. cluster_search.c says what each one means. */
enum {
    NODES_TWO_ACTIVE = 1 << 0,
    NODES_COMMIT_LOST = 1 << 1,
    NODES_COMMIT_ERASED = 1 << 2,
    NODES_DIVERGED_FOLLOWS = 1 << 3,
    NODES_NOT_SERVED = 1 << 4,
    NODES_NEEDLESS_FORCE = 1 << 5,
    NODES_STRAY_REWOUND = 1 << 6,
    NODES_NEEDLESS_RECOVERY = 1 << 7,
    NODES_NEEDLESS_OPERATOR = 1 << 8,
    NODES_UNUSABLE_USED = 1 << 9,
    NODES_NEEDLESS_WAITING = 1 << 10,
    NODES_NO_TAKEOVER = 1 << 11,
    NODES_FALSE_CLAIM = 1 << 12,
};

/* The number of a run or of a connection. Only two nodes have these, and only equality matters. */
typedef uint8_t identity;

/* A search compares these structs as bytes. */
#pragma GCC diagnostic push
#pragma GCC diagnostic error "-Wpadded"

struct place {
    uint8_t timeline;
    uint8_t lsn;
};

struct disk {
    history_id history;
    record_id record;
    struct place confirmed;
    uint8_t confirmed_marks; /* what `confirmed` has stood for; only the properties read it */
    uint8_t state;           /* enum data_state */
    bool is_for_standby;     /* it has standby.signal */
    bool is_unusable;
    bool is_replicated;
    identity vouched_run;
};

/* A struct memory. */
struct memory_copy {
    uint8_t serial; /* 0 if there is no copy */
    uint8_t unfollowed;
    uint8_t forced;
    identity vouched_run;
    struct place latest;
    struct place forced_end;
    struct place had[MACHINES_MAX];
};

/* The command that the reason of a node names. */
enum advice : uint8_t { ADVICE_NONE, ADVICE_WAIT, ADVICE_DISCARD, ADVICE_RESUME, ADVICE_FORCE };

/* The cluster erases them when their node leaves. */
struct attributes {
    record_id record;
    struct place end;
    bool is_active;
    bool is_ready;
    bool is_restored;
    bool was_alone;
    bool is_sure;
    identity run;
    uint8_t score;
    enum advice advice;
    struct memory_copy memory;
};

/* The worker that runs pair_vouch(), with what its effects have returned so far. */
struct vouching {
    bool is_running;
    uint8_t n_done;
    identity link;
    identity reported_run;
    identity claimed_run;
};

/* What a reboot erases. */
struct running {
    uint8_t server; /* enum server_role */
    uint8_t source;
    uint8_t source_timeline;
    bool is_connected;
    uint8_t repair; /* enum repair_state */
    uint8_t repair_source;
    bool is_resting;
    bool is_announced;
    bool has_noted_score;
    uint8_t noted_score;
    struct memory_copy noted_memory;
    identity id;
    identity noted_run;
    identity link; /* of a standby that is connected */
    identity noted_link;
    identity dead_link; /* of a primary that has not noticed the loss of its standby */
    struct place dead_link_end;
    bool is_told_alone; /* by the file */
    bool commits_alone; /* in fact */
    struct vouching vouching;
};

/* What Pacemaker takes a node and its instance for. */
enum belief : uint8_t {
    BELIEF_OFF,
    BELIEF_LEFT, /* Pacemaker was ended there in maintenance mode, so it seems to be off */
    BELIEF_LOST, /* it is cut off, and not fenced yet */
    BELIEF_UNPROBED,
    BELIEF_STOPPED,
    BELIEF_FAILED,          /* it is to be stopped */
    BELIEF_FAILED_PROMOTED, /* it is to be demoted and stopped */
    BELIEF_UNPROMOTED,
    BELIEF_PROMOTED,
};

enum notice : uint8_t {
    NOTICE_NONE,
    NOTICE_STOPPED,
    NOTICE_STARTED,
    NOTICE_PROMOTING,
    NOTICE_PROMOTED
};

struct machine {
    struct disk disk;
    struct attributes attributes;
    struct running run;
    bool is_restored;
    enum belief belief;
    bool is_banned; /* by a failed start */
    bool is_held;   /* the operator keeps the instance stopped */
    enum notice notice;
    uint8_t notice_about;
};

/* What has really happened. Only the properties read it. Records are known by their marks. */
struct truth {
    uint16_t violated;
    uint8_t marks;
    uint8_t acknowledged; /* without what a restore or --force has given up */
    uint8_t by_hand;      /* promotions by a DBA, until --force adopts them */
    uint8_t opened;       /* the node whose database the cluster has opened last */
    bool is_still_open;
    bool is_closed_cleanly; /* and nobody has started it, or begun another promotion, since */
    uint8_t forced;         /* the node for which the operator has accepted a loss */
    uint8_t waived;         /* what was acknowledged then */
    uint8_t excused;        /* a bit for each node that may need an operator for a good reason */
    uint8_t n_restores;
    uint8_t given_up;            /* a bit for one of two nodes that does not know of a --force */
    uint8_t alone[MACHINES_MAX]; /* what each node has acknowledged, and no other has had */
};

/* How often each kind of event may still happen. */
struct allowance {
    uint8_t commits;
    uint8_t outages; /* of the power */
    uint8_t stops;   /* a crash of a server, a restart, or a move */
    uint8_t pauses;  /* a cut, a broken connection, maintenance mode, or a new probe */
    uint8_t mishaps; /* in the middle of an action */
    uint8_t overlaps;
    uint8_t disorders; /* the cluster takes another step than its usual next one */
    uint8_t snapshots;
    uint8_t restores;
    uint8_t forces; /* or, on two nodes, a discard that nobody has advised */
    uint8_t by_hand;
};

struct cluster {
    struct machine nodes[MACHINES_MAX];
    struct disk snapshots[MACHINES_MAX];
    struct attributes beyond[2]; /* in a cut: what each side has as those of the other node */
    struct truth truth;
    struct allowance left;
    uint8_t clock; /* the latest epoch */
    uint8_t chosen;
    bool is_unmanaged;
    uint8_t n;
    identity last_identity;
    uint8_t cut_loser;   /* of two nodes that are cut off from each other, the one to be fenced */
    bool cuts_databases; /* and not only Corosync */
};

#pragma GCC diagnostic pop

enum mishap { MISHAP_NONE, MISHAP_FAILURE, MISHAP_KILL, MISHAP_OVERLAP };

/* One event. It is the `world` of the node on which an action runs. */
struct trial {
    struct cluster *cluster;
    const struct effects *effects;
    enum mishap mishap;
    int mishap_step;
    int n_steps;                        /* that the action has reached; a long effect has several */
    void (*meanwhile)(struct trial *t); /* what overlaps the action */
    const char *struck;                 /* the effect at which the mishap has happened */
    bool has_saved_wal;
    bool has_saved_data;
};

extern const struct effects imitated_effects;

static inline bool
trial_is_killed(const struct trial *t)
{
    return t->mishap == MISHAP_KILL && t->struck != nullptr;
}

static inline struct cluster *
cluster_of(const struct node *n)
{
    return ((struct trial *)n->world)->cluster;
}

static inline struct machine *
machine_of(const struct node *n)
{
    return &cluster_of(n)->nodes[n->self];
}

static inline bool
spend(uint8_t *left)
{
    return *left > 0 && (*left)-- > 0;
}

static inline struct place
to_place(struct position p)
{
    return (struct place){(uint8_t)p.timeline, (uint8_t)p.lsn};
}

/* err_set() would take much of the time of a search. */
static inline int
effect_fail(struct node *n)
{
    n->e->code = -ERR_SERVICE;
    return n->e->code;
}

/*! \brief Count a step of an action. A killed one runs on to its end, but each step fails. */
int effect_reach(struct node *n, const char *effect);

/* A mishap can happen here. */
#define STEP(n) TRY(effect_reach(n, __func__))

/* --- what PostgreSQL does, whoever asks for it --- */

static inline bool
database_runs(const struct machine *m)
{
    return m->run.server == SERVER_STANDBY || m->run.server == SERVER_PRIMARY;
}

/*! \brief Whether the data has a promotion by a DBA. */
bool database_is_stray(const struct cluster *c, size_t i);

void database_start(struct cluster *c, size_t i);
void database_commit(struct cluster *c, size_t i);
void database_promote(struct cluster *c, size_t i, bool is_by_hand);
void database_stop(struct cluster *c, size_t i);

/*! \brief End the server without a checkpoint. \p remains is SERVER_DOWN or SERVER_ORPHANED. */
void database_crash(struct cluster *c, size_t i, enum server_role remains);

/*! \brief Let a standby connect to its source, if it can, and receive all that this has. */
void database_replicate(struct cluster *c, size_t i);

/*! \brief Acknowledge the commits of a primary that does not wait for its standby. */
void database_release(struct cluster *c, size_t i);

/*! \brief Return what a primary shows about the standby of a member, and how far that is. */
struct sender database_sender(const struct cluster *c, size_t i, size_t member, struct place *ret);

/*! \brief Give a node the data of another one, as pg_rewind and pg_basebackup do. */
void database_copy(struct cluster *c, size_t i, size_t source);

/*! \brief End the connections of a node, in both directions. */
void database_disconnect(struct cluster *c, size_t i);

/*! \brief End the connection of a standby so that its source does not notice. */
void database_fall_silent(struct cluster *c, size_t i);

#endif
