/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Print a fault of a part with its file and line. */
#include "setup/checker.h"

#include <stdio.h>

const struct xml_node *
checker_part_of(const struct xml_node *n)
{
    while (xml_parent(xml_parent(n)) != nullptr) {
        n = xml_parent(n);
    }
    return n;
}

void
checker_report_line(struct checker *c, const char *path, size_t line, const char *message)
{
    (void)fprintf(stderr, "%s:%zu: %s\n", path, line, message);
    c->has_failed = true;
}

void
checker_report(struct checker *c, const struct xml_node *n, const char *near, const char *message)
{
    const char *path = cib_attribute(checker_part_of(n), "path");
    const char *text = pool_read(path);
    size_t best = xml_line(n);

    for (size_t number = 1; text != nullptr && number <= xml_line(n); number++) {
        const char *line = pool_copy(text, strcspn(text, "\n"));

        if (strchr(line, '<') != nullptr || strstr(line, near) != nullptr) {
            best = number;
        }
        text += strlen(line);
        text += text[0] == '\n';
    }
    checker_report_line(c, path, best, message);
}
