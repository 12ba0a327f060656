/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_FENCING_TRIAL_H
#define OCF_AWS_FENCING_TRIAL_H

#include "ocf/cib.h"

/*
 * Finds out whether the cluster can fence its nodes: each node needs a device of fence_ec2_instance
 * or fence_aws that identifies the node's instance, and EC2 must allow this instance to be stopped.
 * Otherwise a fault would be noticed only in an emergency.
 */

/*!
 * \brief Check all nodes, and show the problem of each node in its attribute `fencing-problem`
 *
 * Each refused call adds an entry to the audit logs, so EC2 is rarely asked: once a day, after a
 * change of the devices or the nodes, and in each validation by an operator.
 *
 * \param[in] is_validation  true: also print the problems, as findings of validate-all
 */
void fencing_trial(struct ocf_ctx *ctx, struct cib *c, bool is_validation);

#endif
