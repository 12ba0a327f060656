/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CONNTRACK_H
#define OCF_AWS_CONNTRACK_H

#include "vip/connections.h"

typedef void conntrack_take_fn(void *arg, const struct connection *c);

/*!
 * \brief Call \p take for each open TCP connection whose destination this host translates (DNAT)
 *
 * The local end is the one that the client has connected to. A connection may be reported twice.
 *
 * \return 0, also if the kernel tracks no connections, or -ERR_SYSTEM
 */
int conntrack_each_dnat(conntrack_take_fn *take, void *arg, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Delete the entries that tickles have made for connections that are now reset
 *
 * The kernel tracks a tickle as a connection that this host has opened. While that entry exists,
 * DNAT does not apply to a client that connects again from the same port, and each refusal renews
 * the entry.
 *
 * \param[in] with_unanswered  whether to delete those without an answer too. Until then, they let
 *                             the answers through a firewall of this host
 *
 * \return 0, also if the kernel tracks no connections, or -ERR_SYSTEM
 */
int conntrack_forget_tickles(const struct connections *tickled, bool with_unanswered,
                             struct err *e) OCF_MUST_CHECK;

#endif
