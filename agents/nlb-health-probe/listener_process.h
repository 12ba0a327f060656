/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LISTENER_PROCESS_H
#define OCF_AWS_LISTENER_PROCESS_H

#include "base/deadline.h"
#include "base/error.h"

/* A running listener. The top of listener_process.c explains how it outlives the agent. */
struct listener_process {
    pid_t pid;
    int pidfd;      /* unlike the pid, it never refers to another process */
    int control_fd; /* connection to the control socket, see control.h; -1: none */
};

#define LISTENER_PROCESS_INIT ((struct listener_process){.pidfd = -1, .control_fd = -1})

/*! \brief Close the descriptors. The listener keeps running. */
void listener_process_done(struct listener_process *p);

#define OCF_LISTENER_PROCESS OCF_CLEANUP(listener_process_done)

/*!
 * \brief Start the listener of a resource
 *
 * Once the listener has answered a health check, listener_find() is sure to find it.
 *
 * \param[in]  path      path of HTTP health checks; NULL: TCP health checks
 * \param[in]  port_fds  at most LISTENER_PORTS_MAX listening sockets; the caller closes them
 * \param[out] ret       the child process; control_fd is not connected
 *
 * \return 0; -ERR_SYSTEM, for example if the resource has a listener already
 */
int listener_spawn(const char *instance, const char *path, const int *port_fds, size_t n_ports,
                   struct listener_process *ret, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Find a listener of a resource, without waiting
 *
 * \param[in]     state_dir_fd  the node's state directory, or -1 if that is unavailable
 * \param[in,out] ret           the listener that was found. Pass LISTENER_PROCESS_INIT or an
 *                              earlier result, whose descriptors are closed first
 *
 * \return 1 if a listener runs; 0 if none runs; -ERR_SYSTEM
 */
int listener_find(const char *instance, int state_dir_fd, struct listener_process *ret,
                  struct err *e) OCF_MUST_CHECK;

/*!
 * \brief End a listener with SIGTERM, or with SIGKILL if it still runs after 2 s
 *
 * \return 0 if the process has ended; -ERR_TIMEOUT; -ERR_CANCELLED; -ERR_SYSTEM
 */
int listener_end(const struct listener_process *p, struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
