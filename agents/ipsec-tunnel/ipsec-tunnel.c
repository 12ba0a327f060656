/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keeps an IPsec tunnel up on a gateway, and tells the cluster whether the tunnel works. The
 * cluster can then move its routes to a gateway with a working tunnel.
 */
#include "base/log.h"
#include "base/ping.h"
#include "check/check.h"
#include "cluster/node_attribute.h"
#include "ipsec_daemon.h"
#include "ocf/active_marker.h"

#include <errno.h>
#include <stdio.h>
#include <sys/param.h>

constexpr int LOOK_MS = 5000; /* time limit for a query to the IPsec daemon */
constexpr int UP_MS = 10000;  /* time limit for initiating or terminating the connection */

constexpr int ICMP_HEADER = 8; /* bytes */
constexpr int TCP_HEADER = 20; /* bytes */

/* Keys in the node's state directory. Never change them, because they must survive an upgrade. */
#define DOWN_SINCE  "tunnel-down"
#define PING_WORKED "tunnel-ping"

struct params {
    struct aws_params aws; /* the framework requires this member in every agent */
    const char *connection;
    const char *child;
    struct addr ping_target;
    struct addr ping_source;
    struct addr peer;
    uint64_t repair_time_ms;
};

static const struct param rows[] = {
    {.name = "connection",
     .type = PARAM_STRING,
     .flags = PARAM_REQUIRED,
     .unique_group = "connection",
     .max = 128,
     .offset = offsetof(struct params, connection),
     .shortdesc = {"Name of the connection", "コネクションの名前"},
     .longdesc = {"Name of the connection in the configuration of strongSwan (swanctl.conf) or "
                  "Libreswan. The node attribute vpn-NAME shows whether the tunnel works.",
                  "strongSwan (swanctl.conf) または Libreswan の設定にあるコネクションの名前。"
                  "トンネルが使えるかどうかは、ノード属性 vpn-NAME に示します。"}},
    {.name = "child",
     .type = PARAM_STRING,
     .max = 128,
     .offset = offsetof(struct params, child),
     .shortdesc = {"Name of the connection's child", "コネクションの child の名前"},
     .longdesc =
         {"strongSwan only: name of the child that is supervised. Default: the child with the name "
          "of the connection, or else its first child.",
          "strongSwan のみ: 監視する child の名前。省略時は、コネクションと同じ名前の "
          "child、なければ最初の child。"}},
    {.name = "ping_target",
     .type = PARAM_ADDRESS,
     .flags = PARAM_RELOADABLE,
     .offset = offsetof(struct params, ping_target),
     .shortdesc = {"Address to ping through the tunnel", "トンネル経由で ping するアドレス"},
     .longdesc =
         {"Address in the other network that each monitor pings through the tunnel. If it "
          "has never answered since the start, a firewall may block ping, and only the SA "
          "of the tunnel counts.",
          "監視のたびに、トンネル経由で ping する相手側ネットワークのアドレス。起動してから"
          "一度も応答がなければ、ファイアウォールが ping を遮断しているとみなし、トンネルの "
          "SA だけで判断します。"}},
    {.name = "ping_source",
     .type = PARAM_ADDRESS,
     .flags = PARAM_RELOADABLE,
     .offset = offsetof(struct params, ping_source),
     .shortdesc = {"Source address of the ping", "ping の送信元アドレス"},
     .longdesc = {"Address of this node that the tunnel carries. Default: the kernel selects it.",
                  "トンネルの対象になる、このノードのアドレス。省略時はカーネルが選びます。"}},
    {.name = "peer",
     .type = PARAM_ADDRESS,
     .flags = PARAM_RELOADABLE,
     .offset = offsetof(struct params, peer),
     .shortdesc = {"Public address of the other gateway", "相手ゲートウェイのパブリックアドレス"},
     .longdesc =
         {"If the tunnel is down, the exit reason says whether this address answers a ping.",
          "トンネルが切れた時、このアドレスが ping に応答するかどうかを理由に示します。"}},
    {.name = "repair_time",
     .type = PARAM_DURATION,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "45s",
     .max = DAY_MS,
     .offset = offsetof(struct params, repair_time_ms),
     .shortdesc = {"Time for repairs before routes move", "ルートを移動させる前に復旧を試みる時間"},
     .longdesc = {"While the tunnel is down, each monitor initiates it again. After this time the "
                  "node attribute becomes 0. Longer than two intervals of the monitor.",
                  "トンネルが切れている間、監視のたびに接続し直します。この時間を過ぎても復旧"
                  "しなければ、ノード属性を 0 にします。監視間隔の 2 倍より長くします。"}},
    {},
};

