/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TICKLER_H
#define OCF_AWS_TICKLER_H

#include "ocf/agent.h"
#include "vip/connections.h"

/*
 * The process that ends the connections of the previous active node. It is the agent's program,
 * executed again so that it has no credentials. It outlives the start, because routes carry packets
 * some seconds later, and another resource may add the address later still.
 */

/*! \brief Start the process without waiting for it. It replaces one that is running. */
void tickler_start(const struct ocf_ctx *ctx, const struct client_addresses *of);

/*! \brief Ask the process to end. It then sends at most one more batch of packets. */
void tickler_stop(const struct ocf_ctx *ctx);

bool tickler_is_running(const struct ocf_ctx *ctx);

/*! \brief Call this instead of ocf_main() in an agent that calls tickler_start(). */
int tickler_or_ocf_main(const struct ocf_agent *agent, int argc, char **argv);

/* The state entry that exists while the cluster may have a list that this node has to update. */
#define CONNECTIONS_SHARED_KEY "connections-shared"

#endif
