/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fill the texts of the catalogue with the values of a finding. */
#include "findings/finding_text.h"

#include "base/parse.h"
#include "base/text.h"
#include "cluster/failed_operation.h"

#include <ctype.h>
#include <stdio.h>
#include <time.h>

#define NAME_LETTERS  "abcdefghijklmnopqrstuvwxyz_"
#define TIME_SUFFIX   ":time"
#define PHRASE_SUFFIX "_phrase"
#define SHELL_SAFE    "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-+.,:/=@%" NAME_LETTERS

/* Where a value stands. */
enum place { IN_TEXT, IN_COMMAND, IN_QUOTES };

static int64_t today_s; /* 0 for now */

void
finding_set_today(int64_t at_s)
{
    today_s = at_s;
}

void
finding_time_text(int64_t at_s, struct buf *ret)
{
    const time_t at = (time_t)at_s;
    const time_t now = today_s == 0 ? time(nullptr) : (time_t)today_s;
    struct tm then = {};
    struct tm today = {};
    char text[32] = "";

    if (localtime_r(&at, &then) == nullptr || localtime_r(&now, &today) == nullptr) {
        return;
    }
    if (then.tm_year == today.tm_year && then.tm_yday == today.tm_yday) {
        (void)strftime(text, sizeof(text), "%H:%M", &then);
    } else {
        (void)strftime(text, sizeof(text), "%Y-%m-%d %H:%M", &then);
    }
    buf_adds(ret, text);
}

/* Append a value so that a shell takes it as it is. */
static void
add_for_shell(const char *value, enum place place, struct buf *ret)
{
    const char *close_and_open = place == IN_QUOTES ? "\"" : "";

    if (value[strspn(value, SHELL_SAFE)] == '\0' ||
        (place == IN_QUOTES && strpbrk(value, "\"$`\\!") == nullptr)) {
        buf_adds(ret, value);
        return;
    }
    BUF_CAT(ret, close_and_open, "'");
    for (; *value != '\0'; value++) {
        buf_add(ret, *value == '\'' ? "'\\''" : value, *value == '\'' ? strlen("'\\''") : 1);
    }
    BUF_CAT(ret, "'", close_and_open);
}

static void
add_value(const struct finding *f, const char *name, bool is_time, enum place place,
          struct buf *ret)
{
    /* The commands of ocf-aws take any resource of a service for its name. */
    bool is_unnamed = strcmp(name, "service") == 0 && finding_get(f, name)[0] == '\0';
    const char *value = finding_get(f, is_unnamed ? "resource" : name);
    uint64_t at_s = 0;

    if (f->n_values == 0) {
        for (; *name != '\0'; name++) {
            buf_add(ret, &(char){(char)toupper((unsigned char)*name)}, 1);
        }
    } else if (is_time && parse_number(value, &at_s)) {
        finding_time_text((int64_t)at_s, ret);
    } else if (place == IN_TEXT || strcmp(name, "command") == 0 || strcmp(name, "options") == 0) {
        buf_adds(ret, value);
    } else {
        add_for_shell(value, place, ret);
    }
}

/* Append a text up to its next {NAME}, and return that name, or nullptr at the end. */
static char *
add_until_name(const char **text, enum place *place, bool *ret_is_time, struct buf *ret)
{
    for (const char *at = *text; *at != '\0'; at++) {
        size_t len = *at == '{' ? strspn(at + 1, NAME_LETTERS) : 0;
        bool is_time = text_begins_with(at + 1 + len, TIME_SUFFIX);
        const char *end = at + 1 + len + (is_time ? strlen(TIME_SUFFIX) : 0);

        if (len > 0 && *end == '}') {
            *text = end + 1;
            *ret_is_time = is_time;
            return must_have(strndup(at + 1, len));
        }
        if (*at == '"' && *place != IN_TEXT) {
            *place = *place == IN_QUOTES ? IN_COMMAND : IN_QUOTES;
        }
        buf_add(ret, at, 1);
    }
    return nullptr;
}

static void
add_phrase(const struct finding *f, const char *text, struct buf *ret)
{
    enum place place = IN_TEXT;
    bool is_time = false;

    for (char *name = nullptr; (name = add_until_name(&text, &place, &is_time, ret)) != nullptr;
         free(name)) {
        add_value(f, name, is_time, place, ret);
    }
}

