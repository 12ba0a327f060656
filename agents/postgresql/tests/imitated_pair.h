/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_IMITATED_PAIR_H
#define OCF_AWS_IMITATED_PAIR_H

#include "actions/effects.h"

/* The effects that only two nodes have. They follow state/commits.c. */

int imitated_read_claim(struct node *n, struct claim *ret);
int imitated_store_claim(struct node *n, struct claim claim);
bool imitated_is_present(struct node *n, size_t member);
bool imitated_is_down(struct node *n, size_t member);
int imitated_let_commit_alone(struct node *n, bool is_alone);
int imitated_enforce_waiting(struct node *n, size_t member);
int imitated_await_receipt(struct node *n, size_t member);
int imitated_begin_vouching(struct node *n);
int imitated_end_vouching(struct node *n);
void imitated_note_link(struct node *n, uint64_t link);

/*! \brief Let the worker in pair_vouch() go on for some effects, or until it has to wait. */
void imitated_vouch(struct node *n, int n_effects);

#endif
