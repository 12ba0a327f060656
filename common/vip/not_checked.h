/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NOT_CHECKED_H
#define OCF_AWS_NOT_CHECKED_H

#include "ocf/agent.h"

/*!
 * \brief Say that a lookup has failed, so that it is not known whether there is a fault
 *
 * Validation gets a finding of the severity "unknown". All other actions print a warning. No exit
 * code changes.
 *
 * \param[in] what  the subject of the check, such as "IP forwarding"
 */
void not_checked(const struct ocf_ctx *ctx, const char *what, const struct err *e);

#endif
