/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ACTIVITY_H
#define OCF_AWS_ACTIVITY_H

#include "cluster/cib.h"

/*
 * Tell users who cannot read the CIB which services run on this node. All may read the directory
 * $HA_RSCTMP/ocf-aws-active, which a reboot clears. It has:
 *
 * - A mark for each running resource of ocf-aws: a symbolic link with the name of the resource and
 *   the text "ROLE PID". The agent sets it after a start, a promotion or a recurring monitor, and
 *   removes it before a stop or a demotion. Pacemaker starts the resource elsewhere only after
 *   that, or after it has fenced the node. So two nodes never have the same mark.
 * - The list of the services, which instance-health writes. It names the mark that stands for each
 *   service, and so changes only with the configuration.
 *
 * PID is Pacemaker's executor. Nothing would remove a mark that has outlived it, as in maintenance
 * mode, so such a mark proves nothing.
 */

enum activity_role { ACTIVITY_STOPPED, ACTIVITY_STARTED, ACTIVITY_PROMOTED };

enum activity {
    ACTIVITY_HERE,
    ACTIVITY_NOT_HERE,
    ACTIVITY_NO_LIST,     /* instance-health has not run since the boot */
    ACTIVITY_NO_SERVICE,  /* the list lacks the name */
    ACTIVITY_NO_AGENT,    /* no resource of the service has an agent of ocf-aws */
    ACTIVITY_NOT_WATCHED, /* the mark is not kept up to date */
};

/*! \brief For an agent that Pacemaker runs: set the mark of a resource. A failure is only logged.
 */
void activity_mark(const char *resource, enum activity_role role);

/*! \brief Remove the mark of a resource, unless it has this role. */
void activity_unmark(const char *resource, enum activity_role except);

/*! \brief Write the list of the services, if it has changed. A failure is only logged. */
void activity_list(const struct cib *c, const char *own_node);

/*! \brief Find out whether a service runs on this node. Needs no privilege, and never waits. */
enum activity activity_of(const char *service);

#endif
