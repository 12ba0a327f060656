/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Implement the monitor and probe actions, which decide whether the resource works on this node.
 * The rules in link.c say when a resource counts as lost.
 */
#include "base/log.h"
#include "cluster/node_attribute.h"
#include "ocf/actions.h"
#include "ocf/copy_guard.h"
#include "ocf/restart.h"

#include <crm/common/results.h>
#include <stdio.h>

/*
 * Name of an entry in the node's state directory. Never rename it, because running resources keep
 * the entry across upgrades.
 */
#define UNKNOWN_KEY "unknown-since"
#define SHOWN_KEY   "unknown-shown"

/* --- AWS does not answer ---------------------------------------------------------------------- */

/*
 * Return true if AWS has been unreachable for longer than the parameter unknown_limit. On the first
 * failure, store the current time.
 */
static bool
is_unknown_too_long(const struct ocf_ctx *ctx)
{
    uint64_t ago_ms = 0;

    if (ctx->aws_params->unknown_limit_ms == 0) {
        return false;
    }
    if (ocf_time_since(ctx, UNKNOWN_KEY, &ago_ms)) {
        return ago_ms >= ctx->aws_params->unknown_limit_ms;
    }
    ocf_time_note(ctx, UNKNOWN_KEY);
    return false;
}

/*
 * Set or delete the node attribute unknown-RESOURCE. A move would stop the resource until AWS
 * answers again, so location rules use the attribute to keep a failing service on this node.
 */
static void
show_unknown(const struct ocf_ctx *ctx, bool is_unknown)
{
    OCF_FREE char *key = ocf_key(ctx, SHOWN_KEY);
    char name[NODE_ATTRIBUTE_MAX];
    struct err e = {};

    if (!ocf_is_run_by_cluster() || (!is_unknown && state_has(&ctx->cache, key, nullptr) <= 0)) {
        return;
    }
    (void)snprintf(name, sizeof(name), "unknown-%s", ctx->instance);
    if (node_attribute_write(name, is_unknown ? "1" : nullptr, false, ocf_attribute_deadline(ctx),
                             &e) < 0) {
        log_debug("%s; the next monitor tries again", e.text);
    } else if (is_unknown) {
        (void)!state_touch(&ctx->cache, key, nullptr);
    } else {
        cache_drop(&ctx->cache, key);
    }
}

void
ocf_forget_unknown(const struct ocf_ctx *ctx)
{
    if (ctx->operation != OCF_OP_PROBE) {
        show_unknown(ctx, false);
    }
    if (ctx->aws_params->unknown_limit_ms > 0) {
        ocf_entry_drop(ctx, UNKNOWN_KEY);
    }
}

/*
 * Report that the state is not known. The exit code keeps a healthy service running, unless the
 * parameters on_unknown or unknown_limit demand otherwise.
 */
static int
report_unknown(struct ocf_ctx *ctx, const struct ocf_probe *p)
{
    enum clients clients = p->unconfirmed ? CLIENTS_MAYBE_LOST : CLIENTS_UNKNOWN;
    const char *note = !p->unconfirmed && p->local == OCF_ACTIVE ? "up here" : nullptr;
    int code = result_exit_code(OCF_UNKNOWN, ctx->operation, p->local, ctx->aws_params->on_unknown);

    if (p->why.clients == CLIENTS_LOST && p->local == OCF_ACTIVE && !p->unconfirmed) {
        /* check_traffic() has found a fault without the help of AWS. */
        clients = CLIENTS_LOST;
        note = nullptr;
    }
    if (p->why.code == -ERR_CANCELLED) {
        code = PCMK_OCF_UNKNOWN_ERROR;
    } else if (ctx->role_stopped) {
        code = PCMK_OCF_NOT_RUNNING; /* without evidence, assume the resource is still stopped */
    } else if (ctx->operation == OCF_OP_MONITOR && is_unknown_too_long(ctx)) {
        ocf_report(ctx, LOG_ERR, clients, "past unknown_limit", &p->why);
        return PCMK_OCF_UNKNOWN_ERROR;
    }
    ocf_report(ctx, LOG_WARNING, clients, note, &p->why);
    return code;
}

