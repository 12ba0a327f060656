/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMITS_H
#define OCF_AWS_POSTGRESQL_COMMITS_H

#include "actions/effects.h"

/* The effects with which two nodes decide whether commits wait; see actions/pair.h. */

int commits_read_claim(struct node *n, struct claim *ret);
int commits_store_claim(struct node *n, struct claim claim);
int commits_let_alone(struct node *n, bool is_alone);
int commits_enforce_waiting(struct node *n, size_t member);
int commits_await_receipt(struct node *n, size_t member);
int commits_begin_vouching(struct node *n);
int commits_end_vouching(struct node *n);
bool commits_is_present(struct node *n, size_t member);
bool commits_is_down(struct node *n, size_t member);

/*! \brief Fill the members of the notes that are about these. */
void commits_look(struct node *n, struct notes *ret);

#endif
