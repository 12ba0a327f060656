/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Wait until all name servers of Route 53 have the changes that this action has written. */
#include "record.h"

#include <sys/param.h>

#define PAUSE_MAX_MS 10000 /* the pause between two GetChange calls doubles up to this time */

static bool
is_pending(const struct zone *z)
{
    return z->change.id[0] != '\0' && !z->change.in_sync;
}

/*
 * Sleep until the next GetChange call is due, and return true. If no time is left for another call,
 * sleep until the deadline and return false.
 */
static bool
pause_before_check(struct deadline d, uint64_t pause_ms)
{
    uint64_t left_ms = deadline_left_ms(d);

    return left_ms > 1 && deadline_sleep(d, MIN(pause_ms, left_ms - 1)) == 0 && pause_ms < left_ms;
}

/*
 * Get the status of one change. If IAM denies GetChange, treat the change as INSYNC.
 *
 * Returns false if Route 53 does not know the change. After a failover of its control plane, Route
 * 53 may have lost a change that it had accepted.
 */
static bool
check_change(struct ocf_ctx *ctx, struct zone *z, struct err *why)
{
    struct err e = {0};
    int rc = route53_get_change(&ctx->client.session, z->change.id, &z->change, ctx->deadline, &e);

    if (rc == -ERR_NOT_FOUND) {
        (void)err_set(why, ERR_UNCERTAIN, "Route 53 has lost change %s in zone %s", z->change.id,
                      z->id);
        z->change.id[0] = '\0';
    } else if (err_class(rc) == ERR_CLASS_DENIED) {
        ocf_warn(ctx, "record written; cannot check whether the change is INSYNC", &e);
        z->change.in_sync = true;
    } else if (rc < 0 && rc != -ERR_DEADLINE && deadline_left_ms(ctx->deadline) > 0) {
        /*
         * Keep the error only while time is left. Otherwise insync_wait() reports "still PENDING".
         */
        *why = e;
    }
    return rc != -ERR_NOT_FOUND;
}

enum ocf_state
insync_wait(struct ocf_ctx *ctx, struct err *why)
{
    struct record *r = ctx->params;
    uint64_t pause_ms = r->insync_interval_ms;

    *why = (struct err){0};
    while (is_pending(&r->zones[0]) || is_pending(&r->zones[1])) {
        const struct zone *z = &r->zones[is_pending(&r->zones[0]) ? 0 : 1];

        if (why->code == 0) {
            (void)err_set(why, ERR_NOT_FOUND, "Route 53 change %s in zone %s is still PENDING",
                          z->change.id, z->id);
        }
        if (!pause_before_check(ctx->deadline, pause_ms)) {
            return OCF_PROPAGATING;
        }
        pause_ms = MIN(2 * pause_ms, MAX(PAUSE_MAX_MS, r->insync_interval_ms));
        *why = (struct err){0};
        for (size_t i = 0; i < r->n_zones; i++) {
            if (is_pending(&r->zones[i]) && !check_change(ctx, &r->zones[i], why)) {
                return OCF_UNKNOWN;
            }
        }
    }
    return OCF_ACTIVE;
}
