/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TICKLE_H
#define OCF_AWS_TICKLE_H

#include "vip/connections.h"

/*
 * A tickle ACK is a TCP segment without data and with a wrong sequence number. The peer answers
 * with an ACK that has the right numbers. If this host does not know the connection, its kernel
 * then sends a reset that the peer accepts. A connection that both ends know is not affected, and a
 * peer that does not know it answers with a reset.
 *
 * Source: RFC 9293, 3.5.1, "Half-Open Connections and Other Anomalies".
 */

/*! \brief Open a raw socket for an address of this host. Returns 0 or -ERR_SYSTEM. */
int tickle_open(const struct addr *local, int *ret_fd, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Send a tickle ACK
 *
 * \param[in] round  counts the attempts; each gets other numbers
 *
 * \return 0 or an errno
 */
int tickle_send(int fd, const struct connection *c, unsigned round);

/*! \brief Get the connection of the next reset that has arrived. Returns false if there is none. */
bool tickle_next_reset(int fd, const struct addr *local, struct connection *ret);

#endif
