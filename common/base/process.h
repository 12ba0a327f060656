/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PROCESS_H
#define OCF_AWS_PROCESS_H

#include "base/macros.h"

/* Each program of this project calls these functions before it handles credentials. */

/*!
 * \brief Disable core files and the logging of TLS keys, which could reveal credentials, and
 *        prevent the process from gaining privileges
 */
void process_protect_secrets(void);

/*! \brief The same for a process whose children may need the setuid bit, as sendmail does. */
void process_forbid_dumps(void);

/*!
 * \brief Block the signals that end an action
 *
 * The signals are read from a descriptor instead, so that a signal also ends every wait for the
 * network. See `cancel_fd` of struct deadline.
 *
 * \return the descriptor; -1 if it cannot be created
 */
int process_open_signals(void);

#endif
