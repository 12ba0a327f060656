/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Answers the health checks of a load balancer, but only on the active node. The start action
 * launches a background process, the listener, which sends the answers (see listener_process.c).
 * This file has the callbacks of the agent, and the checks of the target group at AWS.
 */
#include "aws/elbv2.h"
#include "base/log.h"
#include "health_port.h"
#include "listener.h"

#define DAY_MS        86400000
#define DEPTH_AWS     20
#define DRAIN_SPARE_S 5 /* time for the load balancer to redirect clients of an unhealthy node */

struct params {
    struct aws_params aws;
    struct health_port_params listen;
    uint64_t probe_timeout_ms;
    const char *target_group_arn;
};

static const struct param rows[] = {
    {.name = "probe_timeout",
     .type = PARAM_DURATION,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "0s",
     .max = DAY_MS,
     .offset = offsetof(struct params, probe_timeout_ms),
     .shortdesc = {"Longest time without a health check", "ヘルスチェックが届かない時間の上限"},
     .longdesc = {"If no other host sends a health check for this time, the monitor "
                  "reports degraded (190): the load balancer does not reach this node. 0 "
                  "disables this check.",
                  "他のホストからのヘルスチェックがこの時間届かなければ、監視は degraded "
                  "(190) を返します (ロードバランサーからこのノードにヘルスチェックが"
                  "届いていません)。0 で無効になります。"}},
    {.name = "target_group_arn",
     .type = PARAM_STRING,
     .flags = PARAM_RELOADABLE | PARAM_ASCII,
     .max = 512,
     .offset = offsetof(struct params, target_group_arn),
     .shortdesc = {"ARN of the target group", "ターゲットグループの ARN"},
     .longdesc = {"ARN of the target group. A monitor with OCF_CHECK_LEVEL=20 asks AWS "
                  "whether this node is healthy in it. Without this parameter the agent "
                  "never calls AWS.",
                  "ターゲットグループの ARN。OCF_CHECK_LEVEL=20 の監視で、このノードが"
                  "正常と判定されているかを AWS に問い合わせます。省略時は AWS を呼び"
                  "出しません。"}},
    {0},
};

static int
check(struct ocf_ctx *ctx, struct err *e)
{
    const struct params *p = ctx->params;

    if (p->target_group_arn != NULL && (strncmp(p->target_group_arn, "arn:", 4) != 0 ||
                                        strstr(p->target_group_arn, ":targetgroup/") == NULL)) {
        return err_set(e, ERR_PARAM,
                       "target_group_arn=\"%.60s\": allowed is "
                       "arn:aws:elasticloadbalancing:REGION:ACCOUNT:targetgroup/NAME/ID",
                       p->target_group_arn);
    }
    return health_port_check(ctx, &p->listen, e);
}

/*
 * Check whether a target is this node. The id of a target is an IP address or an instance id.
 * Returns 1 if the target is this node, 0 if it is another host, or an error.
 */
static int
is_this_node(struct ocf_ctx *ctx, const struct elbv2_target *t, struct err *e)
{
    OCF_BUF struct buf id = BUF_INIT(AWS_ID_MAX);
    struct ec2_instance *node = NULL;
    struct addr address;

    if (addr_parse(t->id, &address)) {
        return netif_has_addr(&address, 0, NULL, e);
    }
    TRY(ocf_ec2_instance(ctx, &node, e));
    TRY(instance_id(node, ctx->deadline, &id, e));
    return strcmp(buf_str(&id), t->id) == 0;
}

/* Write why a target gets no traffic, and what the user can do. */
static void
explain_target(const struct elbv2_target *t, struct err *why)
{
    bool is_wrong_status = strcmp(t->reason, "Target.ResponseCodeMismatch") == 0;
    const char *reason = t->reason[0] == '\0' ? t->state : t->reason;

    if (is_wrong_status) {
        reason = t->description; /* unlike the reason code, it includes the HTTP status */
    } else if (strcmp(t->reason, "Target.FailedHealthChecks") == 0) {
        reason = "its health checks fail";
    } else if (strcmp(t->reason, "Target.Timeout") == 0) {
        reason = "its health checks time out";
    }
    log_info("target %s: %s %s: %s", t->id, t->state, t->reason, t->description);
    (void)err_set(why, ERR_CONFLICT, "target %s:%s: %s", t->id, t->port, reason);
    why->effect = "not serving";
    if (strcmp(t->state, "unused") == 0) {
        (void)err_advise(why, "use the target group in a listener");
    } else if (strcmp(t->state, "draining") == 0) {
        (void)err_advise(why, "register the target again");
    } else if (strcmp(t->state, "unhealthy") == 0 && !is_wrong_status) {
        /* After a failover, the load balancer needs some health checks before it uses a target. */
        (void)err_advise(why, "after a move wait a minute, else check security group");
    }
}

/*
 * Return the state of this node in the target group. The state is ACTIVE only if all ports of this
 * node are healthy.
 */
