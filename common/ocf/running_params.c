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
 * A user's commands are not kept, because much later they may find and stop something else.
 */
#define EARLIER_KEY "earlier-parameters"

static const char *
value_or_default(const struct param *p, const char *value)
{
    if (value != nullptr && *value != '\0') {
        return value;
    }
    return p->default_text == nullptr ? "" : p->default_text;
}

static const char *
find_change(const struct ocf_ctx *ctx, const struct buf *set, param_filter *matters)
{
    for (struct param_walk w = {.table = ctx->agent->metadata.tables}; param_next(&w);) {
        if (matters(w.p) &&
            strcmp(value_or_default(w.p, getenv(w.variable)),
                   value_or_default(w.p, envz_get(set->data, set->len, w.variable))) != 0) {
            return w.p->name;
        }
    }
    return nullptr;
}

const char *
ocf_changed_param(const struct ocf_ctx *ctx, param_filter *matters)
{
    OCF_BUF struct buf kept = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    return ocf_entry_get(ctx, OCF_PARAMS_KEY, &kept) ? find_change(ctx, &kept, matters) : nullptr;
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
ocf_get_params(const struct ocf_ctx *ctx, struct buf *ret)
{
    for (struct param_walk w = {.table = ctx->agent->metadata.tables}; param_next(&w);) {
        const char *value = getenv(w.variable);

        if (value != nullptr) {
            buf_addf(ret, "%s=", w.variable);
            buf_add(ret, value, strlen(value) + 1);
        }
    }
}

void
ocf_keep_params(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf kept = BUF_INIT_SECRET(CACHE_ENTRY_MAX);
    OCF_BUF struct buf text = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    ocf_get_params(ctx, &text);
    if (!ocf_entry_get(ctx, OCF_PARAMS_KEY, &kept) || kept.len != text.len ||
        memcmp(buf_str(&kept), buf_str(&text), text.len) != 0) {
        if (ocf_changed_identity(ctx) != nullptr && !ctx->agent->runs_user_commands) {
            buf_add(&kept, "", 1);
            (void)ocf_entry_get(ctx, EARLIER_KEY, &kept);
            ocf_entry_put(ctx, EARLIER_KEY, &kept);
        }
        ocf_entry_put(ctx, OCF_PARAMS_KEY, &text);
    }
    ocf_claim(ctx, text.data, text.len);
}

void
ocf_set_params(const struct ocf_ctx *ctx, const struct buf *set, param_filter *matters)
{
    for (struct param_walk w = {.table = ctx->agent->metadata.tables}; param_next(&w);) {
        const char *value = envz_get(set->data, set->len, w.variable);

        if (matters == nullptr || matters(w.p)) {
            (void)(value == nullptr ? unsetenv(w.variable) : setenv(w.variable, value, 1));
        }
    }
}

static bool
restore_own_part(const struct ocf_ctx *ctx, const char *set, size_t len)
{
    OCF_BUF struct buf own = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    if (!ocf_own_part(ctx, set, len, &own)) {
        return false;
    }
    ocf_set_params(ctx, &own, nullptr);
    return true;
}

bool
ocf_restore_params(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf kept = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    if (!ocf_entry_get(ctx, OCF_PARAMS_KEY, &kept)) {
        return false;
    }
    ocf_set_params(ctx, &kept, nullptr);
    return true;
}

bool
ocf_restore_held_params(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf kept = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    return ocf_entry_get(ctx, OCF_PARAMS_KEY, &kept) && restore_own_part(ctx, kept.data, kept.len);
}

bool
ocf_restore_earlier_params(const struct ocf_ctx *ctx, size_t *position)
{
    OCF_BUF struct buf sets = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    if (!ocf_entry_get(ctx, EARLIER_KEY, &sets)) {
        return false;
    }
    for (size_t end = *position; end < sets.len; end += strlen(sets.data + end) + 1) {
        size_t begin = *position;

        if (sets.data[end] == '\0') {
            *position = end + 1;
            if (restore_own_part(ctx, sets.data + begin, end - begin)) {
                return true;
            }
        }
    }
    ocf_entry_drop(ctx, EARLIER_KEY);
    return false;
}

bool
ocf_load_stored(const struct ocf_ctx *ctx, const char *what, param_filter *matters)
{
    OCF_BUF struct buf set = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    if (!ocf_entry_get(ctx, what, &set) || find_change(ctx, &set, needs_restart) != nullptr ||
        find_change(ctx, &set, matters) == nullptr) {
        return false;
    }
    ocf_set_params(ctx, &set, matters);
    memset(ctx->params, 0, ctx->agent->params_size);
    return param_load(ctx->agent->metadata.tables, ctx->params, &(struct err){}) == 0;
}
