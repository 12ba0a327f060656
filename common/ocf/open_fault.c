/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Show the lasting fault of a monitor or start to `ocf-aws status`; see check/faults.h. */
#include "base/log.h"
#include "cluster/node_attribute.h"
#include "findings/faults.h"
#include "ocf/actions.h"

#include <stdio.h>
#include <sys/param.h>

/* With the interval, the name of the state entry that has the value of the attribute. */
#define KEY "fault"

constexpr int SHOW_MS = 300;
constexpr int SHOW_AWAITED_MS = 1000;

/* Each change runs the scheduler, and a text may differ in each monitor. */
constexpr int REWRITE_S = 60;

struct deadline
ocf_attribute_deadline(const struct ocf_ctx *ctx)
{
    return deadline_in(&clock_system, nullptr,
                       MIN(SHOW_MS, deadline_left_ms(ctx->deadline) + ctx->grace_ms), -1);
}

/* Set an attribute to a finding, and append the value to `ret`. */
static bool
publish(const struct ocf_ctx *ctx, const char *name, const struct finding *f, struct buf *ret)
{
    struct err e = {};

    finding_write(f, ret);
    if (node_attribute_set_data(name, buf_str(ret), false, ocf_attribute_deadline(ctx), &e) < 0) {
        log_debug("%s is not set: %s", name, e.text);
    }
    return e.code == 0;
}

struct names {
    char key[64];
    char attribute[NODE_ATTRIBUTE_MAX];
};

static struct names
names_of(const struct ocf_ctx *ctx)
{
    struct names n;

    (void)snprintf(n.key, sizeof(n.key), KEY "%s", ctx->interval);
    (void)snprintf(n.attribute, sizeof(n.attribute), FAULT_ATTRIBUTE_PREFIX "%s#%s", ctx->instance,
                   ctx->interval);
    return n;
}

/* Each monitor publishes its fault, because a restart of the cluster loses the attribute. */
static void
show_fault(const struct ocf_ctx *ctx)
{
    const struct names n = names_of(ctx);
    uint64_t now_s = (uint64_t)deadline_wall_s(ctx->deadline);
    struct finding *f =
        ctx->faults == nullptr || ctx->faults->n == 0 ? nullptr : &ctx->faults->items[0];
    OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);
    OCF_FINDINGS struct findings list = {};
    const struct finding *shown = nullptr;

    if (f == nullptr || !ocf_is_run_by_cluster()) {
        return;
    }
    shown = ocf_entry_get(ctx, n.key, &text) ? faults_parse(&list, buf_str(&text)) : nullptr;
    if (shown != nullptr && shown->kind == f->kind &&
        (strcmp(finding_get(shown, "error"), finding_get(f, "error")) == 0 ||
         now_s - finding_get_number(shown, "at") < REWRITE_S)) {
        buf_done(&text);
        (void)publish(ctx, n.attribute, shown, &text);
        return;
    }
    finding_set(f, "since", shown == nullptr ? NUMBER(now_s) : finding_get(shown, "since"));
    finding_set(f, "at", NUMBER(now_s));
    buf_done(&text);
    /* A write that has timed out may have worked, so its attribute must be deleted later, too. */
    if (!publish(ctx, n.attribute, f, &text)) {
        buf_done(&text);
    }
    ocf_entry_put(ctx, n.key, &text);
}

static void
hide_fault(const struct ocf_ctx *ctx)
{
    const struct names n = names_of(ctx);
    OCF_FREE char *key = ocf_key(ctx, n.key);
    struct err e = {};

    if (state_has(&ctx->cache, key, nullptr) <= 0) {
        return;
    }
    if (node_attribute_write(n.attribute, nullptr, false, ocf_attribute_deadline(ctx), &e) < 0) {
        log_debug("%s; the next monitor tries again", e.text);
        return;
    }
    cache_drop(&ctx->cache, key);
}

/* The key lacks the name of the agent, because another agent reads the entry. */
static char *
degraded_key(const char *resource, const char *interval)
{
    char *key = nullptr;

    if (asprintf(&key, "degraded-at %s#%s", resource, interval) < 0) {
        no_memory();
    }
    return key;
}

bool
ocf_was_degraded_within(const struct ocf_ctx *ctx, const char *resource, const char *interval,
                        uint64_t limit_ms)
{
    OCF_FREE char *key = degraded_key(resource, interval);
    uint64_t ago_ms = 0;

    return cache_get_age(&ctx->cache, key, deadline_now_ms(ctx->deadline), &ago_ms) &&
           ago_ms <= limit_ms;
}

void
ocf_update_fault(const struct ocf_ctx *ctx, int exit_code)
{
    if (ctx->interval == nullptr) {
        return;
    }
    if (ocf_is_degraded(exit_code)) {
        OCF_FREE char *key = degraded_key(ctx->instance, ctx->interval);

        cache_put_time(&ctx->cache, key, deadline_now_ms(ctx->deadline));
        show_fault(ctx);
    } else if (ocf_is_healthy(exit_code)) {
        hide_fault(ctx);
    }
}

void
ocf_show_awaited(const struct ocf_ctx *ctx, const struct err *why)
{
    uint64_t limit_ms = MIN(SHOW_AWAITED_MS, deadline_left_ms(ctx->deadline));
    const struct deadline d =
        deadline_in(&clock_system, nullptr, limit_ms, ctx->deadline.cancel_fd);
    OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);
    OCF_FINDINGS struct findings list = {};
    struct finding *f = FINDING(&list, "start-waits", "destination", "", "at",
                                NUMBER((uint64_t)deadline_wall_s(ctx->deadline)));
    char name[NODE_ATTRIBUTE_MAX];
    struct err e = {};

    finding_set_error(f, nullptr, why);
    finding_write(f, &text);
    (void)snprintf(name, sizeof(name), AWAITED_ATTRIBUTE_PREFIX "%s", ctx->instance);
    if (ocf_is_run_by_cluster() && node_attribute_set_data(name, buf_str(&text), true, d, &e) < 0) {
        log_debug("%s is not set: %s", name, e.text);
    }
}

void
ocf_show_repair(const struct ocf_ctx *ctx, const struct err *why)
{
    OCF_BUF struct buf text = BUF_INIT(NODE_DATA_MAX);
    OCF_FINDINGS struct findings list = {};
    char name[NODE_ATTRIBUTE_MAX];

    (void)snprintf(name, sizeof(name), REPAIRED_ATTRIBUTE_PREFIX "%s", ctx->instance);
    if (ocf_is_run_by_cluster()) {
        (void)publish(ctx, name,
                      FINDING(&list, "repaired", "error", why->text, "at",
                              NUMBER((uint64_t)deadline_wall_s(ctx->deadline))),
                      &text);
    }
}
