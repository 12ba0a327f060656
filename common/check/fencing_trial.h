/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_FENCING_TRIAL_H
#define OCF_AWS_FENCING_TRIAL_H

#include "aws/client.h"
#include "cluster/cib.h"
#include "findings/finding.h"

/*
 * Finds out before an emergency whether each node can be fenced: its fence device must identify the
 * node's instance, and EC2 must allow the instance to be stopped. No instance is stopped. Each
 * device is tried with its own credentials; `caller` is as for device_client_new().
 */

/* The permanent attribute that shows the problem of a node in crm_mon. */
#define FENCING_PROBLEM_ATTRIBUTE "fencing-problem"

/*! \brief Try all nodes, append the findings, and update the attributes. */
void fencing_trial(struct aws_client *caller, const struct cib *c, struct deadline d,
                   struct findings *ret);

/*!
 * \brief The same without findings, if the last trial is a day old or the settings have changed
 *
 * Refused calls fill audit logs, so a monitor does not repeat them sooner.
 */
void fencing_trial_if_due(struct aws_client *caller, const struct cib *c, struct deadline d);

/*! \brief Append the settings on which the result depends. */
void fencing_trial_settings(const struct cib *c, struct buf *ret);

#endif
