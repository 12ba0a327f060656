/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LOCAL_CLUSTER_H
#define OCF_AWS_LOCAL_CLUSTER_H

#include "operation.h"

/* Pacemaker and Corosync on this node. */

bool local_cluster_runs(const struct operation *op);

/*! \brief Start them if necessary, and look once this node has joined and has quorum. */
enum status local_cluster_start(struct operation *op);

enum status local_cluster_stop(struct operation *op);

/*! \brief Read the CIB on this node's disk, and return the <node> with the host's name, or NULL. */
const struct xml_node *local_cluster_saved_node(struct cib *ret);

#endif
