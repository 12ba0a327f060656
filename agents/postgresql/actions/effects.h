/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_EFFECTS_H
#define OCF_AWS_POSTGRESQL_EFFECTS_H

#include "base/error.h"
#include "rules/facts.h"

/*
 * All that the actions of a replicated database can learn and do. state/real.c implements it for
 * a real node. The model in tests/ implements it for an imitation, and interrupts the actions at
 * each effect.
 *
 * Functions return 0 or -ERR_x, with the error in node->e. What they return lives as long as the
 * node.
 */

/* What a node tells the others. Pacemaker forgets it when the node leaves the cluster. */
struct report {
    bool is_active;
    bool is_ready;        /* it has little to replay */
    uint64_t run;         /* of its server, on two nodes */
    struct member member; /* without `had`; it has an end only while it can receive nothing */
};

/* What all nodes remember together, until all of them have been off; see struct membership. */
struct memory {
    uint64_t serial; /* of two memories, the later one has the higher */
    struct position latest;
    size_t unfollowed; /* of two nodes, the promoted one even after the other has followed */
    struct position had[NODES_MAX];
    size_t forced; /* the member that the operator has accepted with `forced_end`, or NO_MEMBER */
    struct position forced_end;
    uint64_t vouched_run; /* of the standby of two, which has all commits while it lasts */
    bool has_own_copy;    /* this node has got it, and has not left the cluster since */
};

enum repair_state { REPAIR_NONE, REPAIR_RUNNING, REPAIR_FAILED };

/* What a node notes between its actions. A reboot erases it. */
struct notes {
    bool is_resting;   /* the instance is started, and its server is down on purpose */
    bool is_announced; /* its report says that it is active */
    bool is_offered;   /* the score that it has written last is positive */
    uint64_t reported_run;
    size_t source; /* the member to which it may connect, or NO_MEMBER */
    uint32_t source_timeline;
    enum repair_state repair; /* a failure is forgotten after a while */
    const char *repair_error;
    /* Of the active one of two nodes. */
    bool commits_alone;
    bool is_vouching;
    uint64_t link; /* the connection of the standby that has had its turn */
};

enum score { SCORE_NONE, SCORE_BARRED, SCORE_STANDBY, SCORE_ACTIVE };

struct node {
    const struct effects *effects;
    void *world; /* belongs to the effects */
    const char *resource;
    const char *names[NODES_MAX];
    size_t n;
    size_t self;
    uint64_t now_s;
    struct err *e;
};

static inline bool
is_pair(const struct node *n)
{
    return n->n == 2;
}

/*! \brief Return the run for a report. Three nodes tell none. */
static inline uint64_t
pair_run(const struct node *n, const struct server_view *view)
{
    return is_pair(n) ? view->run : RUN_UNKNOWN;
}

/*! \brief Whether the active node has vouched for this run. Only the own copy outlasts that node.
 */
static inline bool
pair_is_vouched(const struct memory *m, const struct server_view *view)
{
    return run_is_alive(view->run) && m->has_own_copy && m->vouched_run == view->run;
}

struct effects {
    /* --- facts --- */
    int (*look)(struct node *n, struct server_view *ret); /* fails if the server hangs */
    int (*read_data)(struct node *n, struct data_view *ret);
    int (*read_confirmed)(struct node *n, struct position *ret);
    int (*review_volumes)(struct node *n, enum volume_state *ret); /* records those that are new */
    int (*read_reports)(struct node *n, struct report ret[NODES_MAX]);
    int (*recall)(struct node *n, struct memory *ret);
    int (*ask)(struct node *n, size_t member, struct position own_end, struct source_view *ret);
    bool (*receives_soon)(struct node *n, struct position wanted);
    bool (*is_offered)(struct node *n);  /* its score is positive */
    bool (*is_unusable)(struct node *n); /* a rewind or a copy has not finished */
    bool (*may_change)(struct node *n);  /* false in a monitor of an unmanaged resource */
    struct notes (*read_notes)(struct node *n);

    /* --- the server --- */
    int (*start_standby)(struct node *n); /* it connects to no other database yet */
    int (*start_primary)(struct node *n); /* of data that is DATA_CLOSED */
    int (*promote)(struct node *n, struct position end);
    int (*shut_down)(struct node *n);
    int (*keep_closed)(struct node *n); /* whoever starts the server gets a standby */
    int (*admit)(struct node *n, size_t member, uint32_t timeline);
    int (*detach)(struct node *n); /* afterwards it receives nothing, and commits would wait */

    /* --- the disk --- */
    int (*store_record)(struct node *n, const struct promotion *p);
    int (*store_confirmed)(struct node *n, struct position p);
    int (*accept_volumes)(struct node *n);
    int (*begin_repair)(struct node *n, size_t member); /* runs clone_repair() in the background */
    int (*end_repair)(struct node *n);
    int (*save_wal)(struct node *n, size_t member, struct position from, struct position to);
    int (*save_data)(struct node *n, size_t member, struct position from);
    int (*rewind)(struct node *n, size_t member);

    /* --- two nodes --- */
    int (*read_claim)(struct node *n, struct claim *ret);
    int (*store_claim)(struct node *n, struct claim claim);
    bool (*is_present)(struct node *n, size_t member);      /* in this partition of Corosync */
    bool (*is_down)(struct node *n, size_t member);         /* fenced, shut down or removed */
    int (*let_commit_alone)(struct node *n, bool is_alone); /* it takes effect some time later */
    int (*enforce_waiting)(struct node *n, size_t member);  /* afterwards commits really wait */
    int (*await_receipt)(struct node *n, size_t member);    /* of all that is flushed by now */
    int (*begin_vouching)(struct node *n); /* runs pair_vouch() in the background */
    int (*end_vouching)(struct node *n);
    void (*note_link)(struct node *n, uint64_t link); /* forget_written() erases it */

    /* --- notes and attributes; a value that has not changed is not written again --- */
    int (*note_resting)(struct node *n, bool is_resting);
    int (*report)(struct node *n, const struct report *r); /* NULL withdraws it */
    int (*remember)(struct node *n, const struct memory *m, bool is_awaited);
    int (*set_score)(struct node *n, size_t member, enum score score);
    int (*explain)(struct node *n, const char *why); /* for people; NULL withdraws it */
    void (*forget_written)(struct node *n);          /* the cluster may have lost the attributes */
};

/* Call an effect. */
#define DO(node, effect, ...) (node)->effects->effect((node)__VA_OPT__(, ) __VA_ARGS__)

#endif