static int
check(struct ocf_ctx *ctx, struct err *e)
{
    const struct params *p = ctx->params;

    if (p->ping_source.family != 0 && p->ping_source.family != p->ping_target.family) {
        return err_set(e, ERR_PARAM, "ping_source: needs a ping_target of the same IP version");
    }
    return 0;
}

static int
find_connection(const struct ocf_ctx *ctx, struct connection *ret, struct err *e)
{
    const struct params *p = ctx->params;

    *ret = (struct connection){.name = p->connection};
    (void)snprintf(ret->child, sizeof(ret->child), "%s",
                   p->child == nullptr ? p->connection : p->child);
    return ipsec_find_connection(ret, deadline_cap(ctx->deadline, LOOK_MS), e);
}

/*
 * Find the connection, and check that it has the configured child. A monitor skips this check, and
 * supervises the connection's first child if the configured child is missing.
 */
static int
find_child(const struct ocf_ctx *ctx, struct connection *ret, struct err *e)
{
    const struct params *p = ctx->params;

    TRY(find_connection(ctx, ret, e));
    if (p->child != nullptr && strcmp(p->child, ret->child) != 0) {
        (void)err_set(e, ERR_PARAM_LOCAL, "child=\"%s\": connection %s has no such child", p->child,
                      p->connection);
        return err_advise(e, "set child=%s, or correct swanctl.conf", ret->child);
    }
    return 0;
}

/* Set or delete the node attribute of the tunnel. */
static void
set_attribute(const struct ocf_ctx *ctx, const char *value)
{
    const struct params *p = ctx->params;
    char name[NODE_ATTRIBUTE_MAX];

    (void)snprintf(name, sizeof(name), TUNNEL_PREFIX "%s", p->connection);
    node_attribute_try(name, value, ctx->deadline);
}

/*
 * Ping an address with `size` bytes of data. Returns 1 if the address answers, 0 if it does not, or
 * an error if no ping could be sent. The kernel selects the source address if `source` is empty.
 */
static int
answers_ping(const struct addr *target, const struct addr *source, uint16_t size, struct deadline d,
             struct err *e)
{
    struct ping ping = {.to = *target, .from = *source, .methods = PING_ICMP, .size = size};

    TRY(ping_all(&ping, 1, d, e));
    if (ping.error != 0) {
        (void)err_set(e, ERR_SYSTEM, "cannot ping %s: %s", ADDR_TEXT(target), strerror(ping.error));
        return err_advise(e, "%s",
                          ping.error == EADDRNOTAVAIL ? "add ping_source to this node"
                                                      : "allow the agent to open raw sockets");
    }
    return ping.answered != 0;
}

/*
 * Check whether the tunnel works. Returns 1 if a ping was answered, 0 if only the IPsec SA shows
 * that the tunnel works, or an error with the reason.
 */
static int
check_tunnel(const struct ocf_ctx *ctx, const struct connection *c, struct err *why)
{
    const struct params *p = ctx->params;
    struct err e = {};
    uint64_t ago_ms = 0;
    int answers = 0;

    /* If the daemon hangs, time must be left to set the node attribute. */
    TRY(c->daemon->check(
        c, deadline_cap(ctx->deadline, MIN(LOOK_MS, deadline_left_ms(ctx->deadline) / 2)), why));
    if (p->ping_target.family == 0) {
        return 0;
    }
    answers = answers_ping(&p->ping_target, &p->ping_source, 0, ctx->deadline, &e);
    if (answers == -ERR_CANCELLED) {
        return err_of(why, answers);
    }
    if (answers < 0) {
        /* A ping that was never sent says nothing about the tunnel, and must not move the routes.
         */
        ocf_warn(ctx, "only the IPsec SA was checked", &e);
    } else if (answers > 0) {
        ocf_time_note(ctx, PING_WORKED);
    } else if (ocf_time_since(ctx, PING_WORKED, &ago_ms)) {
        return err_set(why, ERR_CONNECT, "no ping reply from %s", ADDR_TEXT(&p->ping_target));
    } else {
        log_info("%s has not answered a ping since the start: a firewall may block it",
                 ADDR_TEXT(&p->ping_target));
    }
    return answers > 0;
}

/*
 * Initiate the connection again, and return whether the tunnel works now. If the IPsec SAs exist
 * but the ping has failed, the SAs are stale and are deleted first.
 */
