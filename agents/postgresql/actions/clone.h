/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_CLONE_H
#define OCF_AWS_POSTGRESQL_CLONE_H

#include "actions/effects.h"

/*
 * The actions of a replicated database. Each gathers facts, asks a rule, and applies effects.
 * docs/develop/replication.md says why they lose no commit. Errors are in n->e.
 */

enum instance_state {
    INSTANCE_STOPPED,
    INSTANCE_UNPROMOTED,
    INSTANCE_PROMOTED,
    INSTANCE_FAILED,
    INSTANCE_FAILED_PROMOTED,
};

int clone_start(struct node *n) OCF_MUST_CHECK;

/*! \brief Fails only if a process is left. */
int clone_stop(struct node *n) OCF_MUST_CHECK;

int clone_promote(struct node *n) OCF_MUST_CHECK;

int clone_demote(struct node *n) OCF_MUST_CHECK;

enum instance_state clone_probe(struct node *n);

/*! \brief An instance that runs may have an error too: it could not do all of its work. */
enum instance_state clone_monitor(struct node *n, bool is_promoted);

/* The notifications. */
int clone_after_start(struct node *n) OCF_MUST_CHECK;
int clone_after_stop(struct node *n) OCF_MUST_CHECK; /* of another node */
int clone_before_promotion(struct node *n, size_t chosen) OCF_MUST_CHECK;
int clone_after_promotion(struct node *n, size_t active) OCF_MUST_CHECK;

/*! \brief For an operator: offer this database. -ERR_NOT_FOUND if the instance is not started. */
int clone_resume(struct node *n, bool is_forced) OCF_MUST_CHECK;

#endif