static enum ocf_state
check_target_health(struct ocf_ctx *ctx, struct err *why)
{
    const struct params *p = ctx->params;
    OCF_CLEANUP(elbv2_targets_done) struct elbv2_targets targets = {0};
    struct aws_session *session = NULL;
    bool is_registered = false;

    if (ocf_aws(ctx, &session, why) < 0 ||
        elbv2_describe_target_health(session, p->target_group_arn, &targets, ctx->deadline, why) <
            0) {
        return why->code == -ERR_NOT_FOUND ? OCF_DEGRADED : OCF_UNKNOWN;
    }
    for (size_t i = 0; i < targets.n; i++) {
        const struct elbv2_target *t = &targets.items[i];
        int rc = is_this_node(ctx, t, why);

        if (rc < 0) {
            return OCF_UNKNOWN;
        }
        if (rc > 0 && strcmp(t->state, "healthy") != 0) {
            explain_target(t, why);
            return OCF_DEGRADED;
        }
        is_registered = is_registered || rc > 0;
    }
    if (!is_registered) {
        (void)err_set(why, ERR_NOT_FOUND,
                      "this node is not registered in the target group: register it");
    }
    return is_registered ? OCF_ACTIVE : OCF_DEGRADED;
}

/*
 * Check the listener. A monitor also checks whether the load balancer reaches this node. A start
 * skips that second check, because a start could not repair such a fault.
 */
static void
probe(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    const struct params *p = ctx->params;
    struct control_status status = {0};

    ret->state = health_port_state(ctx, &p->listen, &status, &ret->why);
    ret->local = ret->state == OCF_FAILED ? OCF_ACTIVE : ret->state;
    if (ret->state != OCF_ACTIVE || ctx->operation != OCF_OP_MONITOR) {
        return;
    }
    if (p->probe_timeout_ms > 0 && status.since_last_check_ms > p->probe_timeout_ms) {
        (void)err_set(&ret->why, ERR_NOT_FOUND,
                      "no health check for %llu s: check target group, security group and network",
                      status.since_last_check_ms / MS_PER_S);
        ret->state = OCF_DEGRADED;
    } else if (ctx->depth >= DEPTH_AWS && p->target_group_arn != NULL) {
        ret->state = check_target_health(ctx, &ret->why);
    }
}

static enum ocf_acquired
acquire(struct ocf_ctx *ctx, bool rewrite, struct err *e)
{
    const struct params *p = ctx->params;

    (void)rewrite;
    return ocf_write_result(health_port_start(ctx, &p->listen, e));
}

static int
release_local(struct ocf_ctx *ctx, struct err *e)
{
    const struct params *p = ctx->params;

    return health_port_stop(ctx, &p->listen, e);
}

/*
 * Warn if the time in the parameter `drain` ends before the load balancer marks this node as
 * unhealthy.
 */
static void
check_drain(struct ocf_ctx *ctx)
{
    const struct params *p = ctx->params;
    struct elbv2_health_check check = {0};
    struct aws_session *session = NULL;
    struct err e = {0};
    unsigned unhealthy_s = 0;

    if (ocf_aws(ctx, &session, &e) == 0) {
        (void)!elbv2_describe_health_check(session, p->target_group_arn, &check, ctx->deadline, &e);
    }
    ocf_finding_of(ctx, "elasticloadbalancing:DescribeTargetGroups", &e);
    unhealthy_s = check.interval_s * check.unhealthy_threshold; /* 0 after an error */
    if (p->listen.drain_ms < unhealthy_s * MS_PER_S) {
        (void)err_set(&e, ERR_PARAM,
                      "%llus is too short: the target group needs %us to mark this node as "
                      "unhealthy (%us x %u); set drain=%us",
                      p->listen.drain_ms / MS_PER_S, unhealthy_s, check.interval_s,
                      check.unhealthy_threshold, unhealthy_s + DRAIN_SPARE_S);
        ocf_warn(ctx, "drain", &e);
    }
}

static void
preflight(struct ocf_ctx *ctx)
{
    const struct params *p = ctx->params;
    struct err e = {0};

    health_port_preflight(ctx, &p->listen);
    if (p->target_group_arn != NULL) {
        /* An unhealthy target is not a configuration error: the resource may be stopped. */
        if (check_target_health(ctx, &e) == OCF_DEGRADED && e.code == -ERR_CONFLICT) {
            e = (struct err){0};
        }
        ocf_finding_of(ctx, "elasticloadbalancing:DescribeTargetHealth", &e);
        if (p->listen.drain_ms > 0) {
            check_drain(ctx);
        }
    }
}

int
main(int argc, char **argv)
{
    static const struct param_table tables[] = {{health_port_rows, offsetof(struct params, listen)},
                                                {rows, 0},
                                                {aws_params_rows, offsetof(struct params, aws)},
                                                {0}};
    static const struct ocf_agent agent = {
        .metadata =
            {.name = "nlb-health-probe",
             .shortdesc = "Answers the health checks of a load balancer",
             .longdesc =
                 "Listens on a port and answers the health checks of a Network Load Balancer. The "
                 "load balancer therefore sends clients only to the node that runs the group of "
                 "this resource. It must be the last resource of the group. It needs neither AWS "
                 "credentials nor the AWS API.",
             .tables = tables,
             .actions = ocf_standard_actions},
        .params_size = sizeof(struct params),
        .aws_offset = offsetof(struct params, aws),
        .check = check,
        .probe = probe,
        .acquire = acquire,
        .release_local = release_local,
        .preflight = preflight};

    /* A start executes this program again as the listener, see listener_spawn(). */
    return listener_is(argc, argv) ? listener_main(argv) : ocf_main(&agent, argc, argv);
}