/* Return the Japanese text of a value; "" unless it is a phrase that this version knows. */
static const char *
japanese_phrase(const struct finding *f, const char *name)
{
    OCF_BUF struct buf key = BUF_INIT(FINDING_TEXT_MAX);

    BUF_CAT(&key, name, PHRASE_SUFFIX);
    return catalogue_phrase(finding_get(f, buf_str(&key)), LANGUAGE_JA);
}

void
finding_text(const struct finding *f, const char *element, enum language language, struct buf *ret)
{
    const char *text = catalogue_text(f->kind, element, language);
    enum place place = strcmp(element, "command") == 0 ? IN_COMMAND : IN_TEXT;
    bool is_time = false;

    for (char *name = nullptr; (name = add_until_name(&text, &place, &is_time, ret)) != nullptr;
         free(name)) {
        const char *phrase =
            language == LANGUAGE_JA && place == IN_TEXT ? japanese_phrase(f, name) : "";

        if (phrase[0] != '\0') {
            add_phrase(f, phrase, ret);
        } else if (strcmp(name, "resource") == 0 && strcmp(element, "cause") == 0 &&
                   finding_get(f, "called")[0] != '\0') {
            /* A remedy needs the id, for its commands. */
            buf_adds(ret, finding_get(f, "called"));
        } else {
            add_value(f, name, is_time, place, ret);
        }
    }
}

struct finding *
finding_set_phrase(struct finding *f, const char *name, const char *phrase)
{
    OCF_BUF struct buf key = BUF_INIT(FINDING_TEXT_MAX);
    OCF_BUF struct buf text = BUF_INIT(FINDING_TEXT_MAX);

    BUF_CAT(&key, name, PHRASE_SUFFIX);
    finding_set(f, buf_str(&key), phrase);
    add_phrase(f, catalogue_phrase(phrase, LANGUAGE_EN), &text);
    finding_set(f, name, buf_str(&text));
    return f;
}

const char *
finding_failure_text(const struct xml_node *op, enum language language)
{
    const char *phrase = failed_operation_phrase(op);

    return phrase == nullptr ? xml_attribute(op, "exit-reason")
                             : catalogue_phrase(phrase, language);
}

void
finding_set_failure(struct finding *f, const char *name, const struct xml_node *op)
{
    const char *phrase = failed_operation_phrase(op);

    if (phrase == nullptr) {
        finding_set(f, name, xml_attribute(op, "exit-reason"));
    } else {
        (void)finding_set_phrase(f, name, phrase);
    }
}

/* Append an element after a separator, unless its text is empty. Returns whether it has one. */
static bool
add_part(const struct finding *f, const char *separator, const char *element, struct buf *ret)
{
    OCF_BUF struct buf text = BUF_INIT(FINDING_TEXT_MAX);

    finding_text(f, element, LANGUAGE_EN, &text);
    if (text.len > 0) {
        BUF_CAT(ret, separator, buf_str(&text));
    }
    return text.len > 0;
}

void
finding_line(const struct finding *f, struct buf *ret)
{
    add_part(f, "", "cause", ret);
    if (add_part(f, ": ", "command", ret)) {
        add_part(f, ", or ", "crmsh", ret);
    } else if (f->kind->severity != SEVERITY_OK) {
        add_part(f, "; ", "remedy", ret);
    }
}

void
finding_reason(const struct finding *f, char ret[EXIT_REASON_MAX + 1])
{
    static const char pointer[] = "; see ocf-aws check";
    OCF_BUF struct buf line = BUF_INIT(FINDING_TEXT_MAX);

    finding_line(f, &line);
    if (line.len > EXIT_REASON_MAX) {
        buf_done(&line);
        add_part(f, "", "short", &line);
    }
    if (line.len == 0) {
        add_part(f, "", "cause", &line);
        buf_adds(&line, line.len + strlen(pointer) <= EXIT_REASON_MAX ? pointer : "");
    }
    if (line.len > EXIT_REASON_MAX) {
        /* Only long names of the user's get here. */
        (void)snprintf(ret, EXIT_REASON_MAX + 1, "%s%s", f->kind->id, pointer);
    } else {
        (void)snprintf(ret, EXIT_REASON_MAX + 1, "%s", buf_str(&line));
    }
}
