/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "definition/shell.h"

#include "base/memory.h"

#define PLAIN "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-+/:,=@%"

const char *
shell_word(const char *word)
{
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);

    if (is_set(word) && word[strspn(word, PLAIN)] == '\0') {
        return word;
    }
    for (; is_set(word); word++) {
        if (word[0] == '\'') {
            buf_adds(&text, "'\\''");
        } else {
            buf_add(&text, word, 1);
        }
    }
    return pool_format("'%s'", buf_str(&text));
}

const char **
shell_split(const char *line)
{
    const char **all = pool_keep(NEW(const char *, strlen(line) / 2 + 2));

    for (size_t n = 0; *(line += strspn(line, " ")) != '\0'; n++) {
        OCF_BUF struct buf word = BUF_INIT(POOL_TEXT_MAX);

        for (bool is_quoted = false; line[0] != '\0' && (is_quoted || line[0] != ' '); line++) {
            if (line[0] == '\'') {
                is_quoted = !is_quoted;
            } else {
                line += !is_quoted && line[0] == '\\' && line[1] != '\0';
                buf_add(&word, line, 1);
            }
        }
        all[n] = pool_copy(buf_str(&word), word.len);
    }
    return all;
}

const char *
shell_assignments(struct map variables, const char *indent)
{
    OCF_BUF struct buf text = BUF_INIT(POOL_TEXT_MAX);

    EACH (v, variables) {
        BUF_CAT(&text, indent, v->key, "=", shell_word(v->value), "\n");
    }
    return pool_copy(buf_str(&text), text.len);
}
