/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Runs PostgreSQL: as a plain resource on a disk that moves, or as a promotable clone with its own
 * replication. The folders have these jobs:
 *
 *   rules/    facts in, a verdict out; no program, file, clock or SQL
 *   actions/  the actions of a clone, as lists of effects
 *   server/   the only code that touches PostgreSQL
 *   state/    the effects on a real node: its server, its notes and its attributes
 *   regions/  the further effects of a node in one of two regions
 */
#include "base/log.h"
#include "check/check.h"
#include "params.h"
#include "plain.h"
#include "replicated.h"
#include "server/socket.h"
#include "state/real.h"
#include "watcher.h"

#include <crm/common/results.h>

/* The command `resume` runs in the place of a start, with its parameters and its time. */
static enum { COMMAND_NONE, COMMAND_RESUME, COMMAND_FORCE_RESUME } command;

static int
require_installed(const struct server *s, struct err *e)
{
    if (access(PATH("%s/postgres", s->programs), X_OK) < 0) {
        (void)err_set(e, ERR_PARAM_LOCAL, "bindir=%s has no program postgres", s->programs);
        return err_advise(e, "install PostgreSQL on this node");
    }
    return 0;
}

static int
prepare(struct ocf_ctx *ctx, struct world *w, struct node *n)
{
    const struct params *p = ctx->params;

    if (p->data == nullptr || p->programs == nullptr) {
        return err_set(n->e, ERR_PARAM_LOCAL, "pgdata and bindir are required");
    }
    TRY(params_apply(ctx, w, n, n->e));
    if (n->n > 0 && n->self == NO_MEMBER) {
        return err_set(n->e, ERR_PARAM_LOCAL, "nodes=\"%.200s\" lacks this node", p->nodes);
    }
    TRY(owner_find(&w->server, n->e));
    if (ctx->operation == OCF_OP_START || ctx->operation == OCF_OP_MONITOR) {
        socket_restore_link(&w->server);
    }
    if (ctx->operation != OCF_OP_START) {
        return 0;
    }
    TRY(require_installed(&w->server, n->e));
    if (p->copy_of == nullptr && !file_exists(&w->server, PATH("%s/PG_VERSION", w->server.data))) {
        (void)err_set(n->e, ERR_NOT_FOUND, "%s has no database that %s can read", w->server.data,
                      w->server.user);
        return err_advise(n->e, "check that its volume is mounted");
    }
    struct err why = {};

    /* A volume may have been restored from before the socket was moved. */
    if (n->n > 0 && postmaster_find(&w->server).state == POSTMASTER_ABSENT &&
        socket_complete_move(&w->replica, &why) < 0) {
        log_warning("the socket is not in /tmp: %s", why.text);
    }
    return 0;
}

/* A node that cannot have the database does not run it, and must not be fenced for its stop. */
static int
act_unprepared(struct ocf_ctx *ctx, struct world *w, const struct err *e)
{
    const bool is_impossible = e->code != -ERR_SYSTEM;
    struct err ignored = {};

    if (ctx->operation != OCF_OP_START && ctx->operation != OCF_OP_PROMOTE && is_impossible) {
        if (w->server.data != nullptr && owner_find(&w->server, &ignored) == 0) {
            return ctx->operation == OCF_OP_DEMOTE ? PCMK_OCF_OK : plain_act(w);
        }
        return ctx->operation == OCF_OP_MONITOR || ctx->operation == OCF_OP_PROBE
                   ? PCMK_OCF_NOT_RUNNING
                   : PCMK_OCF_OK;
    }
    ocf_report(ctx, LOG_ERR, ocf_is_active_monitor(ctx) ? CLIENTS_UNKNOWN : CLIENTS_NOT_HERE,
               nullptr, e);
    if (ocf_is_active_monitor(ctx)) {
        return ocf_is_promoted_monitor() ? PCMK_OCF_DEGRADED_PROMOTED : PCMK_OCF_DEGRADED;
    }
    return result_exit_code_of_error(e->code);
}

