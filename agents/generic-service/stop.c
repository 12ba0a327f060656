/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Stop the service. The result depends on what is left, not on the exit code of the stop command,
 * because Pacemaker fences the node after a failed stop.
 */
#include "stop.h"

#include "checks.h"
#include "command.h"
#include "ocf/active_marker.h"
#include "params.h"
#include "processes.h"
#include "stop_times.h"
#include "unit.h"

#include <signal.h>

/* A stop command often exits while its daemon is still shutting down. */
#define LINGER_MS 5000
#define POLL_MS   500

static int
end_processes(const struct ocf_ctx *ctx, struct stop_times until, uint64_t linger_ms, struct err *e)
{
    OCF_FREE char *mark = processes_mark(ctx->instance, NULL);

    if (processes_end(mark, 0, deadline_cap(until.orderly, linger_ms), e) == 0 ||
        processes_end(mark, SIGTERM, until.term, e) == 0) {
        return 0;
    }
    return processes_end(mark, SIGKILL, ctx->deadline, e);
}

/*
 * Wait until the checks no longer find the service. Its processes are unknown to the agent if it
 * was started outside the cluster, or if the start command has asked another daemon to start it.
 *
 * \param[in] of_command  the error of the stop command; code 0 if it has succeeded
 */
static int
verify_stopped(const struct ocf_ctx *ctx, const struct err *of_command, struct err *e)
{
    bool was_started = active_marker_state(ctx, e) == OCF_ACTIVE;
    struct checks_result r;
    bool is_unknown = false;

    checks_run(ctx, &r);
    while (r.is_running && deadline_left_ms(ctx->deadline) > 2 * POLL_MS &&
           deadline_sleep(ctx->deadline, POLL_MS) == 0) {
        checks_run(ctx, &r);
        /* The deadline may cut the last round short, which is no sign of a stop. */
        r.is_running = r.is_running || r.why.code == -ERR_DEADLINE;
    }
    if (r.why.code == -ERR_CANCELLED) {
        return err_of(e, r.why.code);
    }
    /* A node that has always lacked the user has never run the service. */
    is_unknown = r.why.code == -ERR_DEADLINE || r.why.code == -ERR_SYSTEM ||
                 (r.why.code == -ERR_PARAM_LOCAL && was_started);
    if (of_command->code < 0 && (r.is_running || is_unknown)) {
        *e = *of_command;
        return e->code;
    }
    return r.is_running ? err_set(e, ERR_SERVICE, "the checks still find the service") : 0;
}

static int
stop_by_command(const struct ocf_ctx *ctx, struct err *e)
{
    const struct params *p = ctx->params;
    const struct stop_times until = stop_times_within(ctx->deadline);
    OCF_COMMAND struct command stop = {.resource = ctx->instance,
                                       .name = "stop",
                                       .line = p->stop,
                                       .user = p->user,
                                       .is_logged = true};
    struct err of_command = {0};
    int rc = command_run(&stop, until.orderly, &of_command);
    bool is_shutting_down = rc == 0 && strcmp(p->stop, "true") != 0;

    if (rc == -ERR_CANCELLED) {
        return err_of(e, rc);
    }
    TRY(end_processes(ctx, until, is_shutting_down ? LINGER_MS : 0, e));
    TRY(verify_stopped(ctx, &of_command, e));
    if (rc < 0) {
        ocf_warn(ctx, "stopped all the same", &of_command);
    }
    return 0;
}

int
stop_service(struct ocf_ctx *ctx, struct err *e)
{
    const struct params *p = ctx->params;

    if (p->unit != NULL && unit_stop(p->unit, ctx->deadline, e) < 0) {
        return e->code;
    }
    /* Without a stop command, the processes of an interrupted check may remain. */
    TRY(p->stop != NULL ? stop_by_command(ctx, e)
                        : end_processes(ctx, stop_times_within(ctx->deadline), 0, e));
    active_marker_remove(ctx);
    return 0;
}
