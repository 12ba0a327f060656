/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_GENERIC_SERVICE_PARAMS_H
#define OCF_AWS_GENERIC_SERVICE_PARAMS_H

#include "ocf/agent.h"

/* A text is nullptr if its parameter is not set. */
struct params {
    struct aws_params aws; /* the framework requires this member in every agent */
    const char *unit;
    const char *start;
    const char *stop;
    const char *check;
    const char *check_port;
    const char *check_url;
    const char *ready;
    const char *user;
    uint64_t check_timeout_ms;
    bool kill_leftovers;
    bool has_started; /* no parameter: this action has started the service */
};

extern const struct param_table params_tables[];

/*! \brief Whether the stop command leaves the end of the service to the agent's signals. */
bool params_stop_does_nothing(const struct params *p);

/*! \brief Check that the parameters fit together and fit this node. */
int params_check(struct ocf_ctx *ctx, struct err *e) OCF_MUST_CHECK;

/*! \brief Whether any of check, check_port and check_url is set. */
bool params_have_check(const struct params *p);

#endif
