/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LOCAL_CLUSTER_H
#define OCF_AWS_LOCAL_CLUSTER_H

#include "operate/operation.h"

/* Pacemaker and Corosync on this node. */

/*! \brief Start them if necessary, and look once this node has joined and has quorum. */
enum status local_cluster_start(struct operation *op);

enum status local_cluster_stop(struct operation *op);

#endif
