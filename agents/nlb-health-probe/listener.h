/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LISTENER_H
#define OCF_AWS_LISTENER_H

#include "base/deadline.h"
#include "base/error.h"

/* The listener is the background process that answers the health checks of a load balancer. */

#define LISTENER_NAME "probe-listener" /* argv[0] of the listener */

/* The descriptors that the listener inherits. Descriptors 0 to 3 are /dev/null. */
constexpr int LISTENER_FD_CONTROL = 4;
/* Socket of the first port; further ports have 6, 7 and so on. */
constexpr int LISTENER_FD_PORTS = 5;
constexpr int LISTENER_PORTS_MAX = 39;

/* --- listener.c: the listener itself -------------------------------------------------------------
 */

/*!
 * \brief Return the uid that the listener runs as: "nobody" if the caller is root, otherwise the
 *        caller's own uid.
 */
uid_t listener_user(void);

/*! \brief Return true if the arguments show that this process was started as the listener. */
bool listener_is(int argc, char *const *argv);

/*!
 * \brief Run the listener until a signal ends the process
 *
 * \param[in] argv  three arguments: LISTENER_NAME; the name of the resource; the path of HTTP
 *                  health checks, or "" for TCP health checks
 *
 * \return the exit code of the process, if the listener could not start
 */
int listener_main(char *const *argv);

/* --- listener_process.c: how the agent starts, finds and ends the listener -----------------------
 */

/* A handle for a running listener. */
struct listener_process {
    pid_t pid;
    int pidfd;      /* refers to the listener even if its pid is reused later */
    int control_fd; /* connection to the control socket (control.h), or -1 */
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
 * \param[in]  path      URL path for HTTP health checks, or nullptr for TCP health checks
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
