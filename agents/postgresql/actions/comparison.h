/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMPARISON_H
#define OCF_AWS_POSTGRESQL_COMPARISON_H

#include "actions/effects.h"

/* How the databases compare their data while none is active. */

constexpr int REASON_MAX = 400;

/* This node's part in a comparison, and what it knows of the others. */
struct comparison {
    struct data_view data;
    enum volume_state volumes;
    struct report reports[NODES_MAX];
    struct memory memory;
};

/*! \brief Review the record of the data against those of the others, and store the result. */
void record_review(struct node *n, struct data_view *data, enum cluster_role role,
                   const struct report *others, size_t n_others);

/*! \brief As record_review(), but store nothing. */
struct promotion record_reviewed(const struct node *n, const struct data_view *data,
                                 enum cluster_role role, const struct report *others,
                                 size_t n_others);

/*! \brief Return the record of a promotion of this node that is about to happen. */
struct promotion record_next(const struct node *n, const struct comparison *c);

/*! \brief Whether a promotion has time for the replay up to \p end_lsn. */
bool has_little_to_replay(uint64_t replayed_lsn, uint64_t end_lsn);

/*! \brief Whether this node's primary can be started again as it was, without a recovery. */
bool can_reopen(const struct node *n, const struct server_view *view, const struct data_view *data);

/*!
 * \brief Read the data of a database that receives nothing, and fill its entry of c->reports
 *
 * The reports of the others must have been read, and on two nodes the memory.
 */
int comparison_prepare(struct node *n, const struct server_view *view,
                       struct comparison *c) OCF_MUST_CHECK;

/*! \brief Cut the database off from its source, and tell the others what it has. */
int comparison_enter(struct node *n, const struct server_view *view,
                     struct comparison *ret) OCF_MUST_CHECK;

/*! \brief Return the members as the rules take them. The result points into \p members. */
struct membership comparison_members(const struct node *n, const struct comparison *c,
                                     struct member members[NODES_MAX]);

/*! \brief Change \p memory into what a rule has made of \p m. */
void comparison_keep(const struct membership *m, struct memory *memory);

struct judgement {
    bool is_allowed;
    bool is_resumable; /* an operator may allow it without accepting a loss */
    size_t newer;      /* a member that has more, or NO_MEMBER */
    char reason[REASON_MAX];
    char advice[REASON_MAX];
};

/*! \brief Whether a member may be promoted. c->memory must have been recalled. */
struct judgement comparison_judge(const struct node *n, const struct comparison *c, size_t member);

/*! \brief Bar a member that may not be promoted, and offer the one that has more. */
int comparison_redirect(struct node *n, const struct comparison *c, size_t member,
                        const struct judgement *j) OCF_MUST_CHECK;

/*! \brief Take this node's score away, and tell people why. */
int bar(struct node *n, const char *format, ...) OCF_PRINTF(2, 3) OCF_MUST_CHECK;

/*! \brief Give this node a positive score. */
int offer(struct node *n, enum score score) OCF_MUST_CHECK;

#endif
