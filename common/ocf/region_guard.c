/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "ocf/region_guard.h"

#include "base/log.h"
#include "base/program.h"
#include "ocf/actions.h"

#include <limits.h>
#include <stdio.h>

#define GUARDS "/run/ocf-aws-guards/"
constexpr int GUARD_FORBIDS = 3;

int
ocf_ask_guard(const struct ocf_ctx *ctx, struct err *e)
{
    char path[PATH_MAX];
    const char *const argv[] = {path, "may-serve", nullptr};
    OCF_BUF struct buf output = BUF_INIT(ERR_TEXT_MAX);
    struct err failure = {};
    int rc = 0;

    (void)snprintf(path, sizeof(path), GUARDS "%s", ctx->instance);
    if (ctx->agent->locate == nullptr || access(path, X_OK) != 0) {
        return 0;
    }
    rc = program_run(argv, nullptr, ctx->deadline, &output, &failure);
    if (rc == GUARD_FORBIDS) {
        (void)err_set(e, ERR_CONFLICT, "this region is not the active one");
        return err_advise(e, "see ocf-aws status");
    }
    if (rc == -ERR_CANCELLED) {
        return err_of(e, rc);
    }
    if (rc > 0) {
        (void)err_set(&failure, ERR_SYSTEM, "%.200s", buf_str(&output));
    }
    /* Only evidence of a takeover forbids the start. */
    if (rc != 0) {
        ocf_warn(ctx, "other region not asked", &failure);
    }
    return 0;
}

bool
ocf_is_asked_for_location(const struct ocf_ctx *ctx)
{
    return ctx->agent->locate != nullptr && getenv("OCF_AWS_LOCATE") != nullptr;
}

int
ocf_locate(struct ocf_ctx *ctx)
{
    struct err e = {};
    int rc = ctx->agent->locate(ctx, &e);

    if (rc < 0) {
        ocf_report(ctx, LOG_WARNING, CLIENTS_UNKNOWN, nullptr, &e);
    }
    return result_exit_code_of_error(rc);
}

void
ocf_print_location(const char *place, const char *location)
{
    (void)printf("ocf-aws-location: %s %s\n", place, location);
}
