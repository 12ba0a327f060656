/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_COURIER_H
#define OCF_AWS_COURIER_H

#include "cli/problem.h"
#include "jobs/letter.h"

/* Has the nodes run scripts of agents/steps. See letter.h. */

struct job {
    const char *node;
    const char *script;
    struct map files;      /* for its directory, by name */
    bool shows_output;     /* while it runs */
    bool restarts_cluster; /* so its node may be silent for minutes */
    /* The result. */
    bool has_succeeded;
    bool is_lost; /* the node has not run it to its end, and `output` says why */
    const char *output;
    struct map results; /* the files result.NAME that it has written, by NAME */
};

struct courier {
    struct terminal *t;
    const char *own_node;
    int cancel_fd;
    /* The rest is zeroed at first. */
    const char *session;
    struct letter_key key;
    struct {
        struct line_to_node *items;
        size_t n;
    } lines;
};

/*!
 * \brief Run jobs: those of one node in their order, and those of several nodes at the same time
 *
 * \return nullptr if each job has a result, even a failure; else a problem
 */
const char *courier_run(struct courier *c, struct job *jobs, size_t n);

/*! \brief Dismiss the workers. One that is busy finishes its job. */
void courier_done(struct courier *c);

#endif
