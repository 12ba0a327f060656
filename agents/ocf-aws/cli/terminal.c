/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Write text for people. */
#include "cli/terminal.h"

#include "base/text.h"

#include <stdio.h>

constexpr int OUTPUT_MAX = 64 * 1024 * 1024;

/* The locale need not be installed, because the texts are part of the program. They are in UTF-8.
 */
static enum language
language_of_locale(void)
{
    static const char *const variables[] = {"LC_ALL", "LC_MESSAGES", "LANG"};

    for (size_t i = 0; i < ARRAY_LEN(variables); i++) {
        const char *name = getenv(variables[i]);

        if (name != nullptr && name[0] != '\0') {
            bool is_utf8 = strchr(name, '.') == nullptr || strcasestr(name, ".utf") != nullptr;

            return text_begins_with(name, "ja") && is_utf8 ? LANGUAGE_JA : LANGUAGE_EN;
        }
    }
    return LANGUAGE_EN;
}

struct terminal
terminal_open(void)
{
    const char *type = getenv("TERM");
    const char *no_colour = getenv("NO_COLOR");

    return (struct terminal){
        .language = language_of_locale(),
        .has_colour = isatty(STDOUT_FILENO) && (no_colour == nullptr || no_colour[0] == '\0') &&
                      type != nullptr && strcmp(type, "dumb") != 0,
        .has_only_crmsh = access("/usr/sbin/pcs", X_OK) != 0 && access("/usr/sbin/crm", X_OK) == 0,
        .text = BUF_INIT(OUTPUT_MAX),
        .outcome = outcome_new()};
}

bool
terminal_flush(struct terminal *t)
{
    bool is_written =
        !t->text.overflowed && fputs(buf_str(&t->text), stdout) != EOF && fflush(stdout) != EOF;

    buf_done(&t->text);
    return is_written;
}

void
terminal_show(struct terminal *t)
{
    if (!terminal_flush(t)) {
        clearerr(stdout);
    }
}

const char *
terminal_say(const struct terminal *t, const char *english, const char *japanese)
{
    return t->language == LANGUAGE_JA ? japanese : english;
}

size_t
terminal_width(const char *text)
{
    size_t width = 0;

    /* The characters from U+3000 on, which begin with 0xE3 or more, are Japanese and wide. */
    for (const unsigned char *byte = (const unsigned char *)text; *byte != '\0'; byte++) {
        width += (*byte & 0xC0U) != 0x80U;
        width += *byte >= 0xE3U;
    }
    return width;
}

void
terminal_add(struct terminal *t, enum finding_severity severity, const char *text, size_t width)
{
    static const char *const colours[] = {[SEVERITY_OK] = "\033[32m",
                                          [SEVERITY_NOTE] = nullptr,
                                          [SEVERITY_UNKNOWN] = "\033[35m",
                                          [SEVERITY_WARNING] = "\033[33m",
                                          [SEVERITY_ERROR] = "\033[1;31m"};
    const char *colour = t->has_colour && text[0] != '\0' ? colours[severity] : nullptr;

    BUF_CAT(&t->text, colour == nullptr ? "" : colour, text, colour == nullptr ? "" : "\033[0m");
    for (size_t i = terminal_width(text); i < width; i++) {
        buf_adds(&t->text, " ");
    }
}
