/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Run one action of a resource agent: load the parameters, set the deadline, and call the action.
 * The actions are in files of their own, such as start.c.
 */
#include "ocf/agent.h"

#include "base/log.h"
#include "base/process.h"
#include "base/version.h"
#include "cluster/activity.h"
#include "findings/validation.h"
#include "ocf/actions.h"
#include "ocf/link.h"

#include <crm/common/results.h>
#include <errno.h>
#include <stdio.h>
#include <sys/param.h>

/*
 * Pacemaker kills an agent that is still running at the timeout of the action. To avoid this, the
 * agent finishes early. The safety margin is a twentieth of the timeout, but at least half a
 * second.
 */
constexpr int MARGIN_DIVISOR = 20;
constexpr int MARGIN_MIN_MS = 500;

/*
 * During an outage of AWS, each monitor waits until its deadline, and one that is killed restarts a
 * healthy service. An overloaded node needs seconds to start and to end a program, so monitors have
 * this margin, as far as it leaves them the time for their work.
 */
constexpr int MONITOR_MARGIN_MS = 5000;
constexpr int MONITOR_WORK_MS = 15000;

/*
 * crm_resource counts whole seconds, and may kill an agent that prints in the last one. So
 * validations have this margin, again as far as it leaves them the time for their work.
 */
constexpr int VALIDATE_MARGIN_MS = 1500;
constexpr int VALIDATE_WORK_MS = 9500;

/*
 * A monitor that has waited for AWS is at its deadline. It may use this share of its time beyond
 * that for each of two node attributes, which leaves most of its safety margin.
 */
constexpr int GRACE_DIVISOR = 100;

constexpr int METADATA_MAX = 262144;

/*
 * Do not list a monitor with OCF_CHECK_LEVEL above 0 here. pcs adds every listed monitor to each
 * new resource. Users would then get a deep check that they did not ask for, which needs more API
 * calls and IAM permissions.
 */
const struct metadata_action ocf_standard_actions[] = {
    {.name = "start", .timeout_s = 180},
    {.name = "stop", .timeout_s = 30},
    {.name = "monitor", .timeout_s = 30, .interval_s = 10},
    {.name = "reload-agent", .timeout_s = 60},
    {.name = "validate-all", .timeout_s = 30},
    {.name = "meta-data", .timeout_s = 5},
    {},
};

static int (*const actions[])(struct ocf_ctx *ctx) = {
    [OCF_OP_START] = ocf_start,   [OCF_OP_STOP] = ocf_stop,     [OCF_OP_MONITOR] = ocf_monitor,
    [OCF_OP_PROBE] = ocf_monitor, [OCF_OP_RELOAD] = ocf_reload, [OCF_OP_VALIDATE] = ocf_validate};

static bool
offers(const struct ocf_agent *agent, enum ocf_operation operation)
{
    return (agent->act == nullptr && operation < ARRAY_LEN(actions)) ||
           metadata_action(&agent->metadata, ocf_operation_name(operation)) != nullptr;
}

static int
act(struct ocf_ctx *ctx)
{
    if (ctx->agent->act != nullptr && ctx->operation != OCF_OP_VALIDATE) {
        int code = ctx->agent->act(ctx);

        if (ctx->operation == OCF_OP_STOP && code == PCMK_OCF_OK) {
            ocf_end_stop(ctx);
        }
        return code;
    }
    return ctx->operation < ARRAY_LEN(actions) ? actions[ctx->operation](ctx)
                                               : PCMK_OCF_UNIMPLEMENT_FEATURE;
}

static int
degraded(void)
{
    return ocf_is_promoted_monitor() ? PCMK_OCF_DEGRADED_PROMOTED : PCMK_OCF_DEGRADED;
}

/*
 * Remove invalid values of tuning parameters (PARAM_TUNING) from the environment, so that the
 * defaults apply. A spelling error in a tuning parameter must not prevent a failover.
 */
static void
remove_wrong_tuning(const struct ocf_ctx *ctx)
{
    for (struct param_walk w = {.table = ctx->agent->metadata.tables}; param_next(&w);) {
        const char *value = (w.p->flags & PARAM_TUNING) == 0 ? nullptr : getenv(w.variable);
        struct err wrong = {};

        if (value != nullptr && *value != '\0' &&
            param_set(w.p, value, (char *)ctx->params + w.table->base, &wrong) < 0) {
            ocf_warn(ctx, "default used", &wrong);
            (void)unsetenv(w.variable);
        }
    }
}

/*
 * Read and check the parameters. A stop skips the agent's check(), because a stop must work even if
 * the parameters contradict each other; see runs_user_commands for the exception.
 *
 * Sets *ret_usable to true if every value could be parsed, even if the values contradict each
 * other.
 */
