/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_PUBLISHED_H
#define OCF_AWS_POSTGRESQL_PUBLISHED_H

#include "actions/effects.h"
#include "rules/wal_text.h"

/*
 * The texts of the two private node attributes. Each is a line of words NAME=VALUE, and begins with
 * its version. A reader skips a name that it does not know, and a text of another version.
 *
 *   RESOURCE-state   v=1 active=1 ready=1 restored=1 end=POSITION record=RECORD
 *   RESOURCE-memory  v=1 serial=7 latest=POSITION unfollowed=NODE forced=NODE forced-end=POSITION
 *                    had:NODE=POSITION ...
 */

/*! \brief Return the index of a node, or NO_MEMBER. Pacemaker ignores the case of a name. */
size_t member_named(const struct node *n, const char *name);

void state_format(const struct report *r, struct buf *ret);

bool state_parse(const char *text, struct wal_memory **memory, struct report *ret) OCF_MUST_CHECK;

void memory_format(const struct node *n, const struct memory *m, struct buf *ret);

bool memory_parse(const struct node *n, const char *text, struct wal_memory **memory,
                  struct memory *ret) OCF_MUST_CHECK;

#endif
