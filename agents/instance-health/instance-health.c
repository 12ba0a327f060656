/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Reports this node's health and readiness to the cluster. Five modules each answer a question:
 *
 *   events.c             Has AWS announced that it will stop the instance?
 *   evacuation.c         If so, would the services still run if they left this node?
 *   reporting.c          Could this node take over the AWS resources of the cluster?
 *   reach.c              Do the virtual IP addresses of the cluster answer this node?
 *   recording.c          Has anything happened that belongs in the history?
 */
#include "base/log.h"
#include "check/check.h"
#include "cluster/node_attribute.h"
#include "evacuation.h"
#include "events.h"
#include "notifying.h"
#include "ocf/active_marker.h"
#include "ocf/client.h"
#include "reach.h"
#include "recording.h"
#include "reporting.h"

/* The metadata service answers within milliseconds. Do not wait for the whole monitor timeout. */
constexpr int METADATA_MS = 5000;
constexpr int SIMULATE_MS = 10000;
constexpr int DEPTH_READY = 10;

#define EVENT_ATTRIBUTE "aws-event"
#define HEALTHY         "green"

#define CANNOT_SIMULATE "cannot find out whether other nodes could run the services: %s"

/* Names of entries in the node's state directory. They must stay the same across upgrades. */
#define EVENT_KEY  "event-since"
#define RETURN_KEY "services-returned"
/*
 * Services that have left this node come back if it turns out that no other node can run them. Each
 * move interrupts the services, so wait ten minutes before moving them away again.
 */
constexpr int RETURN_MS = 600000;

struct params {
    struct aws_params aws;
    const char *events;
    uint64_t lead_time_ms;
    bool check_reach;
    struct notifying_params notifying;
    unsigned kinds; /* `events` as a bit mask, set by check() */
};

static const struct param rows[] = {
    {.name = "events",
     .type = PARAM_STRING,
     .flags = PARAM_RELOADABLE | PARAM_ASCII,
     .default_text = "spot maintenance autoscaling rebalance",
     .max = 256,
     .offset = offsetof(struct params, events),
     .shortdesc = {"Announced events that count", "対象とするイベント"},
     .longdesc = {"Events that move services away from this node, separated by blanks. spot: "
                  "interruption of a Spot Instance. maintenance: scheduled maintenance. "
                  "autoscaling: an Auto Scaling group removes the instance. rebalance: a "
                  "recommendation, which only makes the node's health yellow.",
                  "サービスをこのノードから移動させるイベント (空白区切り)。spot: スポット"
                  "インスタンスの中断。maintenance: 予定されたメンテナンス。autoscaling: Auto "
                  "Scaling グループからの削除。rebalance: リバランスの推奨 (ノードの状態を "
                  "yellow にするだけです)。"}},
    {.name = "lead_time",
     .type = PARAM_DURATION,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "5min",
     .max = DAY_MS,
     .offset = offsetof(struct params, lead_time_ms),
     .shortdesc = {"Time between the move and the event", "イベントの何分前に移動するか"},
     .longdesc =
         {"Services leave this node so long before the time that AWS has announced.",
          "AWS が予告した時刻よりこの時間だけ前に、サービスをこのノードから移動させます。"}},
    {.name = "check_reach",
     .type = PARAM_BOOLEAN,
     .flags = PARAM_RELOADABLE,
     .default_text = "true",
     .offset = offsetof(struct params, check_reach),
     .shortdesc = {"Ping the virtual IP addresses", "仮想 IP アドレスへの疎通を確認する"},
     .longdesc =
         {"Each node pings the virtual IP addresses that other nodes have, and shows the "
          "result as the node attribute reach-RESOURCE. The result never moves or stops "
          "a resource.",
          "各ノードが、ほかのノードにある仮想 IP アドレスに ping を送り、結果をノード属性 "
          "reach-リソース名 に示します。結果によってリソースが移動したり停止したりすることは"
          "ありません。"}},
    {},
};

static int
check(struct ocf_ctx *ctx, struct err *e)
{
    struct params *p = ctx->params;

    return events_parse_kinds(p->events, &p->kinds, e);
}

/*
 * Find out whether the services can leave this node. Returns 1 if they can leave; 0 if they must
 * stay, with the reason and the remedy in `why`; or -ERR_x if the answer is not known.
 */
static int
can_leave(const struct ocf_ctx *ctx, const char *announced, struct err *why)
{
    char resource[EVACUATION_NAME_MAX] = "";
    uint64_t ago_ms = 0;
    bool has_left = false;
    int rc = evacuation_simulate(announced, deadline_cap(ctx->deadline, SIMULATE_MS), &has_left,
                                 resource, why);

    if (rc == 0) {
        (void)err_set(why, ERR_CONFLICT, "services stay: no other node could run %s", resource);
        (void)err_advise(why, "check the other nodes in crm_mon -A");
        if (has_left) {
            ocf_time_note(ctx, RETURN_KEY);
        }
    } else if (rc > 0 && !has_left && ocf_time_since(ctx, RETURN_KEY, &ago_ms) &&
               ago_ms < RETURN_MS) {
        (void)err_set(why, ERR_CONFLICT, "services stay for 10min: no other node could run them");
        (void)err_advise(why, "to move them now, put this node in standby");
        return 0;
    }
    return rc;
}

