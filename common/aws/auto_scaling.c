/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read the suspended processes of an Auto Scaling group. */
#include "aws/auto_scaling.h"

static const struct aws_service service = {
    .prefix = "autoscaling", .env_name = "AUTO_SCALING", .version = "2011-01-01"};

int
auto_scaling_replaces(struct aws_session *s, const char *group, struct deadline d, struct err *e)
{
    OCF_AWS_CALL struct aws_call c;
    const struct xml_node *groups = nullptr;

    aws_call_init(&c, &service, "DescribeAutoScalingGroups");
    aws_call_param(&c, group, "AutoScalingGroupNames.member.1");
    TRY(aws_call_one(s, &c, d, e));
    groups = xml_find(xml_root(c.answer, "DescribeAutoScalingGroupsResponse"),
                      "DescribeAutoScalingGroupsResult/AutoScalingGroups");
    if (groups == nullptr) {
        return aws_invalid_reply(e, ERR_MALFORMED, "%s: %s", c.action, err_text(-ERR_MALFORMED));
    }
    for (const struct xml_node *p = xml_first(xml_find(groups, "member/SuspendedProcesses"));
         p != nullptr; p = xml_next(p)) {
        if (xml_is(p, "ProcessName", "ReplaceUnhealthy") || xml_is(p, "ProcessName", "Terminate")) {
            return 0;
        }
    }
    return xml_first(groups) != nullptr;
}
