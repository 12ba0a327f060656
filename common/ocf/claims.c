/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Record which resource has last started or monitored a thing on this node. A resource can be
 * renamed or split while it runs, so its stored parameters alone do not show what it still holds.
 *
 * A thing is one address. For an agent without addresses, it is what the parameters name together.
 */
#include "ocf/actions.h"

#include <envz.h>

#define SEPARATORS ", \t\n"

/*
 * Returns whether the thing is not another resource's. A claim has the key of its holder's stored
 * parameters, and ends when a stop removes these.
 */
static bool
visit_thing(const struct ocf_ctx *ctx, const char *thing, bool takes)
{
    OCF_BUF struct buf key = BUF_INIT(CACHE_ENTRY_MAX);
    OCF_BUF struct buf holder = BUF_INIT(CACHE_ENTRY_MAX);
    OCF_FREE char *own = ocf_key(ctx, OCF_PARAMS_KEY);

    BUF_CAT(&key, "claim ", thing);
    if (cache_get(&ctx->cache, buf_str(&key), &holder) && strcmp(buf_str(&holder), own) == 0) {
        return true;
    }
    if (takes) {
        cache_put(&ctx->cache, buf_str(&key), own, strlen(own));
    }
    return takes || holder.len == 0 || state_has(&ctx->cache, buf_str(&holder), nullptr) <= 0;
}

static bool
visit_addresses(const struct ocf_ctx *ctx, const char *list, bool takes, struct buf *ret_own)
{
    OCF_FREE char *words = must_have(strdup(list));
    char *rest = nullptr;
    bool has_own = false;

    for (const char *a = strtok_r(words, SEPARATORS, &rest); a != nullptr;
         a = strtok_r(nullptr, SEPARATORS, &rest)) {
        if (visit_thing(ctx, a, takes)) {
            BUF_CAT(ret_own, has_own ? " " : "", a);
            has_own = true;
        }
    }
    return has_own;
}

static bool
visit_set(const struct ocf_ctx *ctx, const char *set, size_t len, bool takes, struct buf *ret_own)
{
    OCF_BUF struct buf whole = BUF_INIT(CACHE_ENTRY_MAX);
    bool has_addresses = false;
    bool has_own = false;

    buf_adds(&whole, ctx->agent->metadata.name);
    for (struct param_walk w = {.table = ctx->agent->metadata.tables}; param_next(&w);) {
        const char *value = envz_get(set, len, w.variable);

        if (value == nullptr) {
            continue;
        }
        BUF_CAT(ret_own, w.variable, "=");
        if (w.p->type == PARAM_ADDRESSES && w.p->unique_group != nullptr) {
            has_addresses = true;
            has_own = visit_addresses(ctx, value, takes, ret_own);
        } else {
            buf_adds(ret_own, value);
        }
        buf_add(ret_own, "", 1);
        if ((w.p->flags & PARAM_RELOADABLE) == 0 || ctx->agent->runs_user_commands) {
            BUF_CAT(&whole, " ", w.p->name, "=", value);
        }
    }
    return has_addresses ? has_own : visit_thing(ctx, buf_str(&whole), takes);
}

void
ocf_claim(const struct ocf_ctx *ctx, const char *set, size_t len)
{
    OCF_BUF struct buf unused = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    (void)visit_set(ctx, set, len, true, &unused);
}

bool
ocf_own_part(const struct ocf_ctx *ctx, const char *set, size_t len, struct buf *ret)
{
    return visit_set(ctx, set, len, false, ret);
}
