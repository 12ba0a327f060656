/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Start, check and stop the listener for the agent. The listener itself is in listener.c, and
 * listener_process.c keeps the listener running after the agent has exited.
 */
#include "health_port.h"

#include "base/log.h"
#include "listener.h"
#include "tcp_port.h"

#include <inttypes.h>
#include <poll.h>
#include <sys/wait.h>

constexpr int CHECK_MS = 5000;  /* how long to wait for the listener to answer */
constexpr int START_MS = 20000; /* how long to wait for a new listener to answer */
constexpr int EXIT_MS = 500;    /* how long to wait for a failed listener to exit by itself */
constexpr int END_MS = 3000; /* part of the stop timeout that is reserved for ending the listener */

static_assert(PARAM_LIST_MAX <= LISTENER_PORTS_MAX, "one socket for each address");

/*
 * Return the number of ports to open. If the parameter `bind` is not set, one port is opened for
 * bind.items[0]. That address has family 0, which stands for all addresses.
 */
static size_t
count_ports(const struct params *p)
{
    return p->bind.n == 0 ? 1 : p->bind.n;
}

/* Return the URL path for HTTP health checks, or nullptr if the health checks use plain TCP. */
static const char *
http_path(const struct params *p)
{
    return p->protocol == PROTOCOL_HTTP ? p->path : nullptr;
}

/*
 * Turn every error except a cancellation into -ERR_SYSTEM. For a timeout or a refused connection,
 * the framework would advise the user to check AWS or the network. That advice is wrong here,
 * because the listener runs on this host.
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
check_ports(const struct params *p, struct deadline d, struct err *e)
{
    for (size_t i = 0; i < count_ports(p); i++) {
        struct tcp_port port = {p->bind.items[i], p->port};

        TRY(tcp_port_check(&port, http_path(p), d, e));
    }
    return 0;
}

/*
 * Check that the listener answers health checks and is not draining. If the control socket cannot
 * be reached, it is enough that the ports answer.
 */
static int
check_listener(const struct params *p, const struct listener_process *listener, struct deadline d,
               struct control_status *ret, struct err *e)
{
    *ret = (struct control_status){.version = 0};
    if (listener->control_fd >= 0) {
        TRY(control_ask(listener->control_fd, CONTROL_STATUS, d, ret, e));
    }
    if (ret->draining != 0) {
        (void)err_set(e, ERR_SYSTEM, "refuses health checks since an interrupted stop");
        return err_advise(e, "stop the resource again");
    }
    return check_ports(p, d, e);
}

