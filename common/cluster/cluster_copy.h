/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CLUSTER_COPY_H
#define OCF_AWS_CLUSTER_COPY_H

#include "cluster/copy_rule.h"
#include "cluster/own_instance.h"

/* Collect the facts for the rule of copy_rule.h, and act on its result. */

/*!
 * \brief Tell the other members which instance this node is, because EC2 cannot always show that
 *
 * The value lasts while the node is a member, and is in no backup. A failure is only logged.
 */
void cluster_copy_tell(const struct own_instance *own, struct deadline d);

/*!
 * \brief Find out whether this cluster is a copy
 *
 * If this node or a member says that it is on its recorded instance, no request is sent. Otherwise
 * EC2 is asked in the region of each record, for a few seconds at most. Unless the cluster is the
 * original, the function sets `keeps_records` in \p nodes.
 *
 * \param[in]  own  after own_instance_identify() or own_instance_guess(), even if that has failed
 * \param[out] e    for a copy, -ERR_CONFLICT with the remedy. In doubt, -ERR_CONFLICT if the
 *                  answers do not settle it, or else why there is no answer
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