static int
load_params(struct ocf_ctx *ctx, bool *ret_usable, struct err *e)
{
    struct err misfit = {};
    int rc = 0;

    memset(ctx->params, 0, ctx->agent->params_size);
    param_tidy_environment(ctx->agent->metadata.tables);
    if (ctx->operation == OCF_OP_START) {
        remove_wrong_tuning(ctx);
    }
    rc = param_load(ctx->agent->metadata.tables, ctx->params, e);
    *ret_usable = rc == 0 || rc == -ERR_PARAM_DOUBTFUL;
    if (*ret_usable && (ctx->operation != OCF_OP_STOP || ctx->agent->runs_user_commands) &&
        ctx->agent->check != nullptr && ctx->agent->check(ctx, &misfit) < 0) {
        *e = misfit;
        return e->code;
    }
    return rc;
}

/*
 * Monitor a resource whose parameters are wrong. The exit code for a configuration error would make
 * Pacemaker stop the resource on all nodes. So the monitor falls back to the last valid parameters,
 * and only names the wrong parameter in the exit reason.
 */
static int
monitor_with_wrong_params(struct ocf_ctx *ctx, const struct err *wrong)
{
    bool is_running = ocf_is_active_monitor(ctx);
    const char *note = nullptr;
    bool is_usable = true;
    struct err ignored = {};
    int code = PCMK_OCF_OK;

    if (wrong->code != -ERR_PARAM_DOUBTFUL && ocf_restore_params(ctx)) {
        note = "old parameters";
    }
    (void)!load_params(ctx, &is_usable, &ignored);
    if (is_running && !is_usable) {
        ocf_report(ctx, LOG_WARNING, CLIENTS_UNKNOWN, "not monitored", wrong);
        return degraded();
    }
    code = act(ctx);
    if (is_running &&
        code == (ocf_is_promoted_monitor() ? PCMK_OCF_RUNNING_PROMOTED : PCMK_OCF_OK)) {
        /* With on_unknown=ok, the monitor also succeeds if it could not check the resource. */
        ocf_report(ctx, LOG_WARNING,
                   ctx->monitored == OCF_UNKNOWN ? CLIENTS_UNKNOWN : CLIENTS_SERVED, note, wrong);
        return degraded();
    }
    return code;
}

/*
 * Run an action although its parameters are invalid. Only start and validate-all fail. The other
 * actions carry on: a typo must not take down a running resource, and a failed stop would get the
 * node fenced.
 */
static int
run_with_wrong_params(struct ocf_ctx *ctx, const struct err *wrong)
{
    struct err ignored = {};
    bool is_usable = false;

    switch (ctx->operation) {
    case OCF_OP_START:
    case OCF_OP_VALIDATE:
        /* After a start with an error of this class, Pacemaker tries no other node. */
        ocf_report(ctx, LOG_ERR,
                   err_class(wrong->code) == ERR_CLASS_CONFIG ? CLIENTS_LOST : CLIENTS_NOT_HERE,
                   nullptr, wrong);
        return result_exit_code_of_error(wrong->code);
    case OCF_OP_RELOAD:
        ocf_report(ctx, LOG_WARNING, CLIENTS_UNKNOWN, "not reloaded", wrong);
        return PCMK_OCF_OK;
    case OCF_OP_STOP:
    case OCF_OP_PROMOTE:
    case OCF_OP_DEMOTE:
    case OCF_OP_NOTIFY:
        log_warning("%s: %s", ocf_operation_name(ctx->operation), wrong->text);
        if (ocf_restore_params(ctx)) {
            (void)!load_params(ctx, &is_usable, &ignored);
        }
        return act(ctx);
    case OCF_OP_MONITOR:
    case OCF_OP_PROBE:
        break;
    }
    return monitor_with_wrong_params(ctx, wrong);
}

static int
load_and_run(struct ocf_ctx *ctx)
{
    struct err e = {};
    bool is_usable = false;
    int rc = load_params(ctx, &is_usable, &e);
    bool is_start = ctx->operation == OCF_OP_START || ctx->operation == OCF_OP_RELOAD;
    bool is_valid = rc == 0 || rc == -ERR_PARAM_DOUBTFUL;
    int code = PCMK_OCF_OK;

    if (is_valid && ctx->operation == OCF_OP_START) {
        ocf_keep_params(ctx);
    }
    if (rc == -ERR_PARAM_DOUBTFUL && is_start) {
        ocf_warn(ctx, "used all the same", &e);
        rc = 0;
    }
    code = rc < 0 ? run_with_wrong_params(ctx, &e) : act(ctx);
    if (is_valid && (ocf_is_healthy(code) || ocf_is_degraded(code)) &&
        (ctx->operation == OCF_OP_RELOAD || ocf_is_active_monitor(ctx))) {
        no_memory_exits_with(code);
        ocf_keep_params(ctx);
    }
    return code;
}

