/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Name the entries of a resource in the node's state directory, and store times of events there. */
#include "ocf/agent.h"

int
ocf_key(const struct ocf_ctx *ctx, const char *what, struct buf *ret, struct err *e)
{
    int rc = buf_addf(ret, "%s %s %s", what, ctx->agent->metadata.name, ctx->instance);

    return rc < 0 ? err_of(e, rc) : 0;
}

bool
ocf_entry_get(const struct ocf_ctx *ctx, const char *what, struct buf *ret)
{
    OCF_BUF struct buf key = BUF_INIT(OCF_KEY_MAX);

    return ocf_key(ctx, what, &key, NULL) == 0 && cache_get(&ctx->cache, buf_str(&key), ret);
}

void
ocf_entry_put(const struct ocf_ctx *ctx, const char *what, const struct buf *text)
{
    OCF_BUF struct buf key = BUF_INIT(OCF_KEY_MAX);

    if (text->overflowed) {
        ocf_entry_drop(ctx, what);
    } else if (ocf_key(ctx, what, &key, NULL) == 0) {
        cache_put(&ctx->cache, buf_str(&key), buf_str(text), text->len);
    }
}

void
ocf_entry_drop(const struct ocf_ctx *ctx, const char *what)
{
    OCF_BUF struct buf key = BUF_INIT(OCF_KEY_MAX);

    if (ocf_key(ctx, what, &key, NULL) == 0) {
        cache_drop(&ctx->cache, buf_str(&key));
    }
}

void
ocf_time_note(const struct ocf_ctx *ctx, const char *what)
{
    OCF_BUF struct buf text = BUF_INIT(32);

    buf_addf(&text, "%llu", (unsigned long long)deadline_now_ms(ctx->deadline));
    ocf_entry_put(ctx, what, &text);
}

bool
ocf_time_since(const struct ocf_ctx *ctx, const char *what, uint64_t *ret_ms)
{
    OCF_BUF struct buf text = BUF_INIT(32);
    uint64_t now_ms = deadline_now_ms(ctx->deadline);
    uint64_t at_ms = 0;

    if (!ocf_entry_get(ctx, what, &text) || !parse_number(buf_str(&text), &at_ms) ||
        at_ms > now_ms) {
        return false;
    }
    *ret_ms = now_ms - at_ms;
    return true;
}
