/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NODE_RECORD_H
#define OCF_AWS_NODE_RECORD_H

#include "cluster/node_search.h"

/*
 * Record the instances of nodes in permanent attributes, and in \p nodes. The functions write only
 * what has changed, because each write changes the cluster's configuration. Errors are only logged.
 */

/*! \brief Record the instance of this node, as IMDS has named it. */
void node_record_own(struct cluster_nodes *nodes, struct own_instance *own, struct deadline d);

/*!
 * \brief Record the holder of another node's address, if that node is a member and answers
 *
 * Rule 7 of identity.h says which holders may be recorded.
 *
 * \return whether the record has changed
 */
bool node_record_member(struct cluster_nodes *nodes, const struct own_instance *own,
                        const struct node_query *q, struct deadline d);

#endif