/* Free everything that depends on the parameters, so that others can be loaded. */
static void
unload(struct ocf_ctx *ctx)
{
    if (ctx->agent->done != nullptr) {
        ctx->agent->done(ctx);
    }
    link_clear(ctx);
    aws_client_done(&ctx->client);
    ctx->links = (struct links){};
    ctx->client = (struct aws_client){.options = &ctx->aws_params->client, .cache = &ctx->cache};
}

/* Stop with the parameters of the environment, after a stop with other ones. */
static int
stop_again(struct ocf_ctx *ctx)
{
    bool is_absent = false;

    no_memory_exits_with(PCMK_OCF_UNKNOWN_ERROR);
    unload(ctx);
    /* A user's stop command may fail, or end something else, if its service does not run. */
    if (ctx->agent->runs_user_commands) {
        ctx->operation = OCF_OP_PROBE;
        is_absent = load_and_run(ctx) == PCMK_OCF_NOT_RUNNING;
        no_memory_exits_with(PCMK_OCF_UNKNOWN_ERROR);
        unload(ctx);
        ctx->operation = OCF_OP_STOP;
    }
    return is_absent ? PCMK_OCF_OK : load_and_run(ctx);
}

/*
 * A cleanup or a refresh makes Pacemaker forget the parameters of the start. A stop then gets the
 * changed ones, or none if the resource was deleted from the configuration. What the changed ones
 * name may be active too, because a probe stores nothing.
 */
static int
stop_what_is_held(struct ocf_ctx *ctx)
{
    OCF_BUF struct buf given = BUF_INIT_SECRET(CACHE_ENTRY_MAX);
    bool holds_other = false;
    int code = PCMK_OCF_OK;

    param_tidy_environment(ctx->agent->metadata.tables);
    ocf_get_params(ctx, &given);
    if (given.len == 0) {
        (void)ocf_restore_params(ctx);
    } else {
        holds_other = ocf_changed_identity(ctx) != nullptr && ocf_restore_held_params(ctx);
    }
    code = load_and_run(ctx);
    if (code == PCMK_OCF_OK && holds_other) {
        ocf_set_params(ctx, &given, nullptr);
        code = stop_again(ctx);
    }
    for (size_t position = 0; code == PCMK_OCF_OK && ocf_restore_earlier_params(ctx, &position);) {
        code = stop_again(ctx);
    }
    return code;
}

/* Pacemaker runs no stop after "not running", so a probe also looks for what was started here. */
static int
probe_what_is_held(struct ocf_ctx *ctx)
{
    int code = load_and_run(ctx);
    const char *changed = nullptr;
    struct err e = {};

    no_memory_exits_with(code);
    changed = code == PCMK_OCF_NOT_RUNNING ? ocf_changed_identity(ctx) : nullptr;
    if (changed == nullptr || !ocf_restore_held_params(ctx)) {
        return code;
    }
    no_memory_exits_with(PCMK_OCF_UNKNOWN_ERROR);
    unload(ctx);
    if (load_and_run(ctx) == PCMK_OCF_NOT_RUNNING) {
        return code;
    }
    (void)err_set(&e, ERR_CONFLICT, "still active with the old value of %s", changed);
    (void)err_advise(&e, "wait, Pacemaker restarts it");
    ocf_report(ctx, LOG_WARNING, CLIENTS_UNKNOWN, nullptr, &e);
    return PCMK_OCF_UNKNOWN_ERROR;
}

/* Returns the number in an environment variable that Pacemaker sets, or the default value. */
static uint64_t
environment_number(const char *name, uint64_t default_value)
{
    const char *text = getenv(name);
    uint64_t value = 0;

    return text != nullptr && parse_number(text, &value) ? value : default_value;
}

