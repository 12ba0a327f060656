/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "pool.h"

#include "base/array.h"
#include "base/memory.h"

#include <stdio.h>

static struct {
    void **items;
    size_t n;
} pool;

void *
pool_keep(void *allocated)
{
    ARRAY_PUSH(&pool.items, &pool.n, &allocated);
    return must_have(allocated);
}

const char *
pool_copy(const char *text, size_t len)
{
    return pool_keep(strndup(text, len));
}

const char *
pool_format(const char *format, ...)
{
    char *text = NULL;
    va_list args;
    int len = 0;

    va_start(args, format);
    len = vasprintf(&text, format, args);
    va_end(args);
    return pool_keep(len < 0 ? NULL : text);
}

const char **
pool_split(const char *text, const char *separators)
{
    const char **words = pool_keep(NEW(const char *, strlen(text) / 2 + 2));
    size_t n = 0;

    while (*(text += strspn(text, separators)) != '\0') {
        size_t len = strcspn(text, separators);

        words[n++] = pool_copy(text, len);
        text += len;
    }
    return words;
}

void
pool_done(void)
{
    while (pool.n > 0) {
        free(pool.items[--pool.n]);
    }
    free(OCF_STEAL(pool.items));
}
