/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LEASE_H
#define OCF_AWS_LEASE_H

#include "cluster/cib.h"

#include <pthread.h>

/*
 * The right to change the cluster, which one command holds at a time. It is a set of properties in
 * the CIB, and has an end that a thread of its holder keeps moving. The holder's constraints have
 * the same end, so Pacemaker ignores them soon after the process or its node has died.
 *
 * Each write carries its condition as an XPath, which the CIB tests and applies in one step. No
 * write succeeds without quorum, because it could outrank the CIB of the majority.
 */

/* The id of the properties. The ids of the constraints begin with it. */
#define LEASE_ID "ocf-aws-operation"

/*
 * The term after a change is shorter than the recommended failure-timeout, so that no failed start
 * is tried again. Each renewal doubles it, because a renewal makes Pacemaker abort its transition
 * and repeat its notifications. With a fixed term, slow notifications would never lead to a
 * promotion.
 */
constexpr int LEASE_S = 40;
constexpr int LEASE_MAX_S = 640;

struct lease_constraint {
    const char *resource; /* a group, a clone, or a primitive outside of both */
    const char *node;
    const char *score;
    bool is_for_other_nodes;
    const char *promoted; /* the clone's primitive, if the score is for its promotion */
};

/* A zeroed struct is not held. */
struct lease {
    char token[48];
    bool is_held;
    unsigned n_constraints;
    uint64_t term_s;
    struct deadline renewal;
    pthread_t renewer;
    pthread_mutex_t mutex; /* of n_constraints, term_s and renewal */
    int end_fd;
};

/*! \brief Return the description of the holder at the time \p now_s, or nullptr. */
const char *lease_holder(const struct cib *c, uint64_t now_s);

/*! \brief Remove what a dead holder has left, if \p c has any. A failure is only logged. */
void lease_sweep(const struct cib *c, struct deadline d);

/*! \brief Take the lease. Returns -ERR_CONFLICT if the CIB has one, or has no quorum. */
int lease_take(struct lease *l, const char *holder, struct err *e) OCF_MUST_CHECK;

/*! \brief Merge sections such as <nodes> into the configuration. -ERR_CONFLICT: the lease is lost.
 */
int lease_merge(const struct lease *l, const char *sections, struct err *e) OCF_MUST_CHECK;

/*! \brief Delete all elements at an XPath below <configuration>. Fails as lease_merge(). */
int lease_delete(const struct lease *l, const char *path, struct err *e) OCF_MUST_CHECK;

/*! \brief Add constraints, all in one step. */
int lease_constrain(struct lease *l, const struct cib *c, const struct lease_constraint *items,
                    size_t n, struct err *e) OCF_MUST_CHECK;

/*! \brief Remove the constraints, except the \p n_kept oldest. */
int lease_unconstrain(struct lease *l, unsigned n_kept, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Tell the agents which resources are on a planned move; see ocf/start.c
 *
 * \param[in] origin     the node that they leave
 * \param[in] resources  their ids, separated by spaces; "" for none
 */
int lease_mark_move(const struct lease *l, const char *origin, const char *resources,
                    struct err *e) OCF_MUST_CHECK;

enum lease_move {
    LEASE_NO_MOVE,
    LEASE_MOVE_AWAY,
    LEASE_MOVE_BACK, /* the node is the origin */
};

/*! \brief Find out whether the start of a resource on a node belongs to a planned move. */
enum lease_move lease_move_of(const struct cib *c, uint64_t now_s, const char *resource,
                              const char *node);

/*! \brief Remove the lease with its constraints. After a failure they still expire. */
int lease_release(struct lease *l, struct err *e) OCF_MUST_CHECK;

/*! \brief Add constraints to a copy of the CIB, instead of any that a lease has for their resource.
 */
void lease_simulate(const struct cib *copy, const struct lease_constraint *items, size_t n);

#endif