static struct deadline
action_deadline(const struct ocf_agent *agent, enum ocf_operation operation, struct deadline clock,
                int cancel_fd)
{
    const struct metadata_action *a =
        metadata_action(&agent->metadata, ocf_operation_name(operation));
    uint64_t timeout_ms = environment_number("OCF_RESKEY_CRM_meta_timeout",
                                             (a == nullptr ? 30 : a->timeout_s) * MS_PER_S);
    uint64_t margin_ms = MAX(timeout_ms / MARGIN_DIVISOR, MARGIN_MIN_MS);

    /* A user's check that is cut short has failed, so it would gain nothing. */
    if (operation == OCF_OP_MONITOR && !agent->runs_user_commands && timeout_ms > MONITOR_WORK_MS) {
        margin_ms = MAX(margin_ms, MIN(MONITOR_MARGIN_MS, timeout_ms - MONITOR_WORK_MS));
    }
    if (operation == OCF_OP_VALIDATE && timeout_ms > VALIDATE_WORK_MS) {
        margin_ms = MAX(margin_ms, MIN(VALIDATE_MARGIN_MS, timeout_ms - VALIDATE_WORK_MS));
    }
    return deadline_in(clock.ops, clock.arg,
                       timeout_ms > 2 * margin_ms ? timeout_ms - margin_ms : timeout_ms / 2,
                       cancel_fd);
}

/*
 * Return the name of the resource in the cluster. The caller frees the name. For an instance of an
 * anonymous clone, Pacemaker's executor passes "NAME", but crm_resource passes e.g. "NAME:0". Strip
 * the suffix, so that both calls use the same state files.
 */
static char *
instance_name(void)
{
    const char *name = getenv("OCF_RESOURCE_INSTANCE");
    const char *unique = getenv("OCF_RESKEY_CRM_meta_globally_unique");
    bool is_unique = unique != nullptr && strcmp(unique, "true") == 0;

    name = name == nullptr ? "default" : name;
    return must_have(strndup(name, is_unique ? strlen(name) : strcspn(name, ":")));
}

/*
 * The exit code of an action that runs out of memory. A recurring monitor and a reload must not
 * report a failure, because Pacemaker would restart a healthy service. A probe and a stop replace
 * this exit code as soon as they know the state of the resource on this node.
 */
static int
exit_code_without_memory(const struct ocf_ctx *ctx)
{
    if (ctx->operation == OCF_OP_MONITOR) {
        return ctx->role_stopped ? PCMK_OCF_NOT_RUNNING : degraded();
    }
    return ctx->operation == OCF_OP_RELOAD ? PCMK_OCF_OK : PCMK_OCF_UNKNOWN_ERROR;
}

static enum activity_role
role_found(int code)
{
    if (code == PCMK_OCF_RUNNING_PROMOTED || code == PCMK_OCF_DEGRADED_PROMOTED) {
        return ACTIVITY_PROMOTED;
    }
    return code == PCMK_OCF_OK || code == PCMK_OCF_DEGRADED ? ACTIVITY_STARTED : ACTIVITY_STOPPED;
}

/*
 * Only a role that Pacemaker has given to this node gets a mark. A probe may find the resource on
 * several nodes, and no stop follows one that finds nothing.
 */
static void
update_mark(const struct ocf_ctx *ctx, int code)
{
    const enum activity_role found = role_found(code);
    const enum activity_role given =
        ocf_is_promoted_monitor() ? ACTIVITY_PROMOTED : ACTIVITY_STARTED;

    if (ctx->operation == OCF_OP_PROMOTE && code == PCMK_OCF_OK) {
        activity_mark(ctx->instance, ACTIVITY_PROMOTED);
    } else if ((ctx->operation == OCF_OP_START && code == PCMK_OCF_OK) ||
               (ocf_is_active_monitor(ctx) && found == given)) {
        activity_mark(ctx->instance, found);
    } else if (ctx->operation == OCF_OP_MONITOR || ctx->operation == OCF_OP_PROBE) {
        activity_unmark(ctx->instance, found);
    }
}

