/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DAEMON_ENVIRONMENT_H
#define OCF_AWS_DAEMON_ENVIRONMENT_H

#include "base/buffer.h"

/*!
 * \brief Set the variables that decide how AWS is reached as Pacemaker's executor has them
 *
 * A shell often has a proxy or credentials that the cluster lacks. A check must fail where the real
 * action would.
 *
 * \param[out] ret_changed  the names of the variables that have changed, with commas between them
 *
 * \return false, with nothing changed, if Pacemaker does not run here or its environment is
 * unreadable
 */
bool daemon_environment_adopt(struct buf *ret_changed);

#endif
