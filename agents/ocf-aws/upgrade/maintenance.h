/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_MAINTENANCE_H
#define OCF_AWS_MAINTENANCE_H

#include "operate/operation.h"

/*
 * Change the definitions of running resources without a restart. Pacemaker restarts a resource
 * whose history names another agent or other parameters, so that history must be renewed:
 *
 * 1. One write has the change, maintenance mode, and a record of the changed resources.
 * 2. Their history is erased, and Pacemaker probes them with the new definitions.
 * 3. The scheduler is asked what it would do without maintenance mode.
 * 4. One write removes the record, and maintenance mode unless the operator had set it.
 *
 * Maintenance mode is that of the whole cluster, because resources that depend on a changed one
 * would be stopped during step 2. As long as the record exists, steps 2 to 4 can be repeated.
 */

/*! \brief Whether the record of step 1 exists. */
bool maintenance_is_unfinished(const struct cib *c);

/*! \brief Wait until the cluster has nothing to do, unless it is in maintenance mode. */
enum status maintenance_await_rest(struct operation *op);

/*!
 * \brief Take all steps, with the lease. SIGINT and SIGTERM take effect only afterwards
 *
 * \param[in] resources         the ids of the primitives that \p patch changes, separated by spaces
 * \param[in] ends_maintenance  step 4 also ends the operator's maintenance mode
 */
enum status maintenance_change(struct operation *op, struct xml_document *patch,
                               const char *resources, bool ends_maintenance);

/*! \brief Take steps 2 to 4 for an interrupted command, with the lease. */
enum status maintenance_resume(struct operation *op);

#endif
