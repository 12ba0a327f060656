/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "base/pool.h"

#include "base/array.h"
#include "base/memory.h"

#include <fcntl.h>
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
    char *text = nullptr;
    va_list args;
    int len = 0;

    va_start(args, format);
    len = vasprintf(&text, format, args);
    va_end(args);
    return pool_keep(len < 0 ? nullptr : text);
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

bool
pool_has_word(const char *list, const char *word)
{
    size_t len = strlen(word);

    for (const char *at = list; len > 0 && (at = strstr(at, word)) != nullptr; at++) {
        if ((at == list || at[-1] == ' ') && (at[len] == ' ' || at[len] == '\0')) {
            return true;
        }
    }
    return false;
}

const char *
pool_add_word(const char *list, const char *word)
{
    return pool_has_word(list, word)
               ? list
               : pool_format("%s%s%s", list, list[0] != '\0' ? " " : "", word);
}

const char *
pool_read(const char *path)
{
    OCF_CLOSE int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);

    return fd < 0 || buf_read(&text, fd) < 0 ? nullptr : pool_copy(buf_str(&text), text.len);
}

void
pool_done(void)
{
    while (pool.n > 0) {
        free(pool.items[--pool.n]);
    }
    free(OCF_STEAL(pool.items));
}
