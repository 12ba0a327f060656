/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Start, check and stop the listener for the agent. The listener itself is in listener.c, and
 * listener_process.c keeps the listener running after the agent has exited.
 */
#include "health_port.h"

#include "base/log.h"
#include "listener.h"
#include "listener_process.h"
#include "tcp_port.h"

#include <inttypes.h>
#include <poll.h>
#include <sys/wait.h>

#define PATH_MAX_LEN    255
#define HOUR_MS         3600000
#define CHECK_MS        5000  /* timeout for the answers of the listener */
#define START_MS        20000 /* timeout for the first answers of a new listener */
#define EXIT_MS         500   /* wait for a new listener to exit after it closed its sockets */
#define END_MS          3000  /* time reserved to end the listener */
#define DRAIN_MARGIN_MS 5000  /* time that a stop needs in addition to the parameter `drain` */

_Static_assert(PARAM_LIST_MAX <= LISTENER_PORTS_MAX, "one socket for each address");

enum protocol { PROTOCOL_TCP, PROTOCOL_HTTP };

const struct param health_port_rows[] = {
    {.name = "port",
     .type = PARAM_PORT,
     .flags = PARAM_REQUIRED,
     .unique_group = "listen",
     .offset = offsetof(struct health_port_params, port),
     .shortdesc = {"Port of the health checks", "ヘルスチェック用ポート"},
     .longdesc = {"TCP port on which the agent answers the health checks of the load "
                  "balancer. This is the health check port of the target group, not the "
                  "port of the service.",
                  "ロードバランサーのヘルスチェックに応答する TCP ポート。サービスの"
                  "ポートではなく、ターゲットグループのヘルスチェックポートを指定します。"}},
    {.name = "bind",
     .type = PARAM_ADDRESSES,
     .flags = PARAM_ANY_ADDRESS,
     .unique_group = "listen",
     .offset = offsetof(struct health_port_params, bind),
     .shortdesc = {"Addresses to listen on", "待ち受けるアドレス"},
     .longdesc = {"Addresses of this node to listen on. 0.0.0.0 stands for all IPv4 "
                  "addresses, :: for all IPv6 addresses. Default: all addresses. A virtual "
                  "IP must start before this resource.",
                  "待ち受けに使うこのノードのアドレス。0.0.0.0 はすべての IPv4 アドレス、"
                  ":: はすべての IPv6 アドレスを表します。省略時はすべてのアドレス。仮想 "
                  "IP を指定する場合は、このリソースより先に起動する必要があります。"}},
    {.name = "protocol",
     .type = PARAM_CHOICE,
     .default_text = "tcp",
     .allowed = "tcp|http",
     .offset = offsetof(struct health_port_params, protocol),
     .shortdesc = {"Protocol of the health checks", "ヘルスチェックのプロトコル"},
     .longdesc = {"tcp: the node is healthy if it accepts the connection. http: GET and "
                  "HEAD requests for path return 200, or 503 while draining.",
                  "tcp: 接続を受け付ければ正常と判定されます。http: path への GET と HEAD "
                  "に 200 を返します (drain 中は 503)。"}},
    {.name = "path",
     .type = PARAM_STRING,
     .default_text = "/",
     .max = PATH_MAX_LEN,
     .offset = offsetof(struct health_port_params, path),
     .shortdesc = {"Path of HTTP health checks", "HTTP ヘルスチェックのパス"},
     .longdesc = {"Path that returns 200. All other paths return 404.",
                  "200 を返すパス。他のパスには 404 を返します。"}},
    {.name = "drain",
     .type = PARAM_DURATION,
     .flags = PARAM_RELOADABLE | PARAM_TUNING,
     .default_text = "0s",
     .max = HOUR_MS,
     .offset = offsetof(struct health_port_params, drain_ms),
     .shortdesc = {"Time to fail health checks before a stop",
                   "停止前にヘルスチェックを失敗させる時間"},
     .longdesc = {"On stop, fail health checks for this time before the other resources of "
                  "the group stop. The load balancer then moves clients to other nodes "
                  "first, so the service must run there too. Use at least the health check "
                  "interval times the unhealthy threshold of the target group. The timeout "
                  "of stop must be longer.",
                  "停止時、グループの他のリソースを停止する前に、この時間ヘルスチェックを"
                  "失敗させます。その間にロードバランサーがクライアントを他のノードへ"
                  "移すため、そのノードでもサービスが稼働している必要があります。"
                  "ターゲットグループの「間隔 × 非正常しきい値」以上に設定します。stop の"
                  "タイムアウトはこれより長くしてください。"}},
    {0},
};

