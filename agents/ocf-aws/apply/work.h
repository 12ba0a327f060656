/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_WORK_H
#define OCF_AWS_WORK_H

#include "apply/nodes.h"
#include "operate/operation.h"

/* What `apply` and `remove` share. */

struct work {
    struct operation *op;
    struct system s;
    struct nodes nodes;
    unsigned n_looks; /* while the services start */
};

/* Take a step, and give up if it has a problem. */
#define WORK(w, call)                                                                              \
    do {                                                                                           \
        const char *problem_ = (call);                                                             \
        if (problem_ != nullptr) {                                                                 \
            return operation_give_up((w)->op, problem_);                                           \
        }                                                                                          \
    } while (0)

/*! \brief Look at the cluster, and gather the facts. */
enum status work_begin(struct work *w, struct operation *op, struct definitions all);

/*! \brief Read the CIB anew. */
const char *work_read_cluster(struct work *w);

/*! \brief Take the turn, or take it again if it has expired. */
enum status work_take_turn(struct work *w);

/*! \brief Refuse a new plan that has a line which \p confirmed lacks. */
const char *work_compare(const struct work *w, const struct effects *confirmed);

constexpr uint64_t WORK_FOLLOW_MS = 1000;

/*! \brief Wait until the cluster has nothing left to do, and look. */
enum status work_settle(struct work *w);

/*! \brief Write aws.sh for the stage that the command has reached, and say what to do with it. */
enum status work_write_aws(struct work *w, const char *stage, const char *option);

void work_done(struct work *w);

#define OCF_WORK OCF_CLEANUP(work_done)

#endif
