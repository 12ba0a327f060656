/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Give each error code its class and its text, and build messages. message.c writes them as lines,
 * and ocf/result.c turns errors into exit codes.
 */
#include "base/error.h"

#include "base/text.h"

#include <stdio.h>

#define ERR_TABLE_ROW(name, class_, text_) [ERR_##name] = {ERR_CLASS_##class_, text_},
static const struct err_row {
    enum err_class class;
    const char *text;
} err_table[] = {[ERR_NONE] = {ERR_CLASS_NONE, "no error"}, ERR_LIST(ERR_TABLE_ROW)};

static const struct err_row *
row_of(int code)
{
    return &err_table[code <= 0 && code > -ERR_CODE_END ? -code : ERR_BUG];
}

enum err_class
err_class(int code)
{
    return row_of(code)->class;
}

const char *
err_text(int code)
{
    return row_of(code)->text;
}

int
err_set(struct err *e, enum err_code code, const char *format, ...)
{
    struct err fresh = {.code = -(int)code};
    va_list args;

    if (e != nullptr) {
        va_start(args, format);
        text_format_line(fresh.text, sizeof(fresh.text), format, args);
        va_end(args);
        *e = fresh; /* assigned last, because a format argument may point into `e` */
    }
    return fresh.code;
}

int
err_of(struct err *e, int code)
{
    return err_set(e, (enum err_code) - code, "%s", err_text(code));
}

int
err_advise(struct err *e, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    text_format_line(e->advice, sizeof(e->advice), format, args);
    va_end(args);
    return e->code;
}

int
err_add_detail(struct err *e, const char *format, ...)
{
    char detail[ERR_DETAIL_MAX];
    size_t len = strlen(e->text);
    va_list args;

    va_start(args, format);
    text_format_line(detail, sizeof(detail), format, args);
    va_end(args);
    (void)snprintf(e->text + len, sizeof(e->text) - len, " (%s)", detail);
    return e->code;
}

int
err_prefix(struct err *e, const char *format, ...)
{
    char text[2 * ERR_TEXT_MAX + 2];
    va_list args;

    if (e == nullptr) {
        return -ERR_BUG;
    }
    va_start(args, format);
    (void)vsnprintf(text, ERR_TEXT_MAX, format, args);
    va_end(args);
    (void)snprintf(text + strlen(text), ERR_TEXT_MAX + 2, ": %s", e->text);
    text_one_line(text, e->text, sizeof(e->text));
    return e->code;
}
