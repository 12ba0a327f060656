/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_STOPPED_NODE_H
#define OCF_AWS_STOPPED_NODE_H

#include "cluster/cib.h"

/* What this node can tell about itself while its Pacemaker does not run. */

/*! \brief Read the CIB on this node's disk. If there is none, \p e stays as it is. */
bool stopped_node_read_cib(struct cib *ret, struct err *e);

/*! \brief Read that CIB, and return the <node> with the host's name, or nullptr. */
const struct xml_node *stopped_node_element(struct cib *ret);

/* A drained node is in standby mode, and has this attribute, for which the next drain waits. */
#define DRAINED "aws-drained"

bool node_is_drained(const struct xml_node *node);

/*! \brief Return this node's name if it is drained and its Pacemaker is stopped, or nullptr. */
const char *stopped_node_drained_name(struct deadline d);

/*! \brief Whether systemd says that a unit does not run. No answer counts as false. */
bool unit_is_inactive(const char *unit, struct deadline d);

#endif
