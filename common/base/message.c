/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Write an error and its remedy as one line of a limited length. All functions are pure. */
#include "base/message.h"

#include "base/text.h"

#include <stdio.h>
#include <sys/param.h>

/*
 * IAM ignores a statement that allows such an action only for certain objects.
 * Source: Service Authorization Reference, the actions without a resource type.
 */
static bool
needs_any_resource(const char *action)
{
    return (text_begins_with(action, "ec2:Describe") &&
            strcmp(action, "ec2:DescribeInstanceAttribute") != 0) ||
           text_begins_with(action, "elasticloadbalancing:Describe") ||
           text_begins_with(action, "route53:ListHostedZones");
}

const char *
message_advice(const struct err *e)
{
    static const char *const by_code[ERR_CODE_END] = {
        [ERR_DENIED] = "allow it in the IAM policy",
        [ERR_THROTTLED] = "use longer monitor intervals",
        [ERR_CONNECT] = "check network and security group",
        [ERR_TIMEOUT] = "check network and security group",
        [ERR_NETWORK] = "check network and security group",
        [ERR_UNCERTAIN] = "check the network",
    };

    if (e->advice[0] != '\0' || err_class(e->code) == ERR_CLASS_BUG) {
        return e->advice;
    }
    if (e->code == -ERR_DENIED && needs_any_resource(e->action)) {
        return "allow it for Resource \"*\"";
    }
    return by_code[-e->code] == nullptr ? "" : by_code[-e->code];
}

/*
 * Remove parenthesized details from the end of a text until the text fits into `room`. The log
 * still has the full text.
 */
static void
drop_cut_details(char *what, size_t room)
{
    size_t len = strlen(what);
    size_t depth = 0;

    for (size_t i = len; len > room && what[len - 1] == ')' && i-- > 0;) {
        depth += what[i] == ')';
        depth -= what[i] == '(';
        if (depth == 0) {
            len = i > 0 && what[i - 1] == ' ' ? i - 1 : i;
            what[len] = '\0';
            i = len;
        }
    }
}

constexpr int ID_MAX = 40;         /* maximum length of an AWS id in a message */
constexpr int VALUE_KEPT_MIN = 16; /* an abbreviated value keeps at least so many characters */
#define CUT_MARK "..."

/*
 * Return the length of the whole words that fit into `room`. A truncated AWS id could be mistaken
 * for a complete id. If the last word is too long to be an id, return `room`.
 */
static size_t
whole_words(const char *text, size_t room)
{
    size_t len = room;

    while (len > 0 && room - len <= ID_MAX && text[len] != ' ') {
        len--;
    }
    if (text[len] != ' ') {
        return room;
    }
    while (len > 0 && strchr(" :,;(", text[len - 1]) != nullptr) {
        len--;
    }
    return len;
}

/* Whether a text that is cut at `len` would end in the middle of a sentence. */
static bool
is_within_sentence(const char *text, size_t len)
{
    return text[len] == ' ' && text[len + 1] != '(';
}

/* Return the length of a text without the words at its end that need another word to follow. */
static size_t
without_dangling_words(const char *text, size_t len)
{
    static const char *const words[] = {" a",   " an",   " and", " as",  " at",   " by",
                                        " for", " from", " in",  " of",  " like", " on",
                                        " or",  " the",  " to",  " with"};
    size_t i = 0;

    while (i < ARRAY_LEN(words)) {
        size_t n = strlen(words[i]);

        if (len > n && strncmp(text + len - n, words[i], n) == 0) {
            len = whole_words(text, len - n);
            i = 0;
        } else {
            i++;
        }
    }
    return len;
}

/* Abbreviate the value in NAME="VALUE": ..., if a cut would break the sentence that follows it. */
static void
abbreviate_value(char *text, size_t room)
{
    char *value = strstr(text, "=\"");
    const char *end = value == nullptr ? nullptr : strstr(value + 2, "\": ");
    size_t len = strlen(text);
    size_t cut = 0;
    size_t value_len = 0;
    size_t excess = 0;

    if (end == nullptr || len <= room) {
        return;
    }
    value += 2;
    value_len = (size_t)(end - value);
    cut = whole_words(text, room);
    if (value_len <= VALUE_KEPT_MIN + strlen(CUT_MARK) ||
        (text + cut > end + 1 && !is_within_sentence(text, cut))) {
        return;
    }
    excess = MIN(len - room + strlen(CUT_MARK), value_len - VALUE_KEPT_MIN);
    memmove(mempcpy(value + value_len - excess, CUT_MARK, strlen(CUT_MARK)), end, strlen(end) + 1);
}

