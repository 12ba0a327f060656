/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Decide when the status is worth a message. Each node decides for itself, and enters only the
 * changes of its own level. So nodes that disagree do not answer each other with alarms for ever.
 */
#include "notify.h"
#include "views.h"

#include <sys/param.h>

#define RECOVERY_MS 60000

static bool
has_lasted(uint64_t since_ms, uint64_t now_ms, uint64_t needed_ms)
{
    return since_ms != 0 && now_ms - since_ms >= needed_ms;
}

static void
track(uint64_t *since_ms, bool holds, uint64_t now_ms)
{
    if (!holds || *since_ms == 0) {
        *since_ms = holds ? now_ms : 0;
    }
}

bool
watch_sample(struct watch *w, enum condition now, uint64_t now_ms, uint64_t delay_ms,
             uint64_t planned_delay_ms)
{
    const uint64_t recovery_ms = MIN(delay_ms, RECOVERY_MS);
    const struct watch before = *w;
    bool is_warning = false;

    for (enum condition c = 0; c < N_CONDITIONS; c++) {
        track(&w->at_least_ms[c], now >= c, now_ms);
        track(&w->at_most_ms[c], now <= c, now_ms);
    }
    if (w->level == STATUS_CRITICAL) {
        /* A short warning is the usual way back to OK. */
        is_warning =
            now != CONDITION_OK && has_lasted(w->at_most_ms[CONDITION_WARNING], now_ms, delay_ms);
    } else {
        is_warning = has_lasted(w->at_least_ms[CONDITION_WARNING], now_ms, delay_ms) ||
                     has_lasted(w->at_least_ms[CONDITION_PLANNED], now_ms, planned_delay_ms);
    }
    if (has_lasted(w->at_least_ms[CONDITION_CRITICAL], now_ms, delay_ms) ||
        (is_warning && now == CONDITION_CRITICAL && w->level == STATUS_OK)) {
        w->level = STATUS_CRITICAL;
    } else if (has_lasted(w->at_most_ms[CONDITION_OK], now_ms, recovery_ms)) {
        w->level = STATUS_OK;
    } else if (is_warning) {
        w->level = STATUS_WARNING;
    } else {
        return false;
    }
    w->is_settled = true;
    return !before.is_settled || w->level != before.level;
}

/* A drained node is "node-in-standby" also while it reboots. */
static enum condition
condition_of(const struct overview *o)
{
    bool is_planned = false;

    if (view_status_of(o) == STATUS_OK) {
        return CONDITION_OK;
    }
    if (view_status_of(o) == STATUS_CRITICAL) {
        return CONDITION_CRITICAL;
    }
    for (const struct finding *f = o->findings.items; f < o->findings.items + o->findings.n; f++) {
        if (finding_is(f, "node-offline")) {
            return CONDITION_WARNING;
        }
        is_planned = is_planned || f->kind->is_planned || finding_is(f, "service-disabled");
    }
    return is_planned ? CONDITION_PLANNED : CONDITION_WARNING;
}

static uint64_t
delay_of(const struct round *r, const char *parameter, const char *otherwise)
{
    uint64_t ms = cib_duration_ms(notify_setting(r->cib, parameter));

    return ms > 0 && ms <= DAY_MS ? ms : cib_duration_ms(otherwise);
}

int
watch_round(struct watch *w, struct ledger *alarms, const struct round *r, struct err *e)
{
    OCF_SNAPSHOT struct snapshot s = {0};
    OCF_OVERVIEW struct overview o = {0};

    TRY(snapshot_take(r->deadline, &s, e));
    overview_make(&s, r->deadline, &o);
    TRY(ledger_sync(alarms, r->node, r->deadline, e));
    if (!watch_sample(w, condition_of(&o), deadline_now_ms(r->deadline),
                      delay_of(r, "notify_delay", NOTIFY_DELAY),
                      delay_of(r, "notify_planned_delay", NOTIFY_PLANNED_DELAY)) ||
        alarms_end_with(alarms, w->level)) {
        return 0;
    }
    alarms_append(alarms, w->level, r, &o);
    return ledger_spread(alarms, r->node, r->deadline, e);
}
