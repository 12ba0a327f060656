/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Build strings of bounded length, escape them for URLs and XML, and wipe those that hold secrets.
 */
#include "base/buffer.h"

#include "base/error.h"

#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <sys/param.h>

constexpr int FIRST_SIZE = 64;

static void
free_data(const struct buf *b)
{
    if (b->data != nullptr && b->secret) {
        explicit_bzero(b->data, b->cap);
    }
    free(b->data);
}

/*
 * Make room for `extra` more bytes and the NUL. realloc() is not used, because it could leave a
 * copy of a secret in memory.
 */
static int
reserve(struct buf *b, size_t extra)
{
    size_t cap = 0;
    char *data = nullptr;

    assert(b->max > 0 && b->max < SIZE_MAX / 2);
    if (b->overflowed || extra > b->max - b->len) {
        b->overflowed = true;
        return -ERR_TOO_BIG;
    }
    if (b->len + extra >= b->cap) {
        cap = MIN(MAX(2 * (b->len + extra), FIRST_SIZE), b->max) + 1;
        data = memcpy(must_have(malloc(cap)), buf_str(b), b->len + 1);
        free_data(b);
        b->data = data;
        b->cap = cap;
    }
    return 0;
}

int
buf_add(struct buf *b, const void *data, size_t len)
{
    TRY(reserve(b, len));
    if (len > 0) {
        memcpy(b->data + b->len, data, len);
    }
    b->len += len;
    b->data[b->len] = '\0';
    return 0;
}

int
buf_adds(struct buf *b, const char *s)
{
    return buf_add(b, s, strlen(s));
}

int
buf_cat(struct buf *b, const char *const *strings)
{
    for (; *strings != nullptr; strings++) {
        buf_adds(b, *strings);
    }
    return b->overflowed ? -ERR_TOO_BIG : 0;
}

int
buf_addf(struct buf *b, const char *format, ...)
{
    va_list args;
    int need = 0;

    va_start(args, format);
    need = vsnprintf(nullptr, 0, format, args);
    va_end(args);
    /* If vsnprintf() has failed with -1, the cast gives SIZE_MAX, which reserve() refuses. */
    TRY(reserve(b, (size_t)need));
    va_start(args, format);
    (void)vsnprintf(b->data + b->len, (size_t)need + 1, format, args);
    va_end(args);
    b->len += (size_t)need;
    return 0;
}

int
buf_read(struct buf *b, int fd)
{
    char chunk[4096];
    ssize_t n = 0;
    int rc = 0;

    while (rc == 0 && (n = TEMP_FAILURE_RETRY(read(fd, chunk, sizeof(chunk)))) > 0) {
        rc = buf_add(b, chunk, (size_t)n);
    }
    explicit_bzero(chunk, sizeof(chunk));
    return n < 0 ? -ERR_SYSTEM : rc;
}

int
buf_add_uri(struct buf *b, const char *s, const char *keep)
{
    static const char hex[] = "0123456789ABCDEF";

    for (; *s != '\0'; s++) {
        unsigned char c = (unsigned char)*s;
        char out[3] = {'%', hex[c >> 4], hex[c & 15]};
        bool plain =
            (c < 0x80 && isalnum(c)) || strchr("-._~", c) != nullptr || strchr(keep, c) != nullptr;

        buf_add(b, plain ? s : out, plain ? 1 : sizeof(out));
    }
    return b->overflowed ? -ERR_TOO_BIG : 0;
}

int
buf_add_xml(struct buf *b, const char *s)
{
    /* An XML parser would read an unescaped '\r' as '\n' (XML 1.0, "End-of-Line Handling"). */
    static const char special[] = "&<>\"\r";
    static const char *const entities[] = {"&amp;", "&lt;", "&gt;", "&quot;", "&#13;"};

    for (const char *at = strpbrk(s, special); at != nullptr; at = strpbrk(s, special)) {
        buf_add(b, s, (size_t)(at - s));
        buf_adds(b, entities[strchr(special, *at) - special]);
        s = at + 1;
    }
    return buf_adds(b, s);
}

const char *
buf_str(const struct buf *b)
{
    return b->data == nullptr ? "" : b->data;
}

void
buf_done(struct buf *b)
{
    free_data(b);
    *b = (struct buf){.max = b->max, .secret = b->secret};
}
