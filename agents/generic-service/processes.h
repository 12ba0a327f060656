/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PROCESSES_H
#define OCF_AWS_PROCESSES_H

#include "base/deadline.h"
#include "base/error.h"

/*
 * Find and end the processes of a resource. No pid is stored. A process belongs to a resource if it
 * or one of its ancestors has the resource's mark in its environment. Each keeper has the mark, so
 * a daemon may clear its own.
 *
 * Processes survive an upgrade. Never change the form of the mark.
 */

/*!
 * \brief Return a mark, "OCF_AWS_SERVICE=PID-NAMESPACE/RESOURCE/COMMAND.PID/". The caller frees it
 *
 * \param[in] command  the name of a command that this action runs; NULL for the beginning that all
 *                     marks of the resource have in common
 */
char *processes_mark(const char *resource, const char *command);

/*!
 * \brief Send a signal to the processes whose mark begins with \p mark, and wait until none is left
 *
 * \param[in] signal_number  SIGTERM is sent once; SIGKILL is also sent to new processes; 0 only
 *                           waits
 *
 * \return 0; -ERR_DEADLINE, with a remaining process in \p e; -ERR_CANCELLED; -ERR_SYSTEM
 */
int processes_end(const char *mark, int signal_number, struct deadline d,
                  struct err *e) OCF_MUST_CHECK;

#endif
