/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_EVACUATION_H
#define OCF_AWS_EVACUATION_H

#include "base/deadline.h"
#include "base/error.h"

/*
 * Whether the services can leave a node that AWS is about to stop. If no other node can run a
 * service, the service stays until AWS stops the instance. Pacemaker's own scheduler answers this,
 * for whatever node-health-strategy and constraints the cluster has.
 *
 * Each node has two attributes. ANNOUNCED_ATTRIBUTE is the health that follows from AWS's events;
 * the node sets it first. HEALTH_ATTRIBUTE is the health that the cluster uses. Before a node
 * leaves its services to the other nodes, it looks at their ANNOUNCED_ATTRIBUTE, so two nodes never
 * leave their services to each other.
 */
#define HEALTH_ATTRIBUTE    "#health-aws"
#define ANNOUNCED_ATTRIBUTE "#aws-health"

/* The names of resources are cut to this size. */
#define EVACUATION_NAME_MAX 64

/*!
 * \brief Ask Pacemaker's scheduler whether all services run without this node
 *
 * \param[in]  announced     the value of ANNOUNCED_ATTRIBUTE; waits until the cluster has it
 * \param[out] ret_has_left  whether HEALTH_ATTRIBUTE of this node has this value already
 * \param[out] ret_name      a resource that no other node could run
 *
 * \return 1: all services run; 0: \p ret_name would not run; -ERR_x: not known
 */
int evacuation_simulate(const char *announced, struct deadline d, bool *ret_has_left,
                        char ret_name[EVACUATION_NAME_MAX], struct err *e) OCF_MUST_CHECK;

#endif
