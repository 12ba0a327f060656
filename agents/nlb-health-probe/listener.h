/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LISTENER_H
#define OCF_AWS_LISTENER_H

#include "base/macros.h"

#define LISTENER_NAME "probe-listener" /* argv[0] of the listener */

/* The descriptors that the listener inherits. Descriptors 0 to 3 are /dev/null. */
#define LISTENER_FD_CONTROL 4
#define LISTENER_FD_PORTS   5 /* socket of the first port; the other ports follow consecutively */
#define LISTENER_PORTS_MAX  39

/*!
 * \brief Return the uid that the listener runs as: "nobody" if the caller is root, otherwise the
 *        caller's own uid.
 */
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
