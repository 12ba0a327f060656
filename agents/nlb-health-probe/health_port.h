/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_HEALTH_PORT_H
#define OCF_AWS_HEALTH_PORT_H

#include "control.h"
#include "ocf/agent.h"

/*
 * Starts, checks and stops the listener. The listener is a process that answers the health checks
 * of a load balancer while the resource is active on this node. This module does not use AWS.
 */

struct health_port_params {
    uint16_t port;
    struct param_addresses bind; /* addresses to listen on; none: all addresses */
    int protocol;
    const char *path;
    uint64_t drain_ms;
};

/*!
 * \brief The definitions of the parameters in struct health_port_params
 *
 * To use them in a struct param_table, set `base` to the offset of struct health_port_params in the
 * agent's struct.
 */
extern const struct param health_port_rows[];

/*!
 * \brief Check the parameters
 *
 * In validate-all, also print a warning if the stop timeout in the agent's metadata is too short
 * for the parameter `drain`.
 *
 * \return 0 or -ERR_PARAM
 */
int health_port_check(const struct ocf_ctx *ctx, const struct health_port_params *p,
                      struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Get the counters of the listener, and send a health check to each address of the listener
 *
 * \param[out] ret  the counters, if the result is ACTIVE; all 0 if the counters are unknown,
 *                  because another agent version started the listener or its control socket cannot
 *                  be reached
 * \param[out] why  the reason, unless the result is ACTIVE
 *
 * \return ACTIVE if the listener answers; FAILED if the listener runs, but does not answer or is
 *         draining; INACTIVE if no listener runs; UNKNOWN if the agent cannot find out whether a
 *         listener runs
 */
enum ocf_state health_port_state(struct ocf_ctx *ctx, const struct health_port_params *p,
                                 struct control_status *ret, struct err *why);

/*!
 * \brief Start the listener, and check that it answers
 *
 * An old listener is ended first, because it may still be running although it no longer answers.
 *
 * \return 0; -ERR_PARAM_LOCAL if an address in the parameter `bind` is not on this node;
 *         -ERR_SYSTEM, for example if another process uses the port, or the new listener does not
 *         answer; -ERR_TIMEOUT if the old listener does not exit; -ERR_CANCELLED
 */
int health_port_start(struct ocf_ctx *ctx, const struct health_port_params *p,
                      struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Refuse health checks for the time in the parameter `drain`, then end the listener
 *
 * If the action's deadline is too near, the function shortens this time and prints a warning. If no
 * listener runs, the function does nothing.
 *
 * \return 0; -ERR_SYSTEM; -ERR_CANCELLED
 */
int health_port_stop(struct ocf_ctx *ctx, const struct health_port_params *p,
                     struct err *e) OCF_MUST_CHECK;

/*! \brief Check that the listener runs or that the ports are free, and print the findings. */
void health_port_preflight(struct ocf_ctx *ctx, const struct health_port_params *p);

#endif
