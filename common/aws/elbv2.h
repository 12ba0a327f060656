/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ELBV2_H
#define OCF_AWS_ELBV2_H

#include "aws/call.h"

/* The API of Elastic Load Balancing, version 2015-12-01. */

/* Maximum number of targets in a group; default quota: 500. */
constexpr int ELBV2_TARGETS_MAX = 1000;

struct elbv2_target {
    char id[64];    /* instance id or IP address */
    char port[8];   /* port to which traffic is sent */
    char state[24]; /* health: "healthy", "unhealthy", "initial", "draining", "unused" ... */
    char reason[64];
    char description[160];
};

struct elbv2_targets {
    struct elbv2_target *items;
    size_t n;
};

void elbv2_targets_done(struct elbv2_targets *t);

/*
 * The health check of a target group. A target that fails every check becomes unhealthy after
 * interval_s * unhealthy_threshold seconds.
 */
struct elbv2_health_check {
    unsigned interval_s;
    unsigned unhealthy_threshold;
};

/*!
 * \brief Read the health check of a target group (DescribeTargetGroups)
 *
 * \param[out] ret  untouched on failure
 *
 * \return 0; -ERR_NOT_FOUND when the target group does not exist; other errors as aws_call_all()
 *
 * Source: Elastic Load Balancing API Reference 2015-12-01, DescribeTargetGroups.
 */
int elbv2_describe_health_check(struct aws_session *s, const char *target_group_arn,
                                struct elbv2_health_check *ret, struct deadline d,
                                struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Read the health of all targets in a target group (DescribeTargetHealth)
 *
 * \param[out] ret  untouched on failure; free with elbv2_targets_done()
 *
 * \return 0; -ERR_NOT_FOUND when the target group does not exist; other errors as aws_call_all()
 *
 * Source: Elastic Load Balancing API Reference 2015-12-01, DescribeTargetHealth.
 */
int elbv2_describe_target_health(struct aws_session *s, const char *target_group_arn,
                                 struct elbv2_targets *ret, struct deadline d,
                                 struct err *e) OCF_MUST_CHECK;

#define ELBV2_TERMINATION_KEY "target_health_state.unhealthy.connection_termination.enabled"

/*!
 * \brief Find out whether a target group keeps connections to unhealthy targets open
 *
 * \return 1 if it does, else 0; errors as elbv2_describe_health_check()
 *
 * Source: Elastic Load Balancing API Reference 2015-12-01, DescribeTargetGroupAttributes.
 */
int elbv2_keeps_connections(struct aws_session *s, const char *target_group_arn, struct deadline d,
                            struct err *e) OCF_MUST_CHECK;

#endif
