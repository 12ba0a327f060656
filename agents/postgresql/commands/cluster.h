/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_CLUSTER_H
#define OCF_AWS_POSTGRESQL_COMMANDS_CLUSTER_H

#include "cluster/cib.h"
#include "commands/host.h"

/* Questions to the cluster about the resource db. Each call asks anew. */

/*! \brief Whether Pacemaker answers on this node. */
bool cluster_runs(struct host *h);

/*! \brief Whether Corosync answers on this node. */
bool corosync_runs(struct host *h);

/*! \brief Return the CIB with its status; fails if the cluster does not run. */
const struct cib *cluster_cib(struct host *h);

/*! \brief Return the CIB, from the disk if the cluster is stopped; nullptr if there is none. */
const struct cib *cluster_stored_cib(struct host *h);

/*! \brief Return the XML of crm_mon, which lives until the next question; fails without a cluster.
 */
const struct xml_node *cluster_overview(struct host *h);

/*! \brief Return the type of the agent of db in the stored CIB; nullptr if there is no db. */
const char *cluster_agent(struct host *h);

/*! \brief Whether the stored CIB has the resource db. */
bool cluster_has_database(struct host *h);

/*! \brief Whether the resource db has the agent of an earlier version. */
bool cluster_has_former_agent(struct host *h);

/*! \brief Refuse if it has. */
void cluster_require_converted(struct host *h);

/*! \brief False also if the cluster does not run. */
bool cluster_has_quorum(struct host *h);

/*! \brief Return the node whose database is promoted and has not failed, or nullptr. */
const char *cluster_active_node(struct host *h);

bool cluster_has_promoted(struct host *h);
bool cluster_has_promoted_on(struct host *h, const char *node);

/*! \brief Whether the cluster takes the instance of db on this node for started, or for failed. */
bool cluster_has_instance(struct host *h);

/*! \brief Refuse if db, db-copy or a node is in maintenance mode or unmanaged. */
void cluster_require_managed(struct host *h);

/*! \brief Refuse while the cluster is waiting for the fencing of a node. */
void cluster_require_clean(struct host *h);

/*! \brief Wait until the cluster has nothing more to do. */
void cluster_settle(struct host *h);

/*! \brief Wait for a condition, up to step_s. \p complaint says what has not happened otherwise. */
void await(struct host *h, bool (*is_done)(struct host *h), const char *complaint);

#endif
