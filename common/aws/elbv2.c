/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read the health check settings of a target group, and the health of its targets. This file makes
 * no call that changes a target group.
 */
#include "aws/elbv2.h"

#include "base/array.h"
#include "base/parse.h"

constexpr int HEALTH_CHECK_MAX = 3600; /* sanity limit for health check settings; AWS allows 300 */

static const struct aws_service service = {.prefix = "elasticloadbalancing",
                                           .env_name = "ELASTIC_LOAD_BALANCING_V2",
                                           .version = "2015-12-01"};

void
elbv2_targets_done(struct elbv2_targets *t)
{
    free(t->items);
    *t = (struct elbv2_targets){};
}

static int
add_target(const struct xml_node *n, struct elbv2_targets *all)
{
    struct elbv2_target t = {};

    xml_copy(n, "Target/Id", t.id, sizeof(t.id));
    xml_copy(n, "Target/Port", t.port, sizeof(t.port));
    xml_copy(n, "TargetHealth/State", t.state, sizeof(t.state));
    xml_copy(n, "TargetHealth/Reason", t.reason, sizeof(t.reason));
    xml_copy(n, "TargetHealth/Description", t.description, sizeof(t.description));
    if (t.id[0] == '\0' || t.state[0] == '\0') {
        return -ERR_MALFORMED;
    }
    return ARRAY_ADD(&all->items, &all->n, ELBV2_TARGETS_MAX, &t);
}

/* Read a numeric health check setting (a time in seconds, or a count). */
static bool
read_number(const struct xml_node *n, const char *path, unsigned *ret)
{
    const char *text = xml_text(n, path);
    uint64_t value = 0;

    if (text == nullptr || !parse_number(text, &value) || value == 0 || value > HEALTH_CHECK_MAX) {
        return false;
    }
    *ret = (unsigned)value;
    return true;
}

int
elbv2_describe_health_check(struct aws_session *s, const char *target_group_arn,
                            struct elbv2_health_check *ret, struct deadline d, struct err *e)
{
    OCF_AWS_CALL struct aws_call c;
    const struct xml_node *group = nullptr;
    struct elbv2_health_check check = {};

    aws_call_init(&c, &service, "DescribeTargetGroups");
    aws_call_param(&c, target_group_arn, "TargetGroupArns.member.1");
    TRY(aws_call_one(s, &c, d, e));
    group = xml_find(xml_root(c.answer, "DescribeTargetGroupsResponse"),
                     "DescribeTargetGroupsResult/TargetGroups/member");
    if (group == nullptr || !read_number(group, "HealthCheckIntervalSeconds", &check.interval_s) ||
        !read_number(group, "UnhealthyThresholdCount", &check.unhealthy_threshold)) {
        return aws_invalid_reply(e, ERR_MALFORMED,
                                 "DescribeTargetGroups: answer has no health check");
    }
    *ret = check;
    return 0;
}

int
elbv2_describe_target_health(struct aws_session *s, const char *target_group_arn,
                             struct elbv2_targets *ret, struct deadline d, struct err *e)
{
    OCF_AWS_CALL struct aws_call c;
    struct elbv2_targets all = {};
    const struct xml_node *set = nullptr;

    aws_call_init(&c, &service, "DescribeTargetHealth");
    aws_call_param(&c, target_group_arn, "TargetGroupArn");
    TRY(aws_call_one(s, &c, d, e));
    set = xml_find(xml_root(c.answer, "DescribeTargetHealthResponse"),
                   "DescribeTargetHealthResult/TargetHealthDescriptions");
    if (set == nullptr) {
        return aws_invalid_reply(e, ERR_MALFORMED, "DescribeTargetHealth: answer has no targets");
    }
    for (const struct xml_node *n = xml_first(set); n != nullptr; n = xml_next(n)) {
        int rc = add_target(n, &all);

        if (rc < 0) {
            elbv2_targets_done(&all);
            return aws_invalid_reply(e, (enum err_code) - rc, "DescribeTargetHealth: %s",
                                     err_text(rc));
        }
    }
    *ret = all;
    return 0;
}

int
elbv2_keeps_connections(struct aws_session *s, const char *target_group_arn, struct deadline d,
                        struct err *e)
{
    OCF_AWS_CALL struct aws_call c;
    const struct xml_node *set = nullptr;

    aws_call_init(&c, &service, "DescribeTargetGroupAttributes");
    aws_call_param(&c, target_group_arn, "TargetGroupArn");
    TRY(aws_call_one(s, &c, d, e));
    set = xml_find(xml_root(c.answer, "DescribeTargetGroupAttributesResponse"),
                   "DescribeTargetGroupAttributesResult/Attributes");
    if (set == nullptr) {
        return aws_invalid_reply(e, ERR_MALFORMED,
                                 "DescribeTargetGroupAttributes: answer has no attributes");
    }
    for (const struct xml_node *n = xml_first(set); n != nullptr; n = xml_next(n)) {
        const char *key = xml_text(n, "Key");
        const char *value = xml_text(n, "Value");

        if (key != nullptr && value != nullptr && strcmp(key, ELBV2_TERMINATION_KEY) == 0) {
            return strcmp(value, "false") == 0;
        }
    }
    return 0;
}
