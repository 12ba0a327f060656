/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CHECK_H
#define OCF_AWS_CHECK_H

#include "aws/client.h"
#include "cluster/cib.h"
#include "cluster/quorum.h"
#include "findings/finding.h"

/* Rules for the configuration of a cluster. Each appends its findings to `ret`. */

/*! \brief For validate-all: check a resource, the cluster, fencing and this node. */
void check_all(const char *resource, struct aws_client *client, struct deadline d,
               struct findings *ret);

/*! \brief For validate-all of a resource that never fails over: check only its own settings. */
void check_resource_alone(const char *resource, struct aws_client *client, struct deadline d,
                          struct findings *ret);

/*! \brief Check the properties, the fence devices and the quorum. */
void cluster_settings_check(const struct cib *c, const struct quorum *quorum, struct findings *ret);

/*!
 * \brief Check the defaults, operations and location constraints of a primitive
 *
 * \param[in] resource  nullptr checks only the defaults
 */
void resource_settings_check(const struct cib *c, const struct xml_node *resource,
                             struct findings *ret);

/*! \brief Check that a node is fenced when a data volume hangs. Looks at this node's mounts. */
void volume_settings_check(const struct cib *c, struct findings *ret);

#endif
