/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Build the keys of a resource's entries in the state directory, and store event times there. */
#include "ocf/agent.h"

#include <stdio.h>

char *
ocf_key(const struct ocf_ctx *ctx, const char *what)
{
    char *key = nullptr;

    if (asprintf(&key, "%s %s %s", what, ctx->agent->metadata.name, ctx->instance) < 0) {
        no_memory();
    }
    return key;
}

bool
ocf_entry_get(const struct ocf_ctx *ctx, const char *what, struct buf *ret)
{
    OCF_FREE char *key = ocf_key(ctx, what);

    return cache_get(&ctx->cache, key, ret);
}

void
ocf_entry_put(const struct ocf_ctx *ctx, const char *what, const struct buf *text)
{
    OCF_FREE char *key = ocf_key(ctx, what);

    if (text->overflowed) {
        cache_drop(&ctx->cache, key);
    } else {
        cache_put(&ctx->cache, key, buf_str(text), text->len);
    }
}

void
ocf_entry_drop(const struct ocf_ctx *ctx, const char *what)
{
    OCF_FREE char *key = ocf_key(ctx, what);

    cache_drop(&ctx->cache, key);
}

void
ocf_time_note(const struct ocf_ctx *ctx, const char *what)
{
    OCF_FREE char *key = ocf_key(ctx, what);

    cache_put_time(&ctx->cache, key, deadline_now_ms(ctx->deadline));
}

bool
ocf_time_since(const struct ocf_ctx *ctx, const char *what, uint64_t *ret_ms)
{
    OCF_FREE char *key = ocf_key(ctx, what);

    return cache_get_age(&ctx->cache, key, deadline_now_ms(ctx->deadline), ret_ms);
}