static bool
repair(const struct ocf_ctx *ctx, const struct connection *c)
{
    const struct params *p = ctx->params;
    struct err e = {};

    if (!ocf_may_change(ctx)) {
        return false;
    }
    log_notice("initiating the connection again");
    if (c->daemon->check(c, deadline_cap(ctx->deadline, LOOK_MS), &e) == 0 &&
        c->daemon->change(c, IPSEC_TERMINATE, &p->ping_target, deadline_cap(ctx->deadline, LOOK_MS),
                          &e) < 0) {
        log_info("%s", e.text);
    }
    if (c->daemon->change(c, IPSEC_INITIATE, nullptr, deadline_cap(ctx->deadline, UP_MS), &e) < 0) {
        log_warning("%s", e.text);
        return false;
    }
    return check_tunnel(ctx, c, &e) >= 0;
}

/* Tell the operator where to look first, depending on whether the other gateway answers a ping. */
static void
advise_on_peer(const struct ocf_ctx *ctx, struct err *why)
{
    const struct addr *peer = &((const struct params *)ctx->params)->peer;
    struct err ignored;
    int answers = peer->family == 0
                      ? -ERR_NOT_FOUND
                      : answers_ping(peer, &(struct addr){}, 0, ctx->deadline, &ignored);

    if (answers < 0) {
        (void)err_advise(why, "check the other gateway, then UDP 500 and 4500");
    } else if (answers > 0) {
        (void)err_advise(why, "peer %s is up, check its IPsec", ADDR_TEXT(peer));
    } else {
        (void)err_advise(why, "check that peer %s is up", ADDR_TEXT(peer));
    }
}

/*
 * Keep the tunnel up, and set the node attribute:
 *
 *   1          the tunnel works
 *   repairing  the tunnel has been down for less than `repair_time_ms`. The value is also set
 *              for one monitor interval when the tunnel recovers from a longer outage
 *   0          the tunnel has been down for `repair_time_ms` or longer
 *
 * When the remote site fails or recovers, all gateways are affected, but their monitors notice the
 * change at different times. The value "repairing" prevents a useless move of the routes during
 * that time. The location rules let a gateway with this value keep the routes, but not gain them.
 */
static enum ocf_state
supervise(const struct ocf_ctx *ctx, uint64_t repair_time_ms, struct err *why)
{
    struct connection c;
    bool is_found = find_connection(ctx, &c, why) == 0;
    int rc = is_found ? check_tunnel(ctx, &c, why) : why->code;
    uint64_t down_ms = 0;

    if (rc == -ERR_CANCELLED) {
        return OCF_UNKNOWN;
    }
    if (rc < 0) {
        log_warning("%s", MESSAGE(why));
        if (!ocf_time_since(ctx, DOWN_SINCE, &down_ms)) {
            ocf_time_note(ctx, DOWN_SINCE);
        }
        set_attribute(ctx, down_ms >= repair_time_ms ? "0" : "repairing");
    }
    if (rc >= 0 || (is_found && repair(ctx, &c))) {
        bool had_given_up = ocf_time_since(ctx, DOWN_SINCE, &down_ms) && down_ms >= repair_time_ms;

        ocf_entry_drop(ctx, DOWN_SINCE);
        set_attribute(ctx, had_given_up ? "repairing" : "1");
        return OCF_ACTIVE;
    }
    if (why->advice[0] == '\0') {
        advise_on_peer(ctx, why);
    }
    (void)err_prefix(why, "tunnel down");
    why->clients = CLIENTS_NOT_HERE;
    return OCF_DEGRADED;
}

static void
probe(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    const struct params *p = ctx->params;

    ret->local = ret->state = active_marker_state(ctx, &ret->why);
    if (ret->state == OCF_ACTIVE && ctx->operation == OCF_OP_MONITOR) {
        ret->state = supervise(ctx, p->repair_time_ms, &ret->why);
    }
}

/*
 * The start succeeds even if the tunnel stays down, because the fault may be at the other gateway.
 * Later monitors initiate the connection again.
 */
static enum ocf_acquired
acquire(struct ocf_ctx *ctx, bool, struct err *e)
{
    struct err why = {};
    struct connection c;

    if (find_child(ctx, &c, e) == -ERR_PARAM_LOCAL || active_marker_set(ctx, e) < 0) {
        return OCF_ACQUIRE_FAILED;
    }
    *e = (struct err){};
    if (supervise(ctx, 0, &why) != OCF_ACTIVE) {
        log_warning("start: the tunnel is down: %s", MESSAGE(&why));
    }
    return OCF_ACQUIRE_ACCEPTED;
}

