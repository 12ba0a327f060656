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
 * \param[in] phrase  the catalogue's phrase for the subject of the check, such as "forwarding"
 */
void not_checked(const struct ocf_ctx *ctx, const char *phrase, const struct err *e);

#endif
