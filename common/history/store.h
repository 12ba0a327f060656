/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_HISTORY_STORE_H
#define OCF_AWS_HISTORY_STORE_H

#include "history/record.h"

/* The copies of the history: in the memory of the cluster, and on the disk of each node. */

#define STORE_PARENT "/var/lib/pacemaker"

/*! \brief Merge the cluster's copies into \p h. -ERR_MALFORMED: all of them are damaged. */
int store_fetch(struct deadline d, struct history *h, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Set a private attribute for \p node and for one other member
 *
 * Pacemaker deletes the attributes of a node that leaves, and a node in standby sets none.
 */
int store_publish(const struct cib *c, const char *node, const char *name, const char *text,
                  struct deadline d, struct err *e) OCF_MUST_CHECK;

/*! \brief Append this node's file. A missing one is empty. */
int store_load(struct buf *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Replace this node's file, so that a loss of power leaves the old or the new one. */
int store_save(const char *text, struct err *e) OCF_MUST_CHECK;

/*! \brief Add a <verb name subject user on at/> to \p parent for each recent history_announce(). */
int store_fetch_verbs(struct deadline d, const struct xml_node *parent,
                      struct err *e) OCF_MUST_CHECK;

#endif
