/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_STANDBY_READINESS_H
#define OCF_AWS_STANDBY_READINESS_H

#include "check/report.h"

/*
 * Shows in node attributes whether this node could take over the cluster's AWS resources. Location
 * rules read them.
 *
 *   ready-RESOURCE           "1", or "0: REASON"
 *   #aws-can-start-RESOURCE  "1" if the only reason is that another node cannot be fenced. A
 * planned move needs no fencing, and many Spot Instances cannot be fenced
 */

/*!
 * \brief Set the attributes from this node's report, and delete those of former resources
 *
 * The attributes of a resource that was not checked stay as they are.
 *
 * \param[out] why  the first resource that this node could not take over, with the reason
 *
 * \return whether this node could take over all resources that were checked
 */
bool readiness_show(const struct cib *c, const char *node, const struct report *r,
                    struct deadline d, struct err *why);

/*! \brief Delete the attributes of all resources. Errors are only logged. */
void readiness_forget(const char *node, struct deadline d);

/*! \brief Whether the attributes of a node say that a start of the resource would fail there. */
bool readiness_is_refused(const struct cib *c, const char *node, const char *resource);

#endif
