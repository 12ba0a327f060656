/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NETWORK_MANAGERS_H
#define OCF_AWS_NETWORK_MANAGERS_H

#include "base/netif.h"
#include "findings/finding.h"

/*!
 * \brief Add a finding for each service of this node that removes addresses which it has not added
 *
 * \param[in] root  the directory that has /etc and /run; "" on a node
 */
void network_managers_check(const char *root, const struct netif_link *link, struct findings *ret);

#endif
