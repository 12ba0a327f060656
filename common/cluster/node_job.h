/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NODE_JOB_H
#define OCF_AWS_NODE_JOB_H

/*
 * A command calls a node to work by this transient attribute, whose value names the command's
 * session. instance-health then launches the worker. See agents/ocf-aws/jobs/letter.h.
 */
#define NODE_JOB_CALL    "aws-job-call"
#define NODE_JOB_COMMAND "node-job"

#endif
