/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keep the parameters with which a resource runs, so that a later spelling error in them neither
 * stops the resource nor ends its monitoring.
 */
#include "ocf/actions.h"

/*
 * Name of the entry in the state directory. The entry has "NAME=VALUE" for each variable. A NUL
 * ends each variable, because a value may contain line breaks. Never change this name, see
 * base/state.h.
 */
#define KEY "parameters"

void
ocf_keep_params(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf kept = BUF_INIT_SECRET(CACHE_ENTRY_MAX);
    OCF_BUF struct buf text = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    for (struct param_walk w = {.table = ctx->agent->metadata.tables}; param_next(&w);) {
        const char *value = getenv(w.variable);

        if (value != NULL) {
            buf_addf(&text, "%s=", w.variable);
            buf_add(&text, value, strlen(value) + 1);
        }
    }
    if (!ocf_entry_get(ctx, KEY, &kept) || kept.len != text.len ||
        memcmp(buf_str(&kept), buf_str(&text), text.len) != 0) {
        ocf_entry_put(ctx, KEY, &text);
    }
}

bool
ocf_restore_params(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf kept = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    if (!ocf_entry_get(ctx, KEY, &kept)) {
        return false;
    }
    for (struct param_walk w = {.table = ctx->agent->metadata.tables}; param_next(&w);) {
        (void)unsetenv(w.variable);
    }
    for (size_t at = 0; at < kept.len;) {
        char *value = kept.data + at;
        const char *name = NULL;

        at += strlen(value) + 1;
        name = strsep(&value, "=");
        if (value != NULL) {
            (void)setenv(name, value, 1);
        }
    }
    return true;
}

void
ocf_forget_params(const struct ocf_ctx *ctx)
{
    ocf_entry_drop(ctx, KEY);
}
