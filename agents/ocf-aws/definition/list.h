/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LIST_H
#define OCF_AWS_LIST_H

#include "base/pool.h"

/* Lists and maps of texts. They live in the pool, and a change never affects a copy. */

struct list {
    const char *const *items;
    size_t n;
};

struct pair {
    const char *key;
    const char *value;
};

struct map {
    const struct pair *items;
    size_t n;
};

/* Let `item` point to each item of a struct that has `items` and `n`. */
#define EACH(item, all)                                                                            \
    for (typeof_unqual((all).items)(item) = (all).items; (item) < (all).items + (all).n; (item)++)

/* Append an item to such a struct. Pointers to its items then lead to the old copy. */
#define APPEND(all, item)                                                                          \
    do {                                                                                           \
        const typeof(*(all).items) appended_ = (item);                                             \
        (all).items = pool_append((all).items, (all).n++, &appended_, sizeof(typeof(appended_)));  \
    } while (0)

void *pool_append(const void *items, size_t n, const void *item, size_t size)
    __attribute__((returns_nonnull));

static inline bool
is_set(const char *text)
{
    return text[0] != '\0';
}

static inline bool
is_same(const char *a, const char *b)
{
    return strcmp(a, b) == 0;
}

/*! \brief Return a text, or \p otherwise if that is empty. */
static inline const char *
or_else(const char *text, const char *otherwise)
{
    return is_set(text) ? text : otherwise;
}

/*! \brief Return a text in which each of some characters is replaced by another one. */
const char *with_replaced(const char *text, const char *characters, char replacement);

/*! \brief Split a text at commas and spaces. */
struct list list_of(const char *text);

/*! \brief Append an item, unless it is empty or the list has it. */
void list_add(struct list *l, const char *item);

void list_add_all(struct list *l, struct list more);

bool list_has(struct list l, const char *item);

const char *list_join(struct list l, const char *separator);

/*! \brief Return the items with commas between them. */
static inline const char *
commas(struct list l)
{
    return list_join(l, ",");
}

/*! \brief Return the items with spaces between them. */
static inline const char *
words(struct list l)
{
    return list_join(l, " ");
}

/*! \brief Read a list of items KEY=VALUE. */
struct map map_of(struct list l);

/*! \brief Return the value of a key, or nullptr. */
const char *map_find(struct map m, const char *key);

/*! \brief Return the value of a key, or "". */
const char *map_get(struct map m, const char *key);

void map_set(struct map *m, const char *key, const char *value);

struct list map_keys(struct map m);

/*! \brief Return each value once. */
struct list map_values(struct map m);

/*! \brief Return the items as KEY=VALUE. */
struct list map_items(struct map m);

#endif
