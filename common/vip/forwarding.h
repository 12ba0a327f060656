/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_FORWARDING_H
#define OCF_AWS_FORWARDING_H

#include "ocf/agent.h"

/*
 * A gateway gets packets for networks that are not its own, and the kernel drops them unless IP
 * forwarding is on. A start never fails for this, because a later resource may turn forwarding on.
 * These functions ask only the kernel, and do nothing if there are no networks.
 */

struct forwarding_input {
    const char *sysctl_dir;                 /* FORWARDING_SYSCTL_DIR */
    const char *interface;                  /* the interface that receives the packets */
    const struct param_addresses *networks; /* the networks that are routed to this node */
    bool has_addresses; /* the resource also has addresses, which need no forwarding */
};

#define FORWARDING_SYSCTL_DIR "/proc/sys"

/*! \brief For check_traffic(): in a monitor, report in \p p that packets are not forwarded. */
void forwarding_check(const struct ocf_ctx *ctx, const struct forwarding_input *in,
                      struct ocf_probe *p);

/*! \brief For preflight(): print for each address family whether packets are forwarded. */
void forwarding_preflight(const struct ocf_ctx *ctx, const struct forwarding_input *in);

#endif
