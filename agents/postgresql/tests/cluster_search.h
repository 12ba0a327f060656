/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CLUSTER_SEARCH_H
#define OCF_AWS_CLUSTER_SEARCH_H

#include "broken_effects.h"
#include "imitation.h"

/* The cluster takes its usual steps, but no node returns. */
#define REST ""

struct cluster_run {
    const char *name;
    struct allowance allowance;
    enum breakage breakage;
    uint32_t violates; /* the property that the breakage must violate */
    /*
     * What happens before the search, so that this reaches deeper. Each line is "NODE: EVENT", or
     * REST. The list ends with NULL.
     */
    const char *const *prelude;
};

/*!
 * \brief Try all events, and the advice in each world. Returns how many runs have ended wrongly
 *
 * If the variable MODEL_RUN is set, only the runs whose names contain it are made.
 */
size_t cluster_search(uint8_t n_nodes, const struct cluster_run *runs, size_t n_runs);

#endif
