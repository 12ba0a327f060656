/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Run the checks of the service within check_timeout. */
#include "checks.h"

#include "base/text.h"
#include "command.h"
#include "local_server.h"
#include "params.h"

#include <sys/param.h>

constexpr int KILL_MS = 2000; /* time for killing a check that hangs */

/* The parameters of a service whose stop was given changed checks, and the time of that stop. */
#define LAST_KEY    "last-parameters"
#define STOPPED_KEY "last-stop"
constexpr int RESTART_MS = 300000; /* a later start is not the second half of a restart */

static int
run_command(const struct ocf_ctx *ctx, struct deadline d, struct err *e)
{
    const struct params *p = ctx->params;
    /* A validation may run beside a monitor, whose processes it must not kill. */
    const char *name = ctx->operation == OCF_OP_VALIDATE ? "trial" : "check";
    OCF_COMMAND struct command check = {
        .resource = ctx->instance, .name = name, .line = p->check, .user = p->user};
    int rc = command_run(&check, d, e);

    command_kill(&check, deadline_cap(ctx->deadline, KILL_MS));
    return rc;
}

static int
run_all(const struct ocf_ctx *ctx, struct deadline d, bool *ret_has_port, struct err *e)
{
    const struct params *p = ctx->params;
    struct local_server server;

    if (p->unit == nullptr && !params_have_check(p)) {
        return err_of(e, -ERR_PARAM); /* a probe and a stop also run with wrong parameters */
    }
    if (p->check_port != nullptr) {
        TRY(local_server_of_port(p->check_port, &server, e));
        TRY(local_server_ask(&server, d, e));
        *ret_has_port = true;
    }
    if (p->check_url != nullptr) {
        TRY(local_server_of_url(p->check_url, &server, e));
        TRY(local_server_ask(&server, d, e));
    }
    return p->check == nullptr ? 0 : run_command(ctx, d, e);
}

void
checks_run(const struct ocf_ctx *ctx, struct deadline d, struct checks_result *ret)
{
    const struct params *p = ctx->params;
    uint64_t left_ms = deadline_left_ms(d);
    uint64_t limit_ms = MIN(p->check_timeout_ms, left_ms - MIN(KILL_MS, left_ms / 4));

    *ret = (struct checks_result){};
    if (run_all(ctx, deadline_cap(d, limit_ms), &ret->is_running, &ret->why) == 0) {
        ret->is_running = true;
    }
}

static bool
is_about_checks(const struct param *p)
{
    return text_begins_with(p->name, "check");
}

static bool
is_check(const struct param *p)
{
    return is_about_checks(p) && p->type == PARAM_STRING;
}

bool
checks_are_changed(const struct ocf_ctx *ctx)
{
    return ocf_changed_param(ctx, is_check) != nullptr;
}

static void
stop_with_old_checks(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf set = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    if (ocf_load_stored(ctx, OCF_PARAMS_KEY, is_about_checks)) {
        (void)ocf_entry_get(ctx, OCF_PARAMS_KEY, &set);
        ocf_entry_put(ctx, LAST_KEY, &set);
        ocf_time_note(ctx, STOPPED_KEY);
    }
}

int
checks_try_changed(const struct ocf_ctx *ctx, struct err *e)
{
    /* A monitor must keep time for the old checks. */
    uint64_t limit_ms = deadline_left_ms(ctx->deadline) / (ctx->operation == OCF_OP_RELOAD ? 1 : 4);
    struct checks_result r;

    if (ctx->operation == OCF_OP_START || ctx->operation == OCF_OP_VALIDATE ||
        ocf_changed_param(ctx, is_about_checks) == nullptr) {
        return 0;
    }
    if (ctx->operation == OCF_OP_STOP) {
        stop_with_old_checks(ctx);
        return 0;
    }
    checks_run(ctx, deadline_cap(ctx->deadline, limit_ms), &r);
    if (r.why.code == 0) {
        return 0;
    }
    if (ctx->faults != nullptr) {
        FINDING(ctx->faults, "new-check-fails", "error", r.why.text, "shared", "1");
    }
    (void)err_set(e, ERR_PARAM, "%s", r.why.text);
    return err_advise(e, "correct the check");
}

bool
checks_fall_back(const struct ocf_ctx *ctx)
{
    struct checks_result r;
    uint64_t ago_ms = 0;

    if (!ocf_time_since(ctx, STOPPED_KEY, &ago_ms) || ago_ms > RESTART_MS ||
        !ocf_load_stored(ctx, LAST_KEY, is_about_checks)) {
        return false;
    }
    checks_run(ctx, deadline_cap(ctx->deadline, deadline_left_ms(ctx->deadline) / 4), &r);
    if (r.why.code == 0) {
        ocf_keep_params(ctx);
    } else {
        (void)ocf_load_stored(ctx, OCF_PARAMS_KEY, is_about_checks);
    }
    return r.why.code == 0;
}

void
checks_end_restart(const struct ocf_ctx *ctx)
{
    ocf_entry_drop(ctx, LAST_KEY);
    ocf_entry_drop(ctx, STOPPED_KEY);
}

bool
checks_have_failed(const struct checks_result *r)
{
    return r->why.code == -ERR_SERVICE || r->why.code == -ERR_DEADLINE;
}
