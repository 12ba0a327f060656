/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Check a standby as far as that is possible without starting the service. */
#include "standby.h"

#include "checks.h"
#include "command.h"
#include "ocf/active_marker.h"
#include "params.h"
#include "unit.h"

/* Together these stay below the 10 s that validation_run() gives to an agent. */
constexpr int RUNNING_MS = 2500;
constexpr int READY_MS = 5000;
constexpr int KILL_MS = 1000;

static bool
is_started_by_cluster(const struct ocf_ctx *ctx)
{
    struct err ignored = {};

    return active_marker_state(ctx, &ignored) != OCF_INACTIVE;
}

/* The checks of a unit may be ones that always pass. An open port has a finding of its own. */
static bool
is_running(const struct ocf_ctx *ctx)
{
    const struct params *p = ctx->params;
    const struct deadline d = deadline_cap(ctx->deadline, RUNNING_MS);
    struct checks_result r = {};

    if (p->unit != nullptr) {
        return unit_state(&(struct unit){.name = p->unit}, d, &r.why) == UNIT_ACTIVE;
    }
    if (p->check == nullptr && p->check_url == nullptr) {
        return false;
    }
    checks_run(ctx, d, &r);
    return r.why.code == 0;
}

static int
run_ready(const struct ocf_ctx *ctx, struct err *e)
{
    const struct params *p = ctx->params;
    OCF_COMMAND struct command ready = {
        .resource = ctx->instance, .name = "ready", .line = p->ready, .user = p->user};
    int rc = command_run(&ready, deadline_cap(ctx->deadline, READY_MS), e);

    command_kill(&ready, deadline_cap(ctx->deadline, KILL_MS));
    return rc;
}

void
standby_check(struct ocf_ctx *ctx)
{
    const struct params *p = ctx->params;
    struct err e = {};
    bool runs = false;

    active_marker_preflight(ctx);
    if (is_started_by_cluster(ctx)) {
        return;
    }
    runs = is_running(ctx);
    if (!runs && p->ready != nullptr) {
        (void)run_ready(ctx, &e);
    }
    /* A start may have begun meanwhile. */
    if (is_started_by_cluster(ctx)) {
        return;
    }
    if (runs) {
        OCF_FINDING(ctx, "runs-on-standby", "standby", "1");
    } else if (e.code != 0) {
        OCF_FINDING(ctx, "ready-command-fails", "error", e.text, "standby", "1");
    } else if (p->ready != nullptr) {
        OCF_PASSED(ctx, "ready-command");
    }
}