static int
release_local(struct ocf_ctx *ctx, struct err *)
{
    const struct params *p = ctx->params;
    struct connection c;
    struct err ignored = {};

    ocf_entry_drop(ctx, DOWN_SINCE);
    ocf_entry_drop(ctx, PING_WORKED);
    active_marker_remove(ctx);
    if (p->connection == nullptr) { /* a stop runs even if the parameters are invalid */
        return 0;
    }
    set_attribute(ctx, nullptr);
    if (find_child(ctx, &c, &ignored) == 0 &&
        c.daemon->change(&c, IPSEC_TERMINATE, nullptr, deadline_cap(ctx->deadline, UP_MS),
                         &ignored) < 0) {
        ocf_warn(ctx, "stopped, but the tunnel may still be up", &ignored);
    }
    return 0;
}

/*
 * Warn if the tunnel answers small pings but loses large packets, and name a TCP maximum segment
 * size (MSS) that fits. The loss is no error, because TCP works if the gateways already limit the
 * MSS.
 *
 * The kernel fragments a ping that exceeds the known MTU of the tunnel. A ping is therefore lost
 * only if the path drops packets that this gateway believes to fit.
 */
static void
check_large_packets(struct ocf_ctx *ctx)
{
    static const unsigned sizes[] = {1500, 1400, 1280, 1000, 800, 576}; /* whole IP packets */
    const struct params *p = ctx->params;
    unsigned ip_header = p->ping_target.family == AF_INET ? 20 : 40;
    unsigned size = 0;
    struct err e = {};
    int answers = 0;

    for (size_t i = 0; answers == 0 && i < ARRAY_LEN(sizes); i++) {
        size = sizes[i];
        answers = answers_ping(&p->ping_target, &p->ping_source,
                               (uint16_t)(size - ip_header - ICMP_HEADER), ctx->deadline, &e);
    }
    if (answers > 0 && size == sizes[0]) {
        OCF_PASSED(ctx, "ping-answered", "target", ADDR_TEXT(&p->ping_target), "size",
                   NUMBER(size));
        return;
    }
    if (answers >= 0) {
        (void)err_set(&e, ERR_CONNECT, "the tunnel loses packets of %u bytes",
                      answers > 0 ? sizes[0] : size);
    }
    if (answers > 0) {
        (void)err_advise(&e, "limit the TCP MSS to %u on all gateways",
                         size - ip_header - TCP_HEADER);
    } else if (answers == 0) {
        (void)err_advise(&e, "check the MTU and the firewalls between the gateways");
    }
    ocf_warn(ctx, "large transfers may hang", &e);
}

static void
preflight(struct ocf_ctx *ctx)
{
    const struct params *p = ctx->params;
    struct err e = {};
    struct connection c;
    bool answers = find_child(ctx, &c, &e) == 0 && check_tunnel(ctx, &c, &e) > 0;

    active_marker_preflight(ctx);
    ocf_finding_of(ctx, p->connection, &e);
    if (answers) {
        check_large_packets(ctx);
    }
}

int
main(int argc, char **argv)
{
    static const struct param_table tables[] = {{rows, 0}, {}};
    static const struct metadata_action actions[] = {
        {.name = "start", .timeout_s = 60},
        {.name = "stop", .timeout_s = 30},
        {.name = "monitor", .timeout_s = 60, .interval_s = 15},
        {.name = "reload-agent", .timeout_s = 60},
        {.name = "validate-all", .timeout_s = 30},
        {.name = "meta-data", .timeout_s = 5},
        {},
    };
    static const struct ocf_agent agent = {
        .metadata = {.name = "ipsec-tunnel",
                     .shortdesc = "Supervises an IPsec tunnel of a gateway",
                     .longdesc =
                         "Run this resource as a clone on the gateways of a network. Each gateway "
                         "keeps a tunnel to another network up, by strongSwan or Libreswan. The "
                         "node attribute vpn-NAME shows whether it works, so that a location rule "
                         "can let the routes of route-table-vip follow the gateway whose tunnel "
                         "works.",
                     .tables = tables,
                     .actions = actions},
        .params_size = sizeof(struct params),
        .aws_offset = offsetof(struct params, aws),
        .check = check,
        .probe = probe,
        .acquire = acquire,
        .release_local = release_local,
        .preflight = preflight,
        .check_cluster = check_resource_alone};

    return ocf_main(&agent, argc, argv);
}
