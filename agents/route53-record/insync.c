/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Wait until this action's changes have reached all Route 53 name servers. */
#include "record.h"

#include <sys/param.h>

/* The pause between two GetChange calls doubles up to this time. */
constexpr int PAUSE_MAX_MS = 10000;

/*
 * Ask Route 53 for the status of the change in one zone. If IAM denies GetChange, treat the change
 * as INSYNC.
 *
 * Returns false if Route 53 does not know the change. Route 53 can lose an accepted change when its
 * control plane fails over.
 */
static bool
check_change(struct ocf_ctx *ctx, struct zone *z, struct err *why)
{
    struct err e = {};
    int rc = route53_get_change(&ctx->client.session, z->change.id, &z->change, ctx->deadline, &e);

    if (rc == -ERR_NOT_FOUND) {
        (void)err_set(why, ERR_UNCERTAIN, "Route 53 has lost change %s in zone %s", z->change.id,
                      z->id);
        z->change.is_pending = false;
    } else if (err_class(rc) == ERR_CLASS_DENIED) {
        ocf_warn(ctx, "record written; cannot check whether the change is INSYNC", &e);
        z->change.is_pending = false;
    } else if (rc < 0 && rc != -ERR_DEADLINE && deadline_left_ms(ctx->deadline) > 0) {
        /* At the deadline, "still PENDING" is a better message than the error of this call. */
        *why = e;
    } else if (rc == 0) {
        visibility_note_status(ctx);
    }
    return rc != -ERR_NOT_FOUND;
}

enum ocf_state
insync_wait(struct ocf_ctx *ctx, struct err *why)
{
    struct record *r = ctx->params;
    uint64_t pause_ms = r->insync_interval_ms;

    *why = (struct err){};
    while (r->zones[0].change.is_pending || r->zones[1].change.is_pending) {
        const struct zone *z = &r->zones[r->zones[0].change.is_pending ? 0 : 1];
        uint64_t left_ms = deadline_left_ms(ctx->deadline);

        if (why->code == 0) {
            (void)err_set(why, ERR_NOT_FOUND, "Route 53 change %s in zone %s is still PENDING",
                          z->change.id, z->id);
        }
        /* If the next GetChange call would be too late, sleep until the deadline and give up. */
        if (left_ms <= 1 || deadline_sleep(ctx->deadline, MIN(pause_ms, left_ms - 1)) < 0 ||
            pause_ms >= left_ms) {
            return OCF_PROPAGATING;
        }
        pause_ms = MIN(2 * pause_ms, MAX(PAUSE_MAX_MS, r->insync_interval_ms));
        *why = (struct err){};
        for (size_t i = 0; i < r->n_zones; i++) {
            if (r->zones[i].change.is_pending && !check_change(ctx, &r->zones[i], why)) {
                return OCF_UNKNOWN;
            }
        }
    }
    return OCF_ACTIVE;
}
