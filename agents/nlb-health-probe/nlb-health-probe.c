/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Answers the health checks of a load balancer, but only on the active node. The start action
 * launches a background process, the listener, which sends the answers (see listener_process.c).
 * This file contains the agent's callbacks and the AWS target group checks.
 */
#include "aws/elbv2.h"
#include "base/log.h"
#include "check/check.h"
#include "health_port.h"
#include "listener.h"
#include "ocf/client.h"

constexpr int DEPTH_AWS = 20;
/* Added to the suggested `drain`: a load balancer may use an unhealthy target for 40 s more. */
constexpr int DRAIN_SPARE_S = 45;

/*
 * Check whether a target is this node. The id of a target is an IP address or an instance id.
 * Returns 1 if the target is this node, 0 if it is another host, or an error.
 */
static int
is_this_node(struct ocf_ctx *ctx, const struct elbv2_target *t, struct err *e)
{
    OCF_BUF struct buf id = BUF_INIT(AWS_ID_MAX);
    struct ec2_instance *node = nullptr;
    struct addr address;

    if (addr_parse(t->id, &address)) {
        return netif_has_addr(&address, 0, nullptr, e);
    }
    TRY(ocf_ec2_instance(ctx, &node, e));
    TRY(instance_id(node, ctx->deadline, &id, e));
    return strcmp(buf_str(&id), t->id) == 0;
}

/* Explain in `why` what keeps a target from getting traffic, and add advice for the user. */
static void
explain_target(const struct elbv2_target *t, struct err *why)
{
    bool is_wrong_status = strcmp(t->reason, "Target.ResponseCodeMismatch") == 0;
    const char *reason = t->reason[0] == '\0' ? t->state : t->reason;

    if (is_wrong_status) {
        reason = t->description; /* only the description includes the HTTP status */
    } else if (strcmp(t->reason, "Target.FailedHealthChecks") == 0) {
        reason = "health checks fail";
    } else if (strcmp(t->reason, "Target.Timeout") == 0) {
        reason = "health checks time out";
    }
    log_info("target %s: %s %s: %s", t->id, t->state, t->reason, t->description);
    (void)err_set(why, ERR_CONFLICT, "target %s:%s: %s", t->id, t->port, reason);
    why->clients = CLIENTS_LOST;
    if (strcmp(t->state, "unused") == 0) {
        (void)err_advise(why, "use the target group in a listener");
    } else if (strcmp(t->state, "draining") == 0) {
        why->code = -ERR_NOT_FOUND;
        (void)err_advise(why, "register the target again");
    } else if (is_wrong_status) {
        (void)err_advise(why, "check the path");
    } else if (strcmp(t->state, "unhealthy") == 0) {
        /* After a failover, the target stays unhealthy until several health checks succeed. */
        (void)err_advise(why, "after a move wait 1 min, else check security group");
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
    OCF_CLEANUP(elbv2_targets_done) struct elbv2_targets targets = {};
    struct aws_session *session = nullptr;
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
        (void)err_set(why, ERR_NOT_FOUND, "this node is not in the target group");
        (void)err_advise(why, "register it");
        why->clients = CLIENTS_LOST;
    }
    return is_registered ? OCF_ACTIVE : OCF_DEGRADED;
}

/*
 * Check the listener. A monitor also checks whether the load balancer reaches this node. A start
 * does not check the load balancer, because starting the listener again would not help.
 */
static void
probe(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    const struct params *p = ctx->params;
    struct control_status status = {};

    ret->state = health_port_state(ctx, &status, &ret->why);
    ret->local = ret->state == OCF_FAILED ? OCF_ACTIVE : ret->state;
    if (ret->state != OCF_ACTIVE || ctx->operation != OCF_OP_MONITOR) {
        return;
    }
    if (p->probe_timeout_ms > 0 && status.since_last_check_ms > p->probe_timeout_ms) {
        (void)err_set(&ret->why, ERR_NOT_FOUND, "no health check for %llu s",
                      status.since_last_check_ms / MS_PER_S);
        (void)err_advise(&ret->why, "check the target group, then the security group");
        ret->why.clients = CLIENTS_MAYBE_LOST;
        ret->state = OCF_DEGRADED;
    } else if (ctx->depth >= DEPTH_AWS && p->target_group_arn != nullptr) {
        ret->state = check_target_health(ctx, &ret->why);
    }
}

