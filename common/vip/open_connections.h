/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_OPEN_CONNECTIONS_H
#define OCF_AWS_OPEN_CONNECTIONS_H

#include "vip/tickler.h"

/*
 * A node that is lost closes no connection, so a client that waits for an answer would wait for
 * ever. The monitor and the stop therefore tell the other nodes which connections are open
 * (shared_connections.h), and the next start has them reset (tickler.h).
 */

/*! \brief The parameter reset_connections. The `base` of its table is the offset of a bool. */
extern const struct param open_connections_rows[];

/*! \brief Implement follow_connections() of struct ocf_agent. Failures are only logged. */
void open_connections_follow(const struct ocf_ctx *ctx, bool is_enabled,
                             const struct client_addresses *of);

#endif
