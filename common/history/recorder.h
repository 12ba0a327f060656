/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_HISTORY_RECORDER_H
#define OCF_AWS_HISTORY_RECORDER_H

#include "history/store.h"

/*
 * The CIB has only the last action of each resource, and loses a failure or a constraint within
 * moments. But the DC saves the input of each transition as a file. So the DC records afterwards,
 * from these files, and nothing runs during a failover. While the DC has no instance-health, as in
 * standby, another node records what it sees in the CIB, and the DC adds the rest when it is back.
 */

#define RECORDER_INPUTS STORE_PARENT "/pengine"

/*!
 * \brief Join this node's copy of the history with the cluster's, and record if it is its turn
 *
 * \param[in] is_first  the node has just joined. It then waits for the copies of the other nodes
 * \param[in] clock_fd  a file whose time may be set
 *
 * \return 1 if an event is under way or work is left, else 0; or a negative code
 */
int recorder_run(const char *node, bool is_first, int clock_fd, struct deadline d,
                 struct err *e) OCF_MUST_CHECK;

#endif
