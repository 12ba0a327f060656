/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Report a check that could not run. */
#include "vip/not_checked.h"

#include <stdio.h>

void
not_checked(const struct ocf_ctx *ctx, const char *phrase, const struct err *e)
{
    const char *what = catalogue_phrase(phrase, LANGUAGE_EN);
    char prefix[MESSAGE_MAX];

    if (ctx->operation == OCF_OP_VALIDATE) {
        OCF_FINDING(ctx, "lookup-failed", "what", what, "what_phrase", phrase, "error", e->text);
    } else if (e->code != -ERR_CANCELLED) {
        (void)snprintf(prefix, sizeof(prefix), "%s not checked", what);
        ocf_warn(ctx, prefix, e);
    }
}
