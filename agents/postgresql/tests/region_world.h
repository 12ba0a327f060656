/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_REGION_WORLD_H
#define OCF_AWS_REGION_WORLD_H

/* Two regions as the effects of actions/site.h see them. Even nodes are in region 0. */

#include "actions/site.h"
#include "histories.h"

constexpr int GLOBE_NODES = 4;
constexpr int GLOBE_GRANTS = 8;
constexpr uint8_t FOUNDED = 1; /* the lineage without any grant */
constexpr uint8_t NO_LIMIT = UINT8_MAX;

enum globe_property : uint32_t {
    GLOBE_TWO_PRIMARIES = 1U << 0,
    GLOBE_LOST_COMMIT = 1U << 1,
    GLOBE_RETURNED = 1U << 2,
    GLOBE_OVERRIDDEN = 1U << 3,
    GLOBE_EMPTY = 1U << 4,
    GLOBE_ACTS_LATER = 1U << 5,
    GLOBE_WRONG_TIME = 1U << 6,
    GLOBE_ERASED = 1U << 7,
    GLOBE_MIXED = 1U << 8,
    GLOBE_STOPPED = 1U << 9,
    GLOBE_FOREIGN_MEMBER = 1U << 10,
    GLOBE_BOTH_REWOUND = 1U << 11,
    GLOBE_FORGOTTEN = 1U << 12,
    GLOBE_DEAD_END = 1U << 13,
};

/* A search compares these structs as bytes. */
#pragma GCC diagnostic push
#pragma GCC diagnostic error "-Wpadded"

/* All lineages are one tree. The number of its last grant is the digest of a lineage. */
struct globe_grant {
    uint8_t parent, node, epoch, base_timeline, base_lsn;
    /* Only the properties read these. */
    bool is_forced; /* a loss was announced */
    bool is_blind;  /* and a node of the other region did not answer */
    bool has_served;
};

/* Each commit comes with a heartbeat. Its time is the number of its mark, from 1. */
struct globe_beat {
    uint8_t grant, certain, timeline, lsn;
};

struct globe_supersession {
    uint8_t lineage, epoch;
};

struct globe_disk {
    history_id history;
    record_id record;
    uint8_t lineage; /* 0 if there is no data */
    uint8_t origin;  /* enum data_origin */
    uint8_t source;  /* of the last start, plus 1 */
    struct globe_supersession superseded;
    bool is_passive, is_rewinding, is_new_copy, is_replicated, has_written, ran_as_copy;
    bool is_restored;
};

/* A copy may connect to its source. The admission is stale once a watch has let it stand. */
enum admission : uint8_t { ADMISSION_NONE, ADMISSION_FRESH, ADMISSION_STALE };

/* What a power loss erases: the processes, the files below /run, and the attributes. */
struct globe_memory {
    bool is_on;
    uint8_t server; /* enum server_role */
    enum admission admission;
    bool is_connected;
    uint8_t recalled; /* the grant in the ticket at the last watch, plus 1 */
    bool has_intent;
    uint8_t intent;
    bool is_overridden; /* the other region was forced while this node was taking over */
    bool wants_turn[2];
    bool shows_unusable;
    bool is_member;
    bool has_instance;
    bool is_promoted;
    bool is_sure;  /* by the rules of two nodes */
    uint8_t grant; /* under which it was promoted */
};

struct globe_node {
    struct globe_disk disk;
    struct globe_memory run;
};

struct globe_ticket {
    uint8_t grant;
    struct globe_supersession superseded;
};

/* How often each kind of event may still happen. */
struct globe_allowance {
    uint8_t grants;
    uint8_t commits;
    uint8_t tails;  /* a record that only the copies get, and that nobody acknowledges */
    uint8_t faults; /* a power loss or a restore */
    uint8_t cuts;   /* between the regions */
    uint8_t by_hand;
    uint8_t mishaps; /* in the middle of an action */
    uint8_t overlaps;
    uint8_t disorders;  /* another step than the usual next one, or another answer than the usual */
    bool recalls;       /* a watch may use the ticket that an earlier one has read */
    uint8_t recoveries; /* of data that does not open as a standby */
};

struct globe {
    struct globe_node nodes[GLOBE_NODES];
    struct globe_ticket tickets[2];
    struct globe_grant grants[GLOBE_GRANTS];
    struct globe_beat beats[8];
    uint8_t n_nodes; /* with 2, a sibling that has the same data is imagined for each */
    uint8_t n_grants, n_marks;
    uint8_t clock; /* the latest epoch */
    bool is_cut;
    /* What has really happened. */
    uint8_t commits; /* the marks that are no promotion by a DBA */
    uint8_t owed;    /* those that no --force has given up */
    uint8_t last;    /* the latest commit, if a superseded region has made it and still has it */
    uint8_t granted; /* the latest grant */
    uint8_t serving; /* the latest one that has led to a promotion, and so has the clients */
    bool has_lost_power;
    struct globe_allowance left; /* comes last */
};

