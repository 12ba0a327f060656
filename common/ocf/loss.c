/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Confirm that a resource is lost. The rules in link.c say when it counts as that. */
#include "base/log.h"
#include "ocf/actions.h"

bool
ocf_is_lost(const struct ocf_probe *p)
{
    return p->state == OCF_ELSEWHERE || p->state == OCF_INACTIVE;
}

/*
 * Probe again if AWS no longer shows the resource on this node. This is skipped if the local state
 * already says that the resource is stopped here.
 *
 * Reads of EC2 may lag behind a write by seconds, and one read of old data must not stop a healthy
 * service. For this reason, the resource counts as lost only if several reads agree. If there is no
 * time for a second read, the state is UNKNOWN, and the next monitor decides.
 */
void
ocf_confirm_loss(struct ocf_ctx *ctx, struct ocf_probe *p)
{
    for (unsigned i = 0; i < OCF_CONFIRM_TIMES && p->local != OCF_INACTIVE && ocf_is_lost(p); i++) {
        struct ocf_probe before = *p;
        int rc = 0;

        log_info("%s: %s; reading again", ocf_operation_name(ctx->operation), p->why.text);
        rc = deadline_sleep(ctx->deadline, OCF_CONFIRM_MS);
        if (rc == -ERR_CANCELLED) {
            (void)err_set(&p->why, ERR_CANCELLED, "ended by a signal before a loss was confirmed");
            p->state = OCF_UNKNOWN;
            return;
        }
        if (rc < 0 && i == 0) {
            (void)err_prefix(&p->why, "no time to read again, raise the monitor timeout");
            p->why.code = -ERR_DEADLINE;
            p->state = OCF_UNKNOWN;
            p->unconfirmed = true;
            return;
        }
        if (rc < 0) {
            return;
        }
        ocf_probe(ctx, p);
        if (i > 0 && p->state == OCF_UNKNOWN &&
            deadline_has_cut_short(ctx->deadline, p->why.code)) {
            before.local = p->local;
            *p = before; /* time ran out, but two reads have already shown the loss */
        }
    }
}