enum ocf_state
health_port_state(struct ocf_ctx *ctx, struct control_status *ret, struct err *why)
{
    OCF_LISTENER_PROCESS struct listener_process listener = LISTENER_PROCESS_INIT;
    int rc = listener_find(ctx->instance, ctx->cache.dir_fd, &listener, why);

    if (rc < 0) {
        return OCF_UNKNOWN;
    }
    if (rc == 0) {
        (void)err_set(why, ERR_NOT_FOUND,
                      "the listener process is not running, so health checks of this node fail");
        return OCF_INACTIVE;
    }
    rc = check_listener(ctx->params, &listener, deadline_cap(ctx->deadline, CHECK_MS), ret, why);
    if (to_system_error(rc, why) < 0) {
        (void)err_prefix(why, "the listener process (pid %d)", (int)listener.pid);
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
 * Make the listener refuse health checks, and wait for `drain_ms`. The wait is shorter if the stop
 * would otherwise time out. Returns -ERR_CANCELLED if a signal cancels the stop. The caller can
 * ignore every other result.
 */
static int
drain(const struct ocf_ctx *ctx, uint64_t drain_ms, const struct listener_process *listener)
{
    struct control_status status = {};
    struct err warning = {};
    uint64_t left_ms = 0;
    uint64_t wait_ms = 0;
    int rc = control_ask(listener->control_fd, CONTROL_DRAIN, deadline_cap(ctx->deadline, CHECK_MS),
                         &status, &warning);

    if (to_system_error(rc, &warning) == -ERR_SYSTEM) {
        ocf_warn(ctx, "not drained", &warning);
    }
    TRY(rc);
    left_ms = deadline_left_ms(ctx->deadline);
    left_ms = left_ms > END_MS ? left_ms - END_MS : 0;
    /* If an earlier stop was interrupted, the listener has already drained for some time. */
    wait_ms = drain_ms > status.draining_ms ? drain_ms - status.draining_ms : 0;
    if (wait_ms > left_ms) {
        (void)err_set(&warning, ERR_PARAM, "shortened to %llus of %llus", left_ms / MS_PER_S,
                      wait_ms / MS_PER_S);
        (void)err_advise(&warning, "increase the stop timeout");
        ocf_warn(ctx, "drain", &warning);
        wait_ms = left_ms;
    }
    return deadline_poll(deadline_cap(ctx->deadline, wait_ms), listener->pidfd, POLLIN);
}

/*
 * End all listeners of this resource. If `drain_ms` is not 0, let the first listener drain before
 * it is ended. There can be several listeners, because the first release of this agent started
 * another listener whenever the state files of the running one had been removed.
 */
static int
end_listeners(const struct ocf_ctx *ctx, uint64_t drain_ms, struct err *e)
{
    OCF_LISTENER_PROCESS struct listener_process listener = LISTENER_PROCESS_INIT;
    int rc = listener_find(ctx->instance, ctx->cache.dir_fd, &listener, e);

    if (rc > 0 && drain_ms > 0 && drain(ctx, drain_ms, &listener) == -ERR_CANCELLED) {
        return err_set(e, ERR_CANCELLED, "draining: %s", err_text(-ERR_CANCELLED));
    }
    while (rc > 0) {
        TRY(listener_end(&listener, ctx->deadline, e));
        rc = listener_find(ctx->instance, ctx->cache.dir_fd, &listener, e);
    }
    return rc;
}

int
health_port_stop(struct ocf_ctx *ctx, struct err *e)
{
    const struct params *p = ctx->params;

    return to_system_error(end_listeners(ctx, p->drain_ms, e), e);
}

/* --- start ------------------------------------------------------------------------------------ */

/* Open the ports, and start a listener that inherits them. */
static int
spawn_on_ports(const struct ocf_ctx *ctx, struct listener_process *ret, struct err *e)
{
    const struct params *p = ctx->params;
    int fds[LISTENER_PORTS_MAX];
    size_t n = 0;
    int rc = 0;

    for (; rc == 0 && n < count_ports(p); n++) {
        struct tcp_port port = {p->bind.items[n], p->port};

        rc = tcp_port_listen(&port, &fds[n], e);
    }
    if (rc == 0) {
        rc = listener_spawn(ctx->instance, http_path(p), fds, n, ret, e);
    }
    for (size_t i = 0; i < n; i++) {
        base_close_p(&fds[i]);
    }
    return rc;
}

/*
 * End a new listener that does not answer, and return the error in `e`. If the listener has already
 * exited by itself, report its exit code or signal in `e` instead.
 */
static int
end_failed_listener(struct deadline d, const struct listener_process *listener, struct err *e)
{
    siginfo_t how = {};

    d.cancel_fd = -1; /* end the listener even if a signal has cancelled the action */
    if (deadline_poll(deadline_cap(d, EXIT_MS), listener->pidfd, POLLIN) == 0) {
        (void)waitid(P_PID, (id_t)listener->pid, &how, WEXITED | WNOHANG);
        return err_set(e, ERR_SYSTEM, "the listener exited at once: %s %d",
                       how.si_code == CLD_EXITED ? "exit code" : "signal", how.si_status);
    }
    if (listener_end(listener, deadline_cap(d, END_MS), nullptr) < 0) {
        log_error("process %d does not exit", (int)listener->pid);
    }
    return e->code;
}

int
health_port_start(struct ocf_ctx *ctx, struct err *e)
{
    OCF_LISTENER_PROCESS struct listener_process listener = LISTENER_PROCESS_INIT;

    /* End any old listener first: it may still be running although it no longer answers. */
    TRY(end_listeners(ctx, 0, e));
    TRY(spawn_on_ports(ctx, &listener, e));
    if (to_system_error(check_ports(ctx->params, deadline_cap(ctx->deadline, START_MS), e), e) <
        0) {
        return end_failed_listener(ctx->deadline, &listener, e);
    }
    return 0;
}

/* --- validate-all ----------------------------------------------------------------------------- */

void
health_port_preflight(struct ocf_ctx *ctx)
{
    const struct params *p = ctx->params;
    struct control_status status;
    struct err e = {};

    if (health_port_state(ctx, &status, &e) != OCF_INACTIVE) {
        ocf_finding_of_phrase(ctx, "listener-runs", &e);
        return;
    }
    for (size_t i = 0; i < count_ports(p); i++) {
        struct tcp_port port = {p->bind.items[i], p->port};
        OCF_CLOSE int fd = -1;

        if (tcp_port_listen(&port, &fd, &e) < 0) {
            ocf_finding_error(ctx, &e);
        } else {
            OCF_PASSED(ctx, "port-free", "port", TCP_PORT_TEXT(&port));
        }
    }
}
