/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LISTENER_H
#define OCF_AWS_LISTENER_H

#include "base/macros.h"

#define LISTENER_NAME "probe-listener" /* argv[0] of the listener */

/* The descriptors that the listener inherits. Those below the control socket are /dev/null. */
#define LISTENER_FD_CONTROL 4
#define LISTENER_FD_PORTS   5 /* the sockets of the ports have this and the following numbers */
#define LISTENER_PORTS_MAX  39

/*! \brief The user of a listener that this process starts: nobody, if this process is root. */
uid_t listener_user(void);

/*! \brief Whether listener_spawn() has started this process as the listener. */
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

#endif
