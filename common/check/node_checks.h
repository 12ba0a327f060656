/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NODE_CHECKS_H
#define OCF_AWS_NODE_CHECKS_H

#include "aws/client.h"
#include "check/report.h"

/* The checks behind the parts of a report. Each appends its findings to `ret`. */

/*! \brief Check the watchdog and the volumes of this node, and list its facts. */
void node_check(const struct cib *c, struct aws_client *client, struct deadline d,
                struct findings *ret);

/*! \brief Add a fact with a file's digest. Of a directory or a large file, only the existence
 * counts. */
void node_add_file(const char *kind, const char *path, const char *resource, struct findings *ret);

/*!
 * \brief Check that systemd does not run the daemons of a primitive beside the cluster
 *
 * \param[in] root  the directory that has /etc, /proc and /var; "" on a node
 */
void system_services_check(const struct cib *c, const struct xml_node *resource, const char *root,
                           struct findings *ret);

/*! \brief Check that a primitive of SAP HANA has a hook for the state of its replication. */
void hana_hook_check(const struct cib *c, const struct xml_node *resource, struct deadline d,
                     struct findings *ret);

#define DRBD_HANDLER_TRIAL "/usr/libexec/ocf-aws/drbd-try-handler"

/*!
 * \brief Check the shared secret and the handler fence-peer of a DRBD primitive
 *
 * \param[in] trial  the program that tries a handler; DRBD_HANDLER_TRIAL on a node
 */
void drbd_handler_check(const struct cib *c, const struct xml_node *resource, const char *trial,
                        struct deadline d, struct findings *ret);

/*! \brief List, as facts "devices", by which devices the fencer of \p node could fence each other
 * node. */
void fencer_devices_list(const struct cib *c, const char *node, struct deadline d,
                         struct findings *ret);

/*! \brief Whether this node has the agent ocf:aws:postgresql, which is a package of its own. */
bool database_has_own_agent(void);

/*! \brief Whether database_check() knows the database of a primitive. */
bool database_is_known(const struct cib *c, const struct xml_node *resource);

/*!
 * \brief Ask the database of this node about its replication, its state and its configuration
 *
 * \param[in] before  the result of the previous call
 */
void database_check(const struct cib *c, const struct xml_node *resource, const char *node,
                    const struct report_part *before, struct deadline d, struct findings *ret);

/*!
 * \brief List the failures on this node that the CIB shows or \p before has, while they matter
 *
 * \param[in] is_repaired  an operator says that failed starts would succeed now
 */
void past_failures_check(const struct cib *c, const char *node, const struct findings *before,
                         bool is_repaired, struct deadline d, struct findings *ret);

#endif
