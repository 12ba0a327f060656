/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_AUTO_SCALING_H
#define OCF_AWS_AUTO_SCALING_H

#include "aws/call.h"

/*!
 * \brief Find out whether an Auto Scaling group would replace an instance that is stopped
 *
 * It would unless its process ReplaceUnhealthy or Terminate is suspended.
 *
 * \return 1 if it would; 0 if not, also if the group does not exist; errors as aws_call_one()
 *
 * Source: EC2 Auto Scaling User Guide, "Suspend and resume Amazon EC2 Auto Scaling processes".
 */
int auto_scaling_replaces(struct aws_session *s, const char *group, struct deadline d,
                          struct err *e) OCF_MUST_CHECK;

#endif