int
health_port_check(const struct ocf_ctx *ctx, const struct health_port_params *p, struct err *e)
{
    const struct metadata_action *stop = metadata_action(&ctx->agent->metadata, "stop");
    struct err warning = {0};

    if (p->path[0] != '/' || strpbrk(p->path, " ?#") != NULL) {
        return err_set(e, ERR_PARAM, "path=\"%.60s\": allowed is /PATH without spaces, '?' and '#'",
                       p->path);
    }
    if (ctx->operation == OCF_OP_VALIDATE &&
        p->drain_ms + DRAIN_MARGIN_MS > stop->timeout_s * MS_PER_S) {
        (void)err_set(&warning, ERR_PARAM, "%llus needs op stop timeout=%llus or more",
                      p->drain_ms / MS_PER_S, (p->drain_ms + DRAIN_MARGIN_MS) / MS_PER_S);
        ocf_warn(ctx, "drain", &warning);
    }
    return 0;
}

/* Without the parameter `bind`, there is one port for all addresses. */
static size_t
count_ports(const struct health_port_params *p)
{
    return p->bind.n == 0 ? 1 : p->bind.n;
}

static struct tcp_port
port_at(const struct health_port_params *p, size_t i)
{
    static const struct addr all = {0};

    return (struct tcp_port){.address = p->bind.n == 0 ? all : p->bind.items[i], .port = p->port};
}

/* Returns NULL for TCP health checks. */
static const char *
http_path(const struct health_port_params *p)
{
    return p->protocol == PROTOCOL_HTTP ? p->path : NULL;
}

/*
 * Replace the code of an error by -ERR_SYSTEM. With the original code, the message would advise to
 * check AWS, the network or an endpoint, but the listener runs on this host.
 */
static int
to_system_error(int rc, struct err *e)
{
    if (rc < 0 && rc != -ERR_CANCELLED) {
        e->code = rc = -ERR_SYSTEM;
    }
    return rc;
}

/* Send a health check to each port. */
static int
check_ports(const struct health_port_params *p, struct deadline d, struct err *e)
{
    for (size_t i = 0; i < count_ports(p); i++) {
        struct tcp_port port = port_at(p, i);

        TRY(tcp_port_check(&port, http_path(p), d, e));
    }
    return 0;
}

/*
 * Check that the listener answers and is not draining. If the control socket cannot be reached, the
 * listener still counts as working as long as its ports answer.
 */
static int
check_listener(const struct health_port_params *p, const struct listener_process *listener,
               struct deadline d, struct control_status *ret, struct err *e)
{
    *ret = (struct control_status){.version = 0};
    if (listener->control_fd >= 0) {
        TRY(control_ask(listener->control_fd, CONTROL_STATUS, d, ret, e));
    }
    if (ret->draining != 0) {
        return err_set(e, ERR_SYSTEM,
                       "refuses health checks since an interrupted stop: stop the resource again");
    }
    return check_ports(p, d, e);
}

enum ocf_state
health_port_state(struct ocf_ctx *ctx, const struct health_port_params *p,
                  struct control_status *ret, struct err *why)
{
    OCF_LISTENER_PROCESS struct listener_process listener = LISTENER_PROCESS_INIT;
    int rc = listener_find(ctx->instance, ctx->cache.dir_fd, &listener, why);

    if (rc < 0) {
        return OCF_UNKNOWN;
    }
    if (rc == 0) {
        (void)err_set(why, ERR_NOT_FOUND,
                      "the agent's listener is not running, so health checks of this node fail");
        return OCF_INACTIVE;
    }
    rc = check_listener(p, &listener, deadline_cap(ctx->deadline, CHECK_MS), ret, why);
    if (to_system_error(rc, why) < 0) {
        (void)err_prefix(why, "the agent's listener (pid %d)", (int)listener.pid);
        return rc == -ERR_CANCELLED ? OCF_UNKNOWN : OCF_FAILED;
    }
    log_debug("listener (pid %d): %" PRIu64 " connections, %" PRIu64 " from this host, %" PRIu64
              " successful checks, %" PRIu64 " refused, %" PRIu64 " dropped, %" PRIu64 " open",
              (int)listener.pid, ret->accepted, ret->own, ret->checks, ret->refused, ret->dropped,
              ret->open);
    return OCF_ACTIVE;
}

/* --- stop ------------------------------------------------------------------------------------- */

/*
 * Refuse health checks for the time in the parameter `drain`, or for a shorter time if the deadline
 * is too near. Fails only if a signal cancels the stop.
 */
static int
drain(const struct ocf_ctx *ctx, uint64_t drain_ms, const struct listener_process *listener,
      struct err *e)
{
    struct control_status status = {0};
    struct err warning = {0};
    uint64_t left_ms = 0;
    uint64_t wait_ms = 0;
    int rc = control_ask(listener->control_fd, CONTROL_DRAIN, deadline_cap(ctx->deadline, CHECK_MS),
                         &status, &warning);

