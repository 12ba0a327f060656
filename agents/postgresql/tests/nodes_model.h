/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NODES_MODEL_H
#define OCF_AWS_NODES_MODEL_H

/* The properties of the models of two and of three nodes, and the WAL of the former. */

#include "rules/nodes.h"
#include "tests/explore.h"

constexpr int WAL_RECORDS_MAX = 16;
constexpr int WAL_EPOCHS_MAX = 10;

/* A bit for each record, in the order of writing. Properties compare sets, and never positions. */
typedef uint16_t record_set;

/* A promotion by the cluster. Its index is its epoch, and 0 stands for the set-up. */
struct wal_promotion {
    record_set base;
    uint16_t base_epoch;
};

/* What a node's data directory says about itself besides the WAL. */
struct marks {
    uint8_t state; /* of the record of a promotion */
    uint8_t epoch;
    uint8_t node;
    bool has_written;
};

#define MARKS_FIRST(node) {.state = RECORD_VALID, .has_written = (node) == 0}

struct wal {
    struct wal_promotion promotions[WAL_EPOCHS_MAX];
    uint8_t timelines[WAL_RECORDS_MAX];
    record_set all;
    record_set commits;
    record_set acknowledged; /* without those that a restore or --force has given up */
    record_set by_hand;      /* the records of strays, until --force adopts them */
    uint16_t last_epoch;
};

#define WAL_FIRST {.timelines = {1}, .all = 1}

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
};

/* How often each event may still happen. */
struct budget {
    uint8_t commits;
    uint8_t faults;
    uint8_t pauses; /* a cut, or maintenance mode */
    uint8_t snapshots;
    uint8_t restores;
    uint8_t forces;
    uint8_t by_hand;  /* promotions by a DBA, and writes after them */
    uint8_t undoings; /* the DBA starts a stray as a standby again */
};

static inline bool
spend(uint8_t *left)
{
    return *left > 0 && (*left)-- > 0;
}

/* Both functions return the properties that are violated. */
struct nodes_model {
    size_t world_size;
    uint32_t (*try_events)(struct search *s, const void *world);
    uint32_t (*follow_advice)(const void *world);
};

struct nodes_run {
    const char *name;
    struct budget budget;
    int mutation;
    uint32_t violates; /* the search ends when it has found this */
};

/*! \brief Try all events, and the advice in each world. Returns the violated properties. */
uint32_t nodes_search(const struct nodes_model *m, const struct nodes_run *r, const void *first);

static inline bool
wal_includes(record_set whole, record_set part)
{
    return (part & ~whole) == 0;
}

/*! \brief Return a position as attributes have it, without its ancestry. */
struct position wal_position(const struct wal *w, record_set records);

void wal_commit(struct wal *w, record_set *records);

/*! \brief Begin the next timeline. Another database may have used its number. */
void wal_promote(struct wal *w, record_set *records);

/*! \brief Promote a standby as a DBA does, or else add a record to its stray timeline. */
void wal_write_by_hand(struct wal *w, record_set *records, struct marks *marks);

/*!
 * \brief Start a stray as a standby before any hook has seen it
 *
 * Returns false in the case that the models leave out: its node has the record of a promotion at
 * the very place where its timeline began.
 */
bool wal_hide_writing(const struct wal *w, record_set records, struct marks *marks);

/*! \brief Return the record of a promotion. It is valid until the next call for another world. */
struct promotion wal_record(const struct wal *w, struct marks marks);

/* A node, and the records that the nodes which are on have published. */
struct wal_view {
    int self;
    record_set records;
    enum cluster_role role;
    struct marks others[3];
};

/*! \brief Do as review_record() of promotions.sh. */
void wal_review(const struct wal *w, const struct wal_view *v, struct marks *marks);

/*! \brief Do as record_promotion() of promotions.sh. */
void wal_record_promotion(struct wal *w, const struct wal_view *v, struct marks *marks);

/*! \brief Do as shared_end() of rejoin.sh. Without \p reads_record it compares only numbers. */
struct position wal_shared_end(const struct wal *w, record_set ours, record_set theirs,
                               bool reads_record);

#endif
