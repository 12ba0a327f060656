/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CLUSTER_VIEW_H
#define OCF_AWS_CLUSTER_VIEW_H

#include "cluster/cib.h"

/*
 * The current state of the cluster, as crm_mon derives it from the CIB. Unlike in resources.h,
 * Pacemaker itself has evaluated all rules, defaults and inherited settings.
 */

/*!
 * \brief Ask crm_mon
 *
 * \param[out] ret  free with xml_done()
 *
 * \return 0; -ERR_NOT_FOUND if Pacemaker does not run on this node; any other code if it may run
 */
int cluster_view_read(struct deadline d, struct xml_document **ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Whether maintenance or is-managed keeps the cluster from acting on a resource on a node.
 */
bool cluster_view_is_unmanaged(const struct xml_document *view, const char *resource,
                               const char *node);

/*! \brief Whether a resource is active, or is being started, on any node. */
bool cluster_view_is_active(const struct xml_document *view, const char *resource);

/*! \brief Whether the cluster has quorum, and a resource is active on \p node and on no other. */
bool cluster_view_is_only_on(const struct xml_document *view, const char *resource,
                             const char *node);

/*! \brief Whether a node is online, and neither joining, in maintenance nor about to be fenced. */
bool cluster_view_is_online(const struct xml_document *view, const char *node);

#endif
