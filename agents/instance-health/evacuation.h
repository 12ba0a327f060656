/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_EVACUATION_H
#define OCF_AWS_EVACUATION_H

#include "base/deadline.h"
#include "base/error.h"

/*
 * Finds out whether the services can leave a node that AWS is about to stop. If no other node can
 * run a service, the service stays until AWS stops the instance. Pacemaker's own scheduler
 * simulates the move, so the result holds for any node-health-strategy and any constraints.
 *
 * Each node has two attributes. A node sets ANNOUNCED_ATTRIBUTE as soon as AWS announces an event,
 * but Pacemaker ignores this attribute. The node sets HEALTH_ATTRIBUTE, which makes Pacemaker move
 * the services, only after it has checked ANNOUNCED_ATTRIBUTE of the other nodes. As a result, two
 * nodes that both have an event never try to move their services to each other.
 */
#define HEALTH_ATTRIBUTE    "#health-aws"
#define ANNOUNCED_ATTRIBUTE "#aws-health"

/* Size of the buffer for a resource name. A longer name is truncated. */
constexpr int EVACUATION_NAME_MAX = 64;

/*!
 * \brief Ask Pacemaker's scheduler whether all services would still run without this node
 *
 * \param[in]  announced     the value that this node has set in ANNOUNCED_ATTRIBUTE; the function
 *                           waits until the CIB shows the value
 * \param[out] ret_has_left  whether HEALTH_ATTRIBUTE of this node already equals \p announced
 * \param[out] ret_name      a resource that no other node could run
 *
 * \return 1 if all services would run; 0 if \p ret_name would not run; -ERR_x on failure
 */
int evacuation_simulate(const char *announced, struct deadline d, bool *ret_has_left,
                        char ret_name[EVACUATION_NAME_MAX], struct err *e) OCF_MUST_CHECK;

#endif
