/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POOL_H
#define OCF_AWS_POOL_H

#include "base/xml.h"

/* Texts and lists that last until pool_done(). They are for commands that run briefly. */

constexpr int POOL_TEXT_MAX = 4 * 1024 * 1024;

/*! \brief Take over the result of an allocation, and return it. */
void *pool_keep(void *allocated) __attribute__((returns_nonnull));

/*! \brief Return a copy of the first \p len bytes of a text. */
const char *pool_copy(const char *text, size_t len);

const char *pool_format(const char *format, ...) OCF_PRINTF(1, 2);

/*! \brief Split a text at any of the separators. The array is null-terminated, without empty texts.
 */
const char **pool_split(const char *text, const char *separators);

/*! \brief Check whether a list of words, separated by spaces, has a word. */
bool pool_has_word(const char *list, const char *word);

/*! \brief Return such a list with one more word, unless it has that word. */
const char *pool_add_word(const char *list, const char *word);

/*! \brief Return the text of a file, or nullptr with errno set. */
const char *pool_read(const char *path);

/* xml_select_all(), with a result that need not be freed. */
#define SELECT(n, ...) ((const struct xml_node **)pool_keep(xml_select_all((n), __VA_ARGS__)))

void pool_done(void);

#endif
