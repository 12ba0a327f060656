/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "definition/list.h"

#include "base/memory.h"

void *
pool_append(const void *items, size_t n, const void *item, size_t size)
{
    char *all = pool_keep(calloc(n + 1, size));

    if (n > 0) {
        memcpy(all, items, n * size);
    }
    memcpy(all + n * size, item, size);
    return all;
}

const char *
with_replaced(const char *text, const char *characters, char replacement)
{
    char *copy = pool_keep(strdup(text));

    for (char *c = copy; (c = strpbrk(c, characters)) != nullptr; c++) {
        *c = replacement;
    }
    return copy;
}

struct list
list_of(const char *text)
{
    struct list l = {.items = pool_split(text, ", ")};

    while (l.items[l.n] != nullptr) {
        l.n++;
    }
    return l;
}

void
list_add(struct list *l, const char *item)
{
    if (is_set(item) && !list_has(*l, item)) {
        APPEND(*l, item);
    }
}

void
list_add_all(struct list *l, struct list more)
{
    EACH (item, more) {
        list_add(l, *item);
    }
}

bool
list_has(struct list l, const char *item)
{
    EACH (each, l) {
        if (is_same(*each, item)) {
            return true;
        }
    }
    return false;
}

const char *
list_join(struct list l, const char *separator)
{
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);

    EACH (item, l) {
        BUF_CAT(&text, item > l.items ? separator : "", *item);
    }
    return pool_copy(buf_str(&text), text.len);
}

struct map
map_of(struct list l)
{
    struct map m = {};

    EACH (item, l) {
        const size_t len = strcspn(*item, "=");

        map_set(&m, pool_copy(*item, len), *item + len + ((*item)[len] == '='));
    }
    return m;
}

const char *
map_find(struct map m, const char *key)
{
    EACH (p, m) {
        if (is_same(p->key, key)) {
            return p->value;
        }
    }
    return nullptr;
}

const char *
map_get(struct map m, const char *key)
{
    const char *value = map_find(m, key);

    return value == nullptr ? "" : value;
}

void
map_set(struct map *m, const char *key, const char *value)
{
    struct pair *items = pool_append(m->items, m->n, &(struct pair){key, value}, sizeof(*items));
    size_t at = 0;

    while (!is_same(items[at].key, key)) {
        at++;
    }
    items[at].value = value;
    m->n += at == m->n;
    m->items = items;
}

struct list
map_keys(struct map m)
{
    struct list l = {};

    EACH (p, m) {
        list_add(&l, p->key);
    }
    return l;
}

struct list
map_values(struct map m)
{
    struct list l = {};

    EACH (p, m) {
        list_add(&l, p->value);
    }
    return l;
}

struct list
map_items(struct map m)
{
    struct list l = {};

    EACH (p, m) {
        list_add(&l, pool_format("%s=%s", p->key, p->value));
    }
    return l;
}
