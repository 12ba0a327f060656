/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_ATTRIBUTES_H
#define OCF_AWS_POSTGRESQL_ATTRIBUTES_H

#include "state/world.h"

/*
 * The effects on node attributes. A note in the state directory has the value that was written
 * last, so that a monitor at rest need not ask Pacemaker.
 */

int attributes_read_reports(struct node *n, struct report ret[NODES_MAX]);
int attributes_report(struct node *n, const struct report *r);
int attributes_recall(struct node *n, struct memory *ret);
int attributes_remember(struct node *n, const struct memory *m, bool is_awaited);
int attributes_set_score(struct node *n, size_t member, enum score score);
int attributes_explain(struct node *n, const char *why);
bool attributes_is_offered(struct node *n);
void attributes_note_link(struct node *n, uint64_t link);
void attributes_forget_written(struct node *n);

/*! \brief Forget the notes if pacemaker-attrd was restarted, which erases this node's attributes.
 */
void attributes_watch_daemon(struct node *n);

/*! \brief Another node may change the score of one that takes part in a comparison. */
void attributes_forget_score(struct node *n);

/*! \brief Fill the members of the notes that tell what this node has written. */
void attributes_look(struct node *n, struct notes *ret);

#endif
