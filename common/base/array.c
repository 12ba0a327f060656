/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Append items to an array. The caller chooses the maximum length, and frees the array. */
#include "base/array.h"

#include "base/error.h"

/*
 * array_add() treats the caller's typed pointer as a void pointer. The attribute may_alias exempts
 * this access from the strict aliasing rule.
 */
typedef void *__attribute__((may_alias)) items_ptr;

int
array_add(void *array, size_t *n, size_t max, const void *item, size_t size)
{
    items_ptr *place = array;
    char *items = nullptr;

    if (*n >= max) {
        return -ERR_TOO_BIG;
    }
    items = must_have(reallocarray(*place, *n + 1, size));
    memcpy(items + *n * size, item, size);
    *place = items;
    ++*n;
    return 0;
}
