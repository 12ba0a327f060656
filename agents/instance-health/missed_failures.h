/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_INSTANCE_HEALTH_MISSED_FAILURES_H
#define OCF_AWS_INSTANCE_HEALTH_MISSED_FAILURES_H

#include "cluster/cib.h"

/*!
 * \brief Give a fail count to each failed monitor of a node that Pacemaker has not counted
 *
 * \param[in] c  with the status section
 *
 * \return false if the next monitor must look again
 */
bool missed_failures_count(const struct cib *c, const char *node, struct deadline d);

#endif
