/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Store the parameters of a running resource. If somebody later mistypes a parameter, the agent
 * uses the stored ones, so the resource keeps running and is still monitored. A stop uses them to
 * release what the resource holds, because Pacemaker may give it the values for the next start.
 */
#include "ocf/actions.h"

#include <envz.h>

/*
 * A resource can get another identity without a stop, in maintenance mode. This entry has the sets
 * of parameters that were replaced in that way, the latest first. An empty string ends each set.
 */
#define EARLIER_KEY "earlier-parameters"

static const char *
value_or_default(const struct param *p, const char *value)
{
    if (value != NULL && *value != '\0') {
        return value;
    }
    return p->default_text == NULL ? "" : p->default_text;
}

const char *
ocf_changed_param(const struct ocf_ctx *ctx, bool (*matters)(const struct param *p))
{
    OCF_BUF struct buf kept = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    if (!ocf_entry_get(ctx, OCF_PARAMS_KEY, &kept)) {
        return NULL;
    }
    for (struct param_walk w = {.table = ctx->agent->metadata.tables}; param_next(&w);) {
        if (matters(w.p) &&
            strcmp(value_or_default(w.p, getenv(w.variable)),
                   value_or_default(w.p, envz_get(kept.data, kept.len, w.variable))) != 0) {
            return w.p->name;
        }
    }
    return NULL;
}

static bool
needs_restart(const struct param *p)
{
    return (p->flags & PARAM_RELOADABLE) == 0;
}

const char *
ocf_changed_identity(const struct ocf_ctx *ctx)
{
    return ocf_changed_param(ctx, needs_restart);
}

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
    if (!ocf_entry_get(ctx, OCF_PARAMS_KEY, &kept) || kept.len != text.len ||
        memcmp(buf_str(&kept), buf_str(&text), text.len) != 0) {
        if (ocf_changed_identity(ctx) != NULL) {
            buf_add(&kept, "", 1);
            (void)ocf_entry_get(ctx, EARLIER_KEY, &kept);
            ocf_entry_put(ctx, EARLIER_KEY, &kept);
        }
        ocf_entry_put(ctx, OCF_PARAMS_KEY, &text);
    }
}

static void
set_environment(const struct ocf_ctx *ctx, const char *set, size_t len)
{
    for (struct param_walk w = {.table = ctx->agent->metadata.tables}; param_next(&w);) {
        const char *value = envz_get(set, len, w.variable);

        (void)(value == NULL ? unsetenv(w.variable) : setenv(w.variable, value, 1));
    }
}

bool
ocf_restore_params(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf kept = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    if (!ocf_entry_get(ctx, OCF_PARAMS_KEY, &kept)) {
        return false;
    }
    set_environment(ctx, kept.data, kept.len);
    return true;
}

bool
ocf_restore_earlier_params(const struct ocf_ctx *ctx, size_t *position)
{
    OCF_BUF struct buf sets = BUF_INIT_SECRET(CACHE_ENTRY_MAX);
    size_t end = *position;

    if (!ocf_entry_get(ctx, EARLIER_KEY, &sets)) {
        return false;
    }
    while (end < sets.len && sets.data[end] != '\0') {
        end += strlen(sets.data + end) + 1;
    }
    if (end >= sets.len) {
        ocf_entry_drop(ctx, EARLIER_KEY);
        return false;
    }
    set_environment(ctx, sets.data + *position, end - *position);
    *position = end + 1;
    return true;
}