#pragma GCC diagnostic pop

/* One course of an event. The search repeats the event until it has tried all choices. */
struct course {
    struct globe *w;
    const struct site_effects *effects;
    uint32_t violated;
    bool is_calm; /* each choice is the usual one */
    bool is_void; /* it equals another course */
    uint8_t busy; /* a bit for each node that is in the middle of an action */
    enum shown shown[GLOBE_NODES];
    uint8_t choices[200], n_options[200];
    size_t n_choices, n_given;
    const char *story[24];
    size_t n_words;
};

/* One action on one node. It is the `world` of the site. */
struct visit {
    struct site site;
    struct course *c;
    struct globe *w;
    int n;
    bool is_inner; /* it happens in the middle of another one */
    bool is_interruptible;
    bool is_disturbed;     /* by a mishap or another event */
    bool is_killed;        /* it runs on to its end, but has no more effects */
    uint8_t asked, silent; /* a bit for each node, and one more for AWS */
    /* What was true when the action looked. Only the properties read it. */
    bool is_unmanaged;
    bool is_hindered; /* a change of the ticket would take effect only later */
    bool saw_active, saw_silence, saw_cover;
    bool has_admitted, has_saved_wal, has_consent, has_granted, has_revoked;
    struct grant lineages[PEERS_MAX + 1][GLOBE_GRANTS];
};

extern const char *const globe_names[GLOBE_NODES];
extern const struct site_effects globe_effects;

/*
 * A search in every order of events would be too large with some details, which the others have.
 * It forgets admissions, former sources and supersessions. A connection outlasts a silence, and
 * only members lose their power.
 */
static inline bool
globe_is_coarse(const struct globe *w)
{
    return w->left.disorders == NO_LIMIT;
}

/* --- choices; see region_search.c --- */

bool globe_spend(uint8_t *allowance);

/*! \brief Return a number below \p n, of which the search tries each. 0 is the usual one. */
int course_pick(struct course *c, int n);

/*! \brief Add static text to the name of the event. */
void course_tell(struct course *c, const char *words);

/*! \brief Whether something unusual happens, which counts as a disorder. */
bool course_deviates(struct course *c, const char *words);

/*! \brief Let another event happen in the middle of an action. */
void course_overlap(struct course *c);

static inline void
forbid(struct course *c, bool is_so, enum globe_property p)
{
    c->violated |= is_so ? p : 0;
}

/* --- what PostgreSQL and the machines do; see region_world.c --- */

/* NOLINTNEXTLINE(bugprone-macro-parentheses): k is declared */
#define EACH_REMOTE(k, w, n) for (int k = 1 - (n) % 2; k < (w)->n_nodes; k += 2)
#define TICKET(w, n)         (&(w)->tickets[(n) % 2])
#define SIBLING(n)           ((n) ^ 2)

uint8_t globe_marks(const struct globe *w, int n);

/*! \brief Return the marks that any node has. */
uint8_t globe_all_marks(const struct globe *w);

/*! \brief Return the time of the last heartbeat that a node has, or 0. */
uint8_t globe_time(const struct globe *w, int n);

/*! \brief Return the node of a region whose database the cluster has opened, or -1. */
int globe_primary(const struct globe *w, int region);

/*! \brief Count the nodes of the other region that replicate from this one. */
int globe_copies(const struct globe *w, int n);

/* What the agent of the database does. The last is pair_choose(). */
void globe_review(struct globe *w, int n);
void globe_record_promotion(struct globe *w, int n);
void globe_choose(struct globe *w, int n);

void globe_write(struct globe *w, int n, struct wal_record r);
void globe_begin_timeline(struct globe *w, int n, uint8_t mark);
void globe_connect(struct course *c, int n);
void globe_stop_server(struct globe *w, int n);
void globe_switch_off(struct globe *w, int n);
void globe_coarsen(struct globe *w);

/*! \brief Give a node the data directory of another one, as pg_rewind and pg_basebackup do. */
void globe_copy(struct globe_disk *to, const struct globe_disk *from);

/* --- what an action meets; see region_effects.c --- */

/*!
 * \brief Let a mishap happen before an effect, and fail if that prevents the effect
 *
 * \param[in] is_shared  other events can see or change what it touches, so one may come first
 */
int visit_step(struct site *s, const char *effect, bool is_shared) OCF_MUST_CHECK;

/*! \brief Whether the server of node \p k runs, and can be reached. */
bool visit_reaches(struct visit *v, int k);

bool visit_reaches_aws(struct visit *v);

/*! \brief Whether AWS shows that the clients have left a grant for a later one. */
bool visit_sees_clients_gone(struct visit *v, const struct globe *w);

int visit_node_of(const struct visit *v, size_t peer);

/*! \brief Check a time up to which a node says that it has all commits of the other region. */
void visit_judge_time(const struct visit *v, uint64_t complete_s);

#endif
