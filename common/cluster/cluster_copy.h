/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CLUSTER_COPY_H
#define OCF_AWS_CLUSTER_COPY_H

#include "cluster/own_instance.h"

/*
 * A cluster that was restored from a backup has the configuration of its original, and with it the
 * addresses and the recorded instances. It is a copy if both of these hold:
 *
 *   - No member runs on its recorded instance, and no node that has left the cluster did so. A
 *     replaced node, whose record is old, thus stays the original when its peer fails.
 *   - EC2 shows a recorded instance running outside of this cluster.
 *
 * The predecessor of this node is outside, unless this node has the recorded address in the
 * recorded VPC. Another instance is outside if it lacks the Corosync address of its node. All are
 * outside if this node has taken its recorded address to another VPC, because two VPCs with the
 * same addresses cannot reach each other.
 *
 * The words "outside of this cluster" matter to a new node whose peer hangs. That peer is no
 * member and its instance runs, but the new node must fence it.
 *
 * A node that has found itself a copy since its boot remains one while that instance is only
 * stopped, or EC2 does not answer. Otherwise a drill would take over during a maintenance.
 */

enum cluster_origin {
    CLUSTER_IS_ORIGINAL,
    CLUSTER_IS_COPY,
    CLUSTER_MAY_BE_COPY, /* there is no answer, so starts and fencing go on */
};

/*!
 * \brief Find out whether this cluster is a copy
 *
 * A node on its recorded instance sends no request. Any other node asks EC2, for a few seconds at
 * most. Unless the cluster is the original, the function sets `keeps_records` in \p nodes.
 *
 * \param[in]  own  after own_instance_identify() or own_instance_guess(), even if that has failed
 * \param[out] e    for a copy, -ERR_CONFLICT with the remedy; else why there is no answer
 */
enum cluster_origin cluster_copy_check(struct aws_client *client, struct cluster_nodes *nodes,
                                       const struct own_instance *own, struct deadline d,
                                       struct err *e);

/*!
 * \brief Check that no instance of the original can run a service. Call it only in a copy
 *
 * \return 0, -ERR_CONFLICT, or the reason why EC2 gave no answer
 */
int cluster_copy_require_original_off(struct aws_client *client, const struct cluster_nodes *nodes,
                                      const struct own_instance *own, struct deadline d,
                                      struct err *e) OCF_MUST_CHECK;

/*! \brief Whether any node has a recorded instance. Otherwise a copy cannot be recognized. */
bool cluster_copy_has_records(const struct cluster_nodes *nodes);

#endif
