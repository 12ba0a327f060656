/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_WORKER_H
#define OCF_AWS_POSTGRESQL_WORKER_H

#include "actions/effects.h"

/* Work that outlasts the timeout of any action runs in a process of its own, one for each job. */

/*! \brief Return when the process has begun. It has a week for \p work, and logs to syslog. */
int worker_begin(struct node *n, const char *job, void (*work)(struct node *n, size_t member),
                 size_t member) OCF_MUST_CHECK;

bool worker_runs(const struct node *n, const char *job);

/*! \brief End the process. One that does not heed SIGTERM gets half of the time that is left. */
int worker_end(struct node *n, const char *job) OCF_MUST_CHECK;

#endif
