/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LOCAL_CLUSTER_H
#define OCF_AWS_LOCAL_CLUSTER_H

#include "operation.h"

/* Pacemaker and Corosync on this node. */

/*! \brief Start them if necessary, and look once this node has joined and has quorum. */
enum status local_cluster_start(struct operation *op);

enum status local_cluster_stop(struct operation *op);

/*! \brief Read the CIB on this node's disk. If there is none, \p e stays as it is. */
bool local_cluster_read_saved(struct cib *ret, struct err *e);

/*! \brief Read that CIB, and return the <node> with the host's name, or NULL. */
const struct xml_node *local_cluster_saved_node(struct cib *ret);

/* A drained node is in standby mode, and has this attribute, for which the next drain waits. */
#define DRAINED "aws-drained"

bool node_is_drained(const struct xml_node *node);

/*! \brief Return this node's name if it is drained and its Pacemaker is stopped, or else NULL. */
const char *local_cluster_drained_name(struct deadline d);

/*! \brief Whether systemd says that a unit does not run. No answer counts as false. */
bool local_cluster_is_inactive(const char *unit, struct deadline d);

#endif