/* Shorten a text to `room` characters. Cut between two words, and mark a cut within a sentence. */
static void
cut_between_words(char *text, size_t room)
{
    size_t len = 0;

    if (strlen(text) <= room) {
        return;
    }
    len = whole_words(text, room);
    if (!is_within_sentence(text, len) || room < strlen(CUT_MARK)) {
        text[len] = '\0';
        return;
    }
    len = without_dangling_words(text, whole_words(text, room - strlen(CUT_MARK)));
    memcpy(text + len, CUT_MARK, sizeof(CUT_MARK));
}

static bool
is_command(const char *advice)
{
    return strncmp(advice, "aws ", strlen("aws ")) == 0;
}

const char *
message_join(const char *what, const char *advice, char *out, size_t size)
{
    const char *separator = is_command(advice) ? ": " : "; ";

    (void)snprintf(out, size, "%s%s%s", what, advice[0] == '\0' ? "" : separator, advice);
    return out;
}

/* Return how many characters remain for the cause in a buffer that also holds the advice. */
static size_t
room_beside(const char *advice, size_t size)
{
    size_t needed = advice[0] == '\0' ? 1 : strlen("; ") + strlen(advice) + 1;

    return size > needed ? size - needed : 0;
}

/* Point to the log, because a user might run a truncated command. Leave room for the cause. */
static const char *
pointer_to_command(const char *what, size_t size)
{
    static const char *const pointers[] = {"run the aws command in pacemaker.log",
                                           "run fix from pacemaker.log", "see pacemaker.log"};
    size_t i = 0;

    while (i + 1 < ARRAY_LEN(pointers) && strcspn(what, "(") > room_beside(pointers[i], size)) {
        i++;
    }
    return pointers[i];
}

void
message_shorten(const char *what, const char *advice, char *out, size_t size)
{
    char text[MESSAGE_MAX];
    char steps[ERR_ADVICE_MAX];
    char *second = nullptr;

    if (strlen(message_join(what, advice, text, sizeof(text))) < size) {
        (void)message_join(what, advice, out, size);
        return;
    }
    if (is_command(advice)) {
        advice = pointer_to_command(what, size);
    }
    text[strnlen(what, sizeof(text) - 1)] = '\0';
    (void)snprintf(steps, sizeof(steps), "%s", advice);
    drop_cut_details(text, room_beside(steps, size));
    second = strstr(steps, ", then ");
    if (second != nullptr && strlen(text) > room_beside(steps, size)) {
        *second = '\0'; /* the cause matters more than the second step of the remedy */
    }
    if (strlen(text) > room_beside(steps, size) && room_beside(steps, size) < size / 2) {
        /* The advice is too long to keep whole. Truncate fault and advice as one text. */
        (void)message_join(what, steps, text, sizeof(text));
        steps[0] = '\0';
    }
    abbreviate_value(text, room_beside(steps, size));
    cut_between_words(text, room_beside(steps, size));
    (void)message_join(text, steps, out, size);
}

bool
message_has_command(const struct err *e)
{
    return is_command(e->advice);
}

void
message_cause(const char *prefix, const struct err *e, char *out, size_t size)
{
    bool is_denial = err_class(e->code) == ERR_CLASS_DENIED && e->action[0] != '\0';
    size_t len = 0;

    (void)snprintf(out, size, "%s%s%s%s", prefix == nullptr ? "" : prefix,
                   prefix == nullptr ? "" : ": ", is_denial ? "IAM denies " : "",
                   is_denial ? e->action : e->text);
    len = strlen(out);
    if (len > 0 && out[len - 1] == '.') {
        out[len - 1] = '\0';
    }
}

void
message_line(const char *prefix, const struct err *e, char *out, size_t size)
{
    const char *advice = message_advice(e);
    size_t advice_len = advice[0] == '\0' ? 0 : strlen(advice) + strlen("; ");
    char what[MESSAGE_MAX];
    size_t len = 0;

    message_cause(prefix, e, what, sizeof(what));
    len = strlen(what);
    /* AWS Support asks for the request id. */
    if (e->request_id[0] != '\0' &&
        len + strlen(", request ") + strlen(e->request_id) + advice_len < size) {
        (void)snprintf(what + len, sizeof(what) - len, ", request %s", e->request_id);
    }
    message_shorten(what, advice, out, size);
}
