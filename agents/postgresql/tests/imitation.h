/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_IMITATION_H
#define OCF_AWS_IMITATION_H

/* Three nodes as the effects see them: PostgreSQL, its disk, the notes and the attributes. */

#include "actions/effects.h"
#include "histories.h"

constexpr int N_NODES = 3;
constexpr uint8_t NOBODY = N_NODES;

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
};

/* A struct memory. */
struct memory_copy {
    uint8_t serial; /* 0 if there is no copy */
    uint8_t unfollowed;
    uint8_t forced;
    struct place latest;
    struct place forced_end;
    struct place had[N_NODES];
};

/* The command that the reason of a node names. */
enum advice : uint8_t { ADVICE_NONE, ADVICE_WAIT, ADVICE_DISCARD, ADVICE_FORCE };

/* The cluster erases them when their node leaves. */
struct attributes {
    record_id record;
    struct place end;
    bool is_active;
    bool is_ready;
    bool is_restored;
    uint8_t score;
    enum advice advice;
    struct memory_copy memory;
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
};

/* What Pacemaker takes a node and its instance for. */
enum belief : uint8_t {
    BELIEF_OFF,
    BELIEF_LOST, /* it is cut off, and not fenced yet */
    BELIEF_UNPROBED,
    BELIEF_STOPPED,
    BELIEF_FAILED,          /* it is to be stopped */
    BELIEF_FAILED_PROMOTED, /* it is to be demoted and stopped */
    BELIEF_UNPROMOTED,
    BELIEF_PROMOTED,
};

enum notice : uint8_t { NOTICE_NONE, NOTICE_STARTED, NOTICE_PROMOTING, NOTICE_PROMOTED };

struct machine {
    struct disk disk;
    struct attributes attributes;
    struct running run;
    bool is_restored;
    enum belief belief;
    bool is_banned; /* by a failed start */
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
};

/* How often each kind of event may still happen. */
struct allowance {
    uint8_t commits;
    uint8_t outages; /* of the power */
    uint8_t stops;   /* a crash of a server, a restart, or a move */
    uint8_t pauses;  /* a cut, maintenance mode, or a new probe */
    uint8_t mishaps; /* in the middle of an action */
    uint8_t overlaps;
    uint8_t disorders; /* the cluster takes another step than its usual next one */
    uint8_t snapshots;
    uint8_t restores;
    uint8_t forces;
    uint8_t by_hand;
};

struct cluster {
    struct machine nodes[N_NODES];
    struct disk snapshots[N_NODES];
    struct truth truth;
    struct allowance left;
    uint8_t clock; /* the latest epoch */
    uint8_t chosen;
    bool is_unmanaged;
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

/*! \brief Give a node the data of another one, as pg_rewind and pg_basebackup do. */
void database_copy(struct cluster *c, size_t i, size_t source);

/*! \brief End the connections of a node, in both directions. */
void database_disconnect(struct cluster *c, size_t i);

#endif
