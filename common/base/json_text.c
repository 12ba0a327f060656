/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "base/json_text.h"

void
json_add_quoted(struct buf *b, const char *text)
{
    buf_adds(b, "\"");
    for (; *text != '\0'; text++) {
        buf_adds(b, *text == '"' || *text == '\\' ? "\\" : "");
        buf_add(b, (unsigned char)*text < ' ' ? " " : text, 1);
    }
    buf_adds(b, "\"");
}

void
json_separate(struct buf *b)
{
    buf_adds(b, b->len == 0 || strchr("{[", b->data[b->len - 1]) != nullptr ? "" : ", ");
}

void
json_add_key(struct buf *b, const char *key)
{
    json_separate(b);
    json_add_quoted(b, key);
    buf_adds(b, ": ");
}

void
json_add_text(struct buf *b, const char *key, const char *text)
{
    json_add_key(b, key);
    if (text[0] == '\0') {
        buf_adds(b, "null");
    } else {
        json_add_quoted(b, text);
    }
}

void
json_begin(struct buf *b, const char *key, const char *bracket)
{
    if (key == nullptr) {
        json_separate(b);
    } else {
        json_add_key(b, key);
    }
    buf_adds(b, bracket);
}