static int
run_action(const struct ocf_agent *agent, enum ocf_operation operation, struct deadline clock)
{
    OCF_CLOSE int cancel_fd = process_open_signals();
    const char *role = getenv("OCF_RESKEY_CRM_meta_role");
    OCF_FREE char *instance = nullptr;
    OCF_FINDINGS struct findings findings = {};
    struct ocf_ctx ctx = {.agent = agent,
                          .findings = operation == OCF_OP_VALIDATE ? &findings : nullptr,
                          .operation = operation,
                          .depth = (unsigned)environment_number("OCF_CHECK_LEVEL", 0),
                          .deadline = action_deadline(agent, operation, clock, cancel_fd)};
    char entity[256];
    int code = PCMK_OCF_UNKNOWN_ERROR;

    /* A probe is a monitor for which Pacemaker sets no interval. */
    if (ctx.operation == OCF_OP_MONITOR &&
        environment_number("OCF_RESKEY_CRM_meta_interval", 0) == 0) {
        ctx.operation = OCF_OP_PROBE;
    } else if (ctx.operation == OCF_OP_MONITOR) {
        ctx.interval = getenv("OCF_RESKEY_CRM_meta_interval");
        ctx.role_stopped = role != nullptr && strcmp(role, "Stopped") == 0;
    }
    ctx.faults = ocf_is_active_monitor(&ctx) ? &findings : nullptr;
    ctx.grace_ms = deadline_left_ms(ctx.deadline) / GRACE_DIVISOR;
    no_memory_exits_with(exit_code_without_memory(&ctx));
    ctx.instance = instance = instance_name();
    ctx.params = NEW(char, agent->params_size);
    ctx.aws_params =
        (const struct aws_params *)(const void *)((char *)ctx.params + agent->aws_offset);
    (void)snprintf(entity, sizeof(entity), "%s(%s)", agent->metadata.name, ctx.instance);
    log_open(entity);
    if (operation == OCF_OP_VALIDATE && ctx.depth >= 10) {
        ocf_adopt_environment(&ctx);
        validation_adopt_parameters();
    }
    /* pcs validates without a PATH, and the default of libc lacks Pacemaker's tools. */
    (void)setenv("PATH", "/usr/sbin:/usr/bin:/sbin:/bin", 0);
    cache_open(&ctx.cache, getenv("HA_RSCTMP"));
    ctx.client = (struct aws_client){.options = &ctx.aws_params->client, .cache = &ctx.cache};
    ocf_hold_repeated_warning(&ctx);
    if (ctx.operation == OCF_OP_STOP || ctx.operation == OCF_OP_DEMOTE) {
        activity_unmark(ctx.instance, ACTIVITY_STOPPED);
    }
    if (ctx.operation == OCF_OP_STOP) {
        code = stop_what_is_held(&ctx);
    } else {
        code = ctx.operation == OCF_OP_PROBE ? probe_what_is_held(&ctx) : load_and_run(&ctx);
    }
    no_memory_exits_with(code);
    if (ocf_is_run_by_cluster()) {
        update_mark(&ctx, code);
    }
    ocf_print_findings(&ctx);
    ocf_end_repeated_warning(&ctx, code);
    ocf_update_fault(&ctx, code);
    unload(&ctx);
    cache_close(&ctx.cache);
    free(ctx.params);
    return code;
}

static int
print(int (*write_text)(const struct metadata_agent *, struct buf *), const struct ocf_agent *agent)
{
    OCF_BUF struct buf text = BUF_INIT(METADATA_MAX);

    if (write_text(&agent->metadata, &text) < 0 || fputs(buf_str(&text), stdout) == EOF ||
        fflush(stdout) == EOF) {
        ocf_print_line(OCF_REASON_PREFIX "cannot print: %s", strerror(errno));
        return PCMK_OCF_UNKNOWN_ERROR;
    }
    return PCMK_OCF_OK;
}

static int
version_line(const struct metadata_agent *, struct buf *ret)
{
    BUF_CAT(ret, version_text, "\n");
    return 0;
}

int
ocf_main_on(const struct ocf_agent *agent, const struct clock_ops *clock, void *arg, int argc,
            char **argv)
{
    /* All arguments after the action are ignored. Source: OCF Resource Agent API 1.1. */
    const char *action = argc > 1 ? argv[1] : "";

    if (strcmp(action, "meta-data") == 0) {
        return print(metadata_xml, agent);
    }
    if (strcmp(action, "usage") == 0 || strcmp(action, "help") == 0 ||
        strcmp(action, "--help") == 0 || strcmp(action, "-h") == 0) {
        return print(metadata_usage, agent);
    }
    if (strcmp(action, "--version") == 0) {
        return print(version_line, agent);
    }
    for (enum ocf_operation op = 0; op <= OCF_OP_NOTIFY; op++) {
        if (op != OCF_OP_PROBE && strcmp(action, ocf_operation_name(op)) == 0 &&
            offers(agent, op)) {
            if (agent->has_user_program != nullptr && agent->has_user_program()) {
                process_forbid_dumps();
            } else if (!agent->runs_user_commands) {
                process_protect_secrets();
            }
            return run_action(agent, op, (struct deadline){.ops = clock, .arg = arg});
        }
    }
    ocf_print_line(OCF_REASON_PREFIX "unknown action \"%.40s\": try \"%s usage\"",
                   argc > 1 ? action : "(none)", agent->metadata.name);
    return argc > 1 ? PCMK_OCF_UNIMPLEMENT_FEATURE : PCMK_OCF_INVALID_PARAM;
}

int
ocf_main(const struct ocf_agent *agent, int argc, char **argv)
{
    return ocf_main_on(agent, &clock_system, nullptr, argc, argv);
}
