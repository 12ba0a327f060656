/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The errors of all commands. */
#include "cli/command.h"

#include <stdio.h>

enum status
command_fail(struct terminal *t, enum status status, const char *format, ...)
{
    OCF_FREE char *text = nullptr;
    va_list args;

    terminal_show(t);
    va_start(args, format);
    text = must_have(vasprintf(&text, format, args) < 0 ? nullptr : text);
    va_end(args);
    (void)fprintf(stderr, "ocf-aws: %s\n", text);
    BUF_CAT(&t->outcome.errors, text, "\n");
    return status;
}

enum status
command_no_service(struct terminal *t, const struct services *list, const char *name)
{
    OCF_BUF struct buf names = BUF_INIT(FINDING_TEXT_MAX);

    for (size_t i = 0; i < list->n; i++) {
        BUF_CAT(&names, " ", list->items[i].name);
    }
    return FAIL(t, STATUS_UNKNOWN, "\"%s\" is no service; the cluster has:%s",
                "\"%s\" というサービスはありません。指定できるサービス:%s", name, buf_str(&names));
}
