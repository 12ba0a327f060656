/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The scripts of a plan, and the files that they install. Values reach a script only as variables.
 */
#include "setup/plan.h"

#include "base/memory.h"

#define PLAIN "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-+/:,=@%"

void
shell_add_word(struct buf *b, const char *word)
{
    if (word[0] != '\0' && word[strspn(word, PLAIN)] == '\0') {
        buf_adds(b, word);
        return;
    }
    buf_adds(b, "'");
    for (; word[0] != '\0'; word++) {
        if (word[0] == '\'') {
            buf_adds(b, "'\\''");
        } else {
            buf_add(b, word, 1);
        }
    }
    buf_adds(b, "'");
}

const char **
shell_split(const char *line)
{
    const char **words = pool_keep(NEW(const char *, strlen(line) / 2 + 2));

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
        words[n] = pool_copy(buf_str(&word), word.len);
    }
    return words;
}

void
write_script(struct buf *b, struct parts *p, const struct xml_node *plan, const char *name)
{
    const struct xml_node **steps = plan_ranked(plan, pool_format("step[@of='%s']", name));
    const char *assigned = " ";

    buf_adds(b, "#!/bin/sh\n");
    for (const struct xml_node **n = SELECT(plan, "header[@of='%s']", name); *n != nullptr; n++) {
        BUF_CAT(b, "# ", parts_text(*n, LANGUAGE_EN), "\n# ", parts_text(*n, LANGUAGE_JA), "\n");
    }
    buf_adds(b, "set -eu\n\n");
    for (size_t i = 0; steps[i] != nullptr; i++) {
        for (const char **v = pool_split(cib_attribute(steps[i], "uses"), " "); *v != nullptr;
             v++) {
            if (strstr(assigned, pool_format(" %s ", *v)) == nullptr) {
                assigned = pool_format("%s%s ", assigned, *v);
                BUF_CAT(b, *v, "=");
                shell_add_word(b, parts_value(p, *v));
                buf_adds(b, "\n");
            }
        }
    }
    for (size_t i = 0; steps[i] != nullptr; i++) {
        if (xml_attribute(steps[i], "en") != nullptr) {
            BUF_CAT(b, "\n# --- ", parts_text(steps[i], LANGUAGE_EN), " / ",
                    parts_text(steps[i], LANGUAGE_JA), " ---");
        }
        buf_adds(b, cib_attribute(steps[i], "text"));
    }
}

void
write_file(struct buf *b, const struct xml_node *file)
{
    for (const struct xml_node *line = xml_first(file); line != nullptr; line = xml_next(line)) {
        const char *text = cib_attribute(line, "text");
        int indent = (int)strspn(text, " ");

        if (xml_attribute(line, "en") != nullptr) {
            buf_addf(b, "%*s# %s\n%*s# %s\n", indent, "", parts_text(line, LANGUAGE_EN), indent, "",
                     parts_text(line, LANGUAGE_JA));
        }
        BUF_CAT(b, text, "\n");
    }
}