/*
 * Set the node attributes for an announced event. If can_leave() cannot find out whether the
 * services can leave, HEALTH_ATTRIBUTE keeps its value.
 */
static void
announce(const struct ocf_ctx *ctx, const struct event *event)
{
    static const char *const health_of[] = {
        [EVENT_LATER] = HEALTHY, [EVENT_RECOMMENDED] = "yellow", [EVENT_DUE] = "red"};
    const char *health = health_of[event->urgency];
    OCF_BUF struct buf text = BUF_INIT(NODE_ATTRIBUTE_MAX);
    struct err e = {};
    int rc = node_attribute_set(ANNOUNCED_ATTRIBUTE, health, ctx->deadline, &e);

    ocf_time_note(ctx, EVENT_KEY);
    buf_adds(&text, event->text);
    if (rc == 0 && event->urgency != EVENT_LATER) {
        rc = can_leave(ctx, health, &e);
        if (rc == 0) {
            health = HEALTHY;
            buf_addf(&text, "; %s", MESSAGE(&e));
        }
    }
    if (event->urgency == EVENT_DUE) { /* otherwise we could log the same event for days */
        log_notice("AWS has announced: %s", buf_str(&text));
    }
    node_attribute_try(EVENT_ATTRIBUTE, buf_str(&text), ctx->deadline);
    if (rc < 0) {
        log_warning(CANNOT_SIMULATE, e.text);
        return;
    }
    node_attribute_try(HEALTH_ATTRIBUTE, health, ctx->deadline);
}

/*
 * Called when no event is announced. Set the health to green, and delete the event attributes. To
 * save time, a monitor skips the deletion unless announce() has set these attributes.
 */
static void
withdraw(const struct ocf_ctx *ctx, bool is_green)
{
    uint64_t ago_ms = 0;

    if (!is_green) {
        node_attribute_try(HEALTH_ATTRIBUTE, HEALTHY, ctx->deadline);
    }
    if (ctx->operation != OCF_OP_MONITOR || ocf_time_since(ctx, EVENT_KEY, &ago_ms)) {
        node_attribute_try(EVENT_ATTRIBUTE, nullptr, ctx->deadline);
        node_attribute_try(ANNOUNCED_ATTRIBUTE, nullptr, ctx->deadline);
        ocf_entry_drop(ctx, EVENT_KEY);
        ocf_entry_drop(ctx, RETURN_KEY);
    }
}

/*
 * Called while the announced events are not known. Keep the last health, so that no service moves
 * without a reason. But if no other node can run the services any more, let them come back.
 */
static void
reconsider(const struct ocf_ctx *ctx)
{
    char health[NODE_ATTRIBUTE_MAX];
    char event[NODE_ATTRIBUTE_MAX];
    OCF_BUF struct buf text = BUF_INIT(NODE_ATTRIBUTE_MAX);
    struct err why = {};
    int rc = 0;

    if (!node_attribute_get(HEALTH_ATTRIBUTE, ctx->deadline, health) ||
        strcmp(health, HEALTHY) == 0) {
        return;
    }
    rc = node_attribute_set(ANNOUNCED_ATTRIBUTE, health, ctx->deadline, &why);
    rc = rc < 0 ? rc : can_leave(ctx, health, &why);
    if (rc < 0) {
        log_warning(CANNOT_SIMULATE, why.text);
    }
    if (rc != 0) {
        return;
    }
    node_attribute_try(HEALTH_ATTRIBUTE, HEALTHY, ctx->deadline);
    buf_addf(&text, "%s; %s",
             node_attribute_get(EVENT_ATTRIBUTE, ctx->deadline, event) ? event : "unknown",
             MESSAGE(&why));
    node_attribute_try(EVENT_ATTRIBUTE, buf_str(&text), ctx->deadline);
}

static int
read_events(struct ocf_ctx *ctx, struct deadline d, struct event *ret, struct err *e)
{
    const struct params *p = ctx->params;
    struct ec2_instance *node = nullptr;

    TRY(ocf_ec2_instance(ctx, &node, e));
    return events_read(node, p->kinds, p->lead_time_ms, d, ret, e);
}

/*
 * Read the announced events, and set the attributes of this node. If the metadata service fails to
 * answer some requests, the events are not known, unless another answer shows a due event.
 * `is_green` says that the CIB is known to have that health.
 */