/* Even a node that cannot have the database must leave a server alone that this one has not
 * started. */
static int
act_as_watcher(struct ocf_ctx *ctx, struct node *db)
{
    struct world *w = world_of(db);
    struct ocf_ctx of_db = *ctx;

    db->resource = of_db.instance = ((const struct params *)ctx->params)->copy_of;
    w->ctx = &of_db;
    const bool is_prepared = prepare(&of_db, w, db) == 0;
    const int code = is_prepared || ctx->operation != OCF_OP_START
                         ? watcher_act(ctx, is_prepared ? db : nullptr)
                         : act_unprepared(ctx, w, db->e);

    w->ctx = ctx;
    return code;
}

static int
act(struct ocf_ctx *ctx)
{
    OCF_CLEANUP(world_done) struct world w = {.ctx = ctx, .repair_error = BUF_INIT(ERR_TEXT_MAX)};
    struct err e = {};
    struct node n = {.effects = &real_effects,
                     .world = &w,
                     .resource = ctx->instance,
                     .now_s = (uint64_t)deadline_wall_s(ctx->deadline),
                     .e = &e};

    if (((const struct params *)ctx->params)->copy_of != nullptr) {
        return act_as_watcher(ctx, &n);
    }
    if (prepare(ctx, &w, &n) < 0) {
        return act_unprepared(ctx, &w, &e);
    }
    if (command != COMMAND_NONE) {
        return n.n == 0 ? PCMK_OCF_UNIMPLEMENT_FEATURE
                        : replicated_resume(&n, command == COMMAND_FORCE_RESUME);
    }
    return n.n == 0 ? plain_act(&w) : replicated_act(&n);
}

static int
check(struct ocf_ctx *ctx, struct err *e)
{
    return command == COMMAND_NONE ? params_check(ctx, e) : 0;
}

/* The data directory of a plain resource is on the active node only. */
static void
preflight(struct ocf_ctx *ctx)
{
    struct world w = {};
    struct err e = {};

    if (params_apply(ctx, &w, &(struct node){}, &e) < 0 || owner_find(&w.server, &e) < 0 ||
        require_installed(&w.server, &e) < 0) {
        ocf_finding_error(ctx, &e);
    }
}

/* PostgreSQL runs the user's archive_command, which may need sudo. */
static bool
has_user_program(void)
{
    return true;
}

int
main(int argc, char **argv)
{
    static const struct metadata_action actions[] = {
        {.name = "start", .timeout_s = 60},
        {.name = "stop", .timeout_s = 30},
        {.name = "monitor", .timeout_s = 30, .interval_s = 6},
        {.name = "monitor", .timeout_s = 30, .interval_s = 5, .role = "Promoted"},
        {.name = "promote", .timeout_s = 120},
        {.name = "demote", .timeout_s = 120},
        {.name = "notify", .timeout_s = 60},
        {.name = "validate-all", .timeout_s = 30},
        {.name = "meta-data", .timeout_s = 5},
        {},
    };
    static const struct ocf_agent agent = {
        .metadata = {.name = "postgresql",
                     .shortdesc = "Runs a PostgreSQL database",
                     .longdesc = "Runs PostgreSQL on a disk that moves between the nodes, or as a "
                                 "promotable clone with synchronous replication. It promotes only "
                                 "a database that has every acknowledged commit.",
                     .tables = params_tables,
                     .actions = actions},
        .params_size = sizeof(struct params),
        .aws_offset = offsetof(struct params, aws),
        .has_user_program = has_user_program,
        .check = check,
        .act = act,
        .preflight = preflight,
        .check_cluster = check_resource_alone};
    static char start[] = "start";

    if (argc > 1 && (strcmp(argv[1], "resume") == 0 || strcmp(argv[1], "force-resume") == 0)) {
        command = argv[1][0] == 'f' ? COMMAND_FORCE_RESUME : COMMAND_RESUME;
        argv[1] = start;
    }
    return ocf_main(&agent, argc, argv);
}
