/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ARRAY_H
#define OCF_AWS_ARRAY_H

#include "base/macros.h"

/*
 * Arrays that grow by one item at a time. An array consists of a pointer to the first item and the
 * number of items. The pointer is nullptr while the array is empty. free() frees the array.
 */

/*!
 * \brief Append a copy of an item. Use ARRAY_ADD(), which checks the type of the item
 *
 * \param[in,out] array  address of the pointer to the first item; the pointer may change
 * \param[in,out] n      number of items
 * \param[in]     max    maximum number of items in the array
 * \param[in]     item   new item, of \p size bytes; must not be part of the array
 *
 * \return 0; -ERR_TOO_BIG if the array has \p max items already
 */
int array_add(void *array, size_t *n, size_t max, const void *item, size_t size) OCF_MUST_CHECK;

/* Type-checked array_add(). Example: ARRAY_ADD(&all->items, &all->n, MAX, &item). */
#define ARRAY_ADD(array, n, max, item)                                                             \
    ({                                                                                             \
        const typeof(**(array)) *array_item_ = (item);                                             \
        array_add((array), (n), (max), array_item_, sizeof(*array_item_));                         \
    })

/*
 * As ARRAY_ADD(), but without a maximum. Use this macro only if the number of items is already
 * limited, for example by the size of an answer.
 */
#define ARRAY_PUSH(array, n, item) ((void)!ARRAY_ADD(array, n, SIZE_MAX, item))

#endif
