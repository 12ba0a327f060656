/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_JSON_TEXT_H
#define OCF_AWS_JSON_TEXT_H

#include "base/buffer.h"

/* Write JSON into a buffer. The caller closes the brackets. */

/*! \brief Append a text in quotes. The labels of Prometheus have the same escapes. */
void json_add_quoted(struct buf *b, const char *text);

/*! \brief Append a separator, unless the last character opens an object or an array. */
void json_separate(struct buf *b);

void json_add_key(struct buf *b, const char *key);

/*! \brief Append a member. An empty text is null. */
void json_add_text(struct buf *b, const char *key, const char *text);

/*! \brief Open an object or an array. \p key is nullptr inside an array. */
void json_begin(struct buf *b, const char *key, const char *bracket);

#endif