static enum ocf_acquired
acquire(struct ocf_ctx *ctx, bool, struct err *e)
{
    return ocf_write_result(health_port_start(ctx, e));
}

/*
 * Warn if the parameter `drain` is shorter than the time that the load balancer needs to mark this
 * node as unhealthy.
 */
static void
check_drain(struct ocf_ctx *ctx)
{
    const struct params *p = ctx->params;
    struct elbv2_health_check check = {};
    struct aws_session *session = nullptr;
    struct err e = {};
    unsigned unhealthy_s = 0;

    if (ocf_aws(ctx, &session, &e) == 0) {
        (void)!elbv2_describe_health_check(session, p->target_group_arn, &check, ctx->deadline, &e);
    }
    ocf_finding_of(ctx, "elasticloadbalancing:DescribeTargetGroups", &e);
    unhealthy_s = check.interval_s * check.unhealthy_threshold; /* 0 if the call has failed */
    if (p->drain_ms < unhealthy_s * MS_PER_S) {
        (void)err_set(&e, ERR_PARAM,
                      "%llus is too short: the target group needs %us to mark this node as "
                      "unhealthy (%us x %u)",
                      p->drain_ms / MS_PER_S, unhealthy_s, check.interval_s,
                      check.unhealthy_threshold);
        (void)err_advise(&e, "set drain=%us", unhealthy_s + DRAIN_SPARE_S);
        ocf_warn(ctx, "drain", &e);
    }
}

/* Nothing but the load balancer can end the connections to a node that is lost. */
static void
check_termination(struct ocf_ctx *ctx)
{
    const struct params *p = ctx->params;
    struct aws_session *session = nullptr;
    struct err e = {};
    int rc = ocf_aws(ctx, &session, &e);

    if (rc == 0) {
        rc = elbv2_keeps_connections(session, p->target_group_arn, ctx->deadline, &e);
    }
    if (rc > 0) {
        OCF_FINDING(ctx, "balancer-keeps-connections", "region", session->region, "arn",
                    p->target_group_arn);
    } else if (rc < 0 && err_class(rc) == ERR_CLASS_DENIED) {
        OCF_FINDING(ctx, "balancer-not-checked", "error", e.text);
    } else {
        ocf_finding_of(ctx, "elasticloadbalancing:DescribeTargetGroupAttributes", &e);
    }
}

static void
preflight(struct ocf_ctx *ctx)
{
    const struct params *p = ctx->params;
    struct err e = {};

    health_port_preflight(ctx);
    if (p->target_group_arn != nullptr) {
        /* An unhealthy target is not a configuration error: the resource may be stopped. */
        if (check_target_health(ctx, &e) == OCF_DEGRADED && e.code == -ERR_CONFLICT) {
            e = (struct err){};
        }
        ocf_finding_of(ctx, "elasticloadbalancing:DescribeTargetHealth", &e);
        if (p->drain_ms > 0) {
            check_drain(ctx);
        } else if (e.code == 0) {
            check_termination(ctx);
        }
    }
}

int
main(int argc, char **argv)
{
    static const struct param_table tables[] = {
        {params_rows, 0}, {aws_params_rows, offsetof(struct params, aws)}, {}};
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
        .check = params_check,
        .probe = probe,
        .acquire = acquire,
        .release_local = health_port_stop,
        .preflight = preflight,
        .check_cluster = check_all};

    /* A start executes this program again as the listener, see listener_spawn(). */
    return listener_is(argc, argv) ? listener_main(argv) : ocf_main(&agent, argc, argv);
}