/* --- monitor ---------------------------------------------------------------------------------- */

/* If the resource is missing on this host, the probe has not asked AWS. */
static void
note_links(const struct ocf_ctx *ctx, const struct ocf_probe *p)
{
    if (p->local == OCF_INACTIVE) {
        return;
    }
    if (ocf_is_lost(p) || p->unconfirmed) {
        restart_forget(ctx);
    } else if (p->state != OCF_UNKNOWN) {
        restart_note_here(ctx);
    }
}

/*
 * Tell the operator that Pacemaker restarts a lost resource, unless the user has set on-fail to
 * something else. The advice is left out if the cause would have to be cut to make room for it.
 */
static void
advise_to_wait(enum clients clients, struct err *why)
{
    static const char full[] = "wait, Pacemaker restarts it";
    static const char brief[] = "wait for restart";
    const char *on_fail = getenv("OCF_RESKEY_CRM_meta_on_fail");
    const char *details = strstr(why->text, " (and ");
    size_t cause_len = details == nullptr ? strlen(why->text) : (size_t)(details - why->text);
    size_t len = strlen(clients_text(clients)) + strlen(": ; ") + cause_len;

    if (why->advice[0] == '\0' && len + strlen(brief) <= EXIT_REASON_MAX &&
        (on_fail == nullptr || strcmp(on_fail, "restart") == 0)) {
        (void)err_advise(why, "%s", len + strlen(full) <= EXIT_REASON_MAX ? full : brief);
    }
}

/* Print the exit reason for a resource whose state is known. */
static void
report_state(const struct ocf_ctx *ctx, struct ocf_probe *p)
{
    enum clients clients = p->why.clients;

    if (p->state == OCF_ACTIVE || p->state == OCF_PROPAGATING) {
        log_debug("%s: active", ocf_operation_name(ctx->operation));
        return;
    }
    if (p->state != OCF_DEGRADED && !ocf_is_active_monitor(ctx)) {
        clients = CLIENTS_NOT_HERE;
    } else if (p->state != OCF_DEGRADED) {
        clients = clients == CLIENTS_DEFAULT ? CLIENTS_LOST : clients;
        advise_to_wait(clients, &p->why);
    }
    ocf_report_state(ctx, clients, &p->why);
}

int
ocf_monitor(struct ocf_ctx *ctx)
{
    bool is_active = ocf_is_active_monitor(ctx);
    struct ocf_probe p;

    if (is_active) {
        ocf_follow_connections(ctx);
    }
    ocf_probe(ctx, &p);
    if (is_active && p.local == OCF_INACTIVE) {
        ocf_repair_local(ctx, &p);
    }
    if (p.local == OCF_INACTIVE && p.state != OCF_INACTIVE) {
        /* The local state of this node takes precedence over the state that AWS shows. */
        log_debug("monitor: not active here; %s", p.why.text);
        (void)err_set(&p.why, ERR_NOT_FOUND, "inactive on this node");
        p.state = OCF_INACTIVE;
    }
    ocf_confirm_loss(ctx, &p);
    if (ctx->operation == OCF_OP_PROBE) {
        ocf_tell_instance(ctx);
    }
    if (is_active && ctx->agent->write_deferred != nullptr) {
        ctx->agent->write_deferred(ctx, &p);
    }
    if (is_active) {
        ocf_repair_links(ctx, &p);
        note_links(ctx, &p);
    }
    if (is_active && !ocf_is_lost(&p) && !p.unconfirmed && ctx->agent->check_traffic != nullptr) {
        ctx->agent->check_traffic(ctx, &p);
    }
    ctx->monitored = p.state;
    if (p.state == OCF_UNKNOWN) {
        if (is_active && p.why.code != -ERR_CANCELLED) {
            show_unknown(ctx, true);
        }
        return report_unknown(ctx, &p);
    }
    report_state(ctx, &p);
    ocf_forget_unknown(ctx);
    return result_exit_code(p.state, ctx->operation, p.local, ctx->aws_params->on_unknown);
}