static int
update_health(struct ocf_ctx *ctx, bool is_green, struct err *e)
{
    struct event event = {};
    int rc = read_events(ctx, deadline_cap(ctx->deadline, METADATA_MS), &event, e);

    if (rc < 0 && event.urgency != EVENT_DUE) {
        reconsider(ctx);
        return rc;
    }
    if (event.urgency == EVENT_NONE) {
        withdraw(ctx, is_green);
    } else {
        announce(ctx, &event);
    }
    return 0;
}

static void
probe(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    const struct params *p = ctx->params;
    bool is_deep = ctx->depth >= DEPTH_READY;
    bool is_quiet = false;
    struct err ignored = {};

    ret->local = ret->state = active_marker_state(ctx, &ret->why);
    if (ret->state != OCF_ACTIVE || ctx->operation != OCF_OP_MONITOR) {
        return;
    }
    notifying_start_jobs(&p->notifying);
    is_quiet = !is_deep && reporting_is_quiet(ctx);
    if (update_health(ctx, is_quiet, &ret->why) < 0) {
        ret->state = OCF_UNKNOWN;
    }
    if (is_deep) {
        ctx->faults = nullptr; /* the report has them, and is renewed sooner */
        if (!reporting_renew(ctx, true, &ret->why)) {
            (void)err_prefix(&ret->why, "not ready to take over");
            ret->state = OCF_DEGRADED;
        }
        recording_run(ctx);
        return;
    }
    if (p->check_reach) {
        reach_check(ctx);
    } else {
        reach_forget(ctx);
    }
    if (!is_quiet) {
        (void)reporting_renew(ctx, false, &ignored);
    }
    recording_run(ctx);
}

static enum ocf_acquired
acquire(struct ocf_ctx *ctx, bool, struct err *e)
{
    const struct params *p = ctx->params;
    struct err ignored = {};
    int rc = active_marker_set(ctx, e);

    notifying_forget_removed(&p->notifying);
    if (rc == 0 && update_health(ctx, false, &ignored) < 0) {
        log_warning("start: announced events are unknown: %s", MESSAGE(&ignored));
    }
    return ocf_write_result(rc);
}

/*
 * A stop leaves the health attribute unchanged. Without allow-unhealthy-nodes=true, the cluster
 * stops this resource on a node whose health is red. If the stop were to reset the health, the
 * resource would start again, and all services would move back and forth.
 */
static int
release_local(struct ocf_ctx *ctx, struct err *)
{
    active_marker_remove(ctx);
    node_attribute_try(EVENT_ATTRIBUTE, nullptr, ctx->deadline);
    reporting_withdraw(ctx);
    reach_forget(ctx);
    return 0;
}

static void
preflight(struct ocf_ctx *ctx)
{
    struct event event = {};
    struct err e = {};

    (void)read_events(ctx, ctx->deadline, &event, &e);
    ocf_finding_of_phrase(ctx, "events", &e);
    if (event.urgency != EVENT_NONE) {
        OCF_PASSED(ctx, "event-announced", "event", event.text);
    }
}

int
main(int argc, char **argv)
{
    static const struct param_table tables[] = {
        {rows, 0},
        {notifying_rows, offsetof(struct params, notifying)},
        {aws_params_metadata_rows, offsetof(struct params, aws)},
        {}};
    static const struct metadata_action actions[] = {
        {.name = "start", .timeout_s = 60},
        {.name = "stop", .timeout_s = 30},
        {.name = "monitor", .timeout_s = 30, .interval_s = 10},
        {.name = "monitor", .timeout_s = 120, .interval_s = 600, .depth = DEPTH_READY},
        {.name = "reload-agent", .timeout_s = 60},
        {.name = "validate-all", .timeout_s = 30},
        {.name = "meta-data", .timeout_s = 5},
        {},
    };
    static const struct ocf_agent agent = {
        .metadata = {.name = "instance-health",
                     .shortdesc = "Moves services before AWS stops an instance",
                     .longdesc =
                         "Run this resource as a clone with the meta attribute "
                         "allow-unhealthy-nodes=true. On each node it reads the events that AWS "
                         "announces to the instance, and sets the node's health attribute, so that "
                         "the cluster moves services away in time. The monitor with "
                         "OCF_CHECK_LEVEL=10 also checks whether the node could take over the AWS "
                         "resources of the cluster, and shows the result as node attributes. Each "
                         "node also pings the virtual IP addresses of the other nodes, and shows "
                         "whether they answer.",
                     .tables = tables,
                     .actions = actions},
        .params_size = sizeof(struct params),
        .aws_offset = offsetof(struct params, aws),
        .has_no_clients = true,
        .has_user_program = notifying_has_command,
        .check = check,
        .probe = probe,
        .acquire = acquire,
        .release_local = release_local,
        .preflight = preflight,
        .check_cluster = check_all};

    return ocf_main(&agent, argc, argv);
}