    if (rc == -ERR_CANCELLED) {
        return err_set(e, ERR_CANCELLED, "draining: %s", err_text(rc));
    }
    if (to_system_error(rc, &warning) < 0) {
        ocf_warn(ctx, "not drained", &warning);
        return 0;
    }
    left_ms = deadline_left_ms(ctx->deadline);
    left_ms = left_ms > END_MS ? left_ms - END_MS : 0;
    /* An earlier stop may already have begun to refuse health checks. */
    wait_ms = drain_ms > status.draining_ms ? drain_ms - status.draining_ms : 0;
    if (wait_ms > left_ms) {
        (void)err_set(&warning, ERR_PARAM, "shortened to %llus of %llus: increase the stop timeout",
                      left_ms / MS_PER_S, wait_ms / MS_PER_S);
        ocf_warn(ctx, "drain", &warning);
        wait_ms = left_ms;
    }
    rc = deadline_poll(deadline_cap(ctx->deadline, wait_ms), listener->pidfd, POLLIN);
    return rc == -ERR_CANCELLED ? err_set(e, ERR_CANCELLED, "draining: %s", err_text(rc)) : 0;
}

/*
 * End all listeners of this resource, and drain the first one. Several listeners may be running:
 * the first release of this agent started a second listener if the state files of the running
 * listener had been removed.
 */
static int
end_listeners(const struct ocf_ctx *ctx, uint64_t drain_ms, struct err *e)
{
    OCF_LISTENER_PROCESS struct listener_process listener = LISTENER_PROCESS_INIT;
    int rc = listener_find(ctx->instance, ctx->cache.dir_fd, &listener, e);

    if (rc > 0 && drain_ms > 0) {
        TRY(drain(ctx, drain_ms, &listener, e));
    }
    while (rc > 0) {
        TRY(listener_end(&listener, ctx->deadline, e));
        rc = listener_find(ctx->instance, ctx->cache.dir_fd, &listener, e);
    }
    return rc;
}

int
health_port_stop(struct ocf_ctx *ctx, const struct health_port_params *p, struct err *e)
{
    return to_system_error(end_listeners(ctx, p->drain_ms, e), e);
}

/* --- start ------------------------------------------------------------------------------------ */

/* Open the ports, and start a listener that inherits them. */
static int
spawn_on_ports(const struct ocf_ctx *ctx, const struct health_port_params *p,
               struct listener_process *ret, struct err *e)
{
    int fds[LISTENER_PORTS_MAX];
    size_t n = 0;
    int rc = 0;

    while (rc == 0 && n < count_ports(p)) {
        struct tcp_port port = port_at(p, n);

        rc = tcp_port_listen(&port, &fds[n], e);
        n += rc == 0;
    }
    if (rc == 0) {
        rc = listener_spawn(ctx->instance, http_path(p), fds, n, ret, e);
    }
    for (size_t i = 0; i < n; i++) {
        (void)close(fds[i]);
    }
    return rc;
}

/*
 * End a new listener that does not answer. If the listener has exited already, the error is
 * replaced by the reason for the exit.
 */
static int
end_failed_listener(struct deadline d, const struct listener_process *listener, struct err *e)
{
    siginfo_t how = {0};

    d.cancel_fd = -1; /* end the listener even if a signal has cancelled the action */
    if (deadline_poll(deadline_cap(d, EXIT_MS), listener->pidfd, POLLIN) == 0) {
        (void)waitid(P_PID, (id_t)listener->pid, &how, WEXITED | WNOHANG);
        return err_set(e, ERR_SYSTEM, "the listener exited at once: %s %d",
                       how.si_code == CLD_EXITED ? "exit code" : "signal", how.si_status);
    }
    if (listener_end(listener, deadline_cap(d, END_MS), NULL) < 0) {
        log_error("process %d does not exit", (int)listener->pid);
    }
    return e->code;
}

int
health_port_start(struct ocf_ctx *ctx, const struct health_port_params *p, struct err *e)
{
    OCF_LISTENER_PROCESS struct listener_process listener = LISTENER_PROCESS_INIT;

    /* End any old listener first: it may still be running although it no longer answers. */
    TRY(end_listeners(ctx, 0, e));
    TRY(spawn_on_ports(ctx, p, &listener, e));
    if (to_system_error(check_ports(p, deadline_cap(ctx->deadline, START_MS), e), e) < 0) {
        return end_failed_listener(ctx->deadline, &listener, e);
    }
    return 0;
}

/* --- validate-all ----------------------------------------------------------------------------- */

void
health_port_preflight(struct ocf_ctx *ctx, const struct health_port_params *p)
{
    struct control_status status;
    struct err e = {0};

    if (health_port_state(ctx, p, &status, &e) != OCF_INACTIVE) {
        ocf_finding_of(ctx, "the listener runs on this node", &e);
        return;
    }
    for (size_t i = 0; i < count_ports(p); i++) {
        struct tcp_port port = port_at(p, i);
        OCF_CLOSE int fd = -1;

        if (tcp_port_listen(&port, &fd, &e) < 0) {
            ocf_finding_error(ctx, &e);
        } else {
            ocf_finding(ctx, 0, "%s is free", TCP_PORT_TEXT(&port));
        }
    }
}
