/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Report a check that could not run. */
#include "vip/not_checked.h"

#include <stdio.h>

void
not_checked(const struct ocf_ctx *ctx, const char *what, const struct err *e)
{
    char prefix[MESSAGE_MAX];

    if (ctx->operation == OCF_OP_VALIDATE) {
        OCF_FINDING(ctx, "lookup-failed", "what", what, "error", e->text);
    } else if (e->code != -ERR_CANCELLED) {
        (void)snprintf(prefix, sizeof(prefix), "%s not checked", what);
        ocf_warn(ctx, prefix, e);
    }
}
