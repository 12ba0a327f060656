/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Translate between Pacemaker and the actions of a replicated database. */
#include "replicated.h"

#include "actions/clone.h"
#include "actions/pair.h"
#include "actions/site_watch.h"
#include "base/log.h"
#include "regions/files.h"
#include "regions/real.h"
#include "state/attributes.h"
#include "state/published.h"
#include "state/real.h"

#include <crm/common/results.h>
#include <stdio.h>

static const char *
meta(const char *name)
{
    const char *value = getenv(PATH(PARAM_PREFIX "CRM_meta_%s", name));

    return value == nullptr ? "" : value;
}

static int
notify(struct node *n)
{
    const bool is_before = strcmp(meta("notify_type"), "pre") == 0;
    const char *names = meta("notify_promote_uname");
    OCF_FREE char *first = param_next_item(&names);
    const size_t chosen = first == nullptr ? NO_MEMBER : member_named(n, first);

    if (strcmp(meta("notify_operation"), "promote") == 0 && chosen != NO_MEMBER) {
        return is_before ? clone_before_promotion(n, chosen) : clone_after_promotion(n, chosen);
    }
    if (is_before) {
        return 0;
    }
    if (strcmp(meta("notify_operation"), "stop") == 0) {
        return clone_after_stop(n);
    }
    return strcmp(meta("notify_operation"), "start") == 0 ? clone_after_start(n) : 0;
}

/* What needs no decision. The password of the node may have changed. */
static void
keep_house(struct node *n)
{
    struct world *w = world_of(n);
    const size_t source = DO(n, read_notes).source;

    replica_tidy(&w->replica);
    if (source != NO_MEMBER) {
        (void)!replica_renew_password(&w->replica, w->addresses[source], n->e);
    }
}

static int
monitor(struct node *n)
{
    static const int codes[] = {[INSTANCE_STOPPED] = PCMK_OCF_NOT_RUNNING,
                                [INSTANCE_UNPROMOTED] = PCMK_OCF_OK,
                                [INSTANCE_PROMOTED] = PCMK_OCF_RUNNING_PROMOTED,
                                [INSTANCE_FAILED] = PCMK_OCF_UNKNOWN_ERROR,
                                [INSTANCE_FAILED_PROMOTED] = PCMK_OCF_FAILED_PROMOTED};
    struct world *w = world_of(n);
    const bool is_recurring = ocf_is_active_monitor(w->ctx);
    const enum instance_state state =
        is_recurring ? clone_monitor(n, ocf_is_promoted_monitor()) : clone_probe(n);

    if (state == INSTANCE_FAILED_PROMOTED) {
        world_note_failure(w);
    }
    if (state == INSTANCE_FAILED || state == INSTANCE_FAILED_PROMOTED) {
        ocf_report(w->ctx, LOG_ERR, state == INSTANCE_FAILED ? CLIENTS_NOT_HERE : CLIENTS_LOST,
                   nullptr, n->e);
        return codes[state];
    }
    if (!is_recurring || state == INSTANCE_STOPPED) {
        return codes[state];
    }
    keep_house(n);
    const struct err *fault = w->look.refusal.code != 0 ? &w->look.refusal : n->e;

    if (fault->code == 0) {
        return codes[state];
    }
    ocf_report(w->ctx, LOG_WARNING, state == INSTANCE_PROMOTED ? CLIENTS_UNKNOWN : CLIENTS_NOT_HERE,
               nullptr, fault);
    return state == INSTANCE_PROMOTED ? PCMK_OCF_DEGRADED_PROMOTED : PCMK_OCF_DEGRADED;
}

/* The server of a passive node belongs to the watcher. */
static int
act_on_passive(struct node *n)
{
    const struct ocf_ctx *ctx = world_of(n)->ctx;

    if (ctx->operation == OCF_OP_MONITOR || ctx->operation == OCF_OP_PROBE) {
        return PCMK_OCF_NOT_RUNNING;
    }
    if (ctx->operation == OCF_OP_STOP || ctx->operation == OCF_OP_NOTIFY) {
        return PCMK_OCF_OK;
    }
    (void)err_set(n->e, ERR_CONFLICT, "this node has only a copy of the active database");
    (void)err_advise(n->e, "see ocf-aws status");
    ocf_report(ctx, LOG_ERR, CLIENTS_NOT_HERE, nullptr, n->e);
    return PCMK_OCF_UNKNOWN_ERROR;
}

static int
promote(struct node *n)
{
    if (world_of(n)->n_remote > 0) {
        OCF_REGION struct region r;

        if (site_may_serve(region_open(&r, n, PATH("%s-copy", n->resource)), &(bool){}) < 0) {
            log_warning("%s", n->e->text);
            (void)err_set(n->e, ERR_CONFLICT, "this region may no longer be the active one");
            return err_advise(n->e, "see ocf-aws status");
        }
    }
    return clone_promote(n);
}

int
replicated_act(struct node *n)
{
    static int (*const changes[])(struct node *n) = {[OCF_OP_START] = clone_start,
                                                     [OCF_OP_STOP] = clone_stop,
                                                     [OCF_OP_PROMOTE] = promote,
                                                     [OCF_OP_DEMOTE] = clone_demote,
                                                     [OCF_OP_NOTIFY] = notify};
    const struct ocf_ctx *ctx = world_of(n)->ctx;

    if (is_pair(n) && files_is_passive(world_of(n))) {
        return act_on_passive(n);
    }
    attributes_watch_daemon(n);
    if (changes[ctx->operation] == nullptr) {
        return monitor(n);
    }
    if (changes[ctx->operation](n) < 0) {
        ocf_report(ctx, LOG_ERR, CLIENTS_NOT_HERE, nullptr, n->e);
        return PCMK_OCF_UNKNOWN_ERROR;
    }
    if (n->e->code != 0) {
        log_warning("%s", n->e->text);
    }
    return PCMK_OCF_OK;
}

int
replicated_resume(struct node *n, bool is_forced)
{
    int rc = clone_resume(n, is_forced);

    if (rc == 0) {
        return PCMK_OCF_OK;
    }
    (void)puts(n->e->text);
    return rc == -ERR_NOT_FOUND ? PCMK_OCF_NOT_RUNNING : PCMK_OCF_UNKNOWN_ERROR;
}
