/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DEGRADED_RESULT_H
#define OCF_AWS_DEGRADED_RESULT_H

#include "cluster/cib.h"

/*!
 * \brief Remove the degraded result of a monitor from Pacemaker's failed actions
 *
 * This is the only function that changes the status section of the CIB, which Pacemaker Explained
 * says not to do. docs/operate/monitoring.md has the reason and the switch.
 *
 * \param[in] interval  of the monitor, in ms; NULL for any monitor
 *
 * \return true if there was nothing to remove
 */
bool degraded_result_remove(const char *node, const char *resource, const char *interval,
                            struct deadline d);

#endif
