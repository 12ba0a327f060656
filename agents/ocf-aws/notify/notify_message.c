/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Write the messages. An alarm is kept in its ledger as KIND "," TEXT, with percent-encoding. An
 * encoded NUL may end the text, and is followed by "," KEY for each problem.
 */
#include "base/text.h"
#include "history/history.h"
#include "notify/notify.h"
#include "status/secrets.h"
#include "status/views.h"

#include <stdio.h>
#include <time.h>

constexpr int ALARM_TEXT_MAX = 2900;
#define END_OF_TEXT "%00"
constexpr int DRAFT_MAX = 1024 * 1024;

static const char *const alarm_kinds[] = {
    [STATUS_OK] = "recovery,", [STATUS_WARNING] = "warning,", [STATUS_CRITICAL] = "critical,"};

/* A message leaves the nodes, and the output of a failed command may have a password. */
static void
clean(const struct cib *c, const char *text, char *out, size_t size)
{
    OCF_SECRETS struct secrets secrets = {};
    OCF_BUF struct buf masked = BUF_INIT(DRAFT_MAX);
    OCF_FREE char *copy = must_have(strdup(text));
    char *rest = copy;

    secrets_collect(c, &secrets);
    for (const char *line = nullptr; (line = strsep(&rest, "\n")) != nullptr;) {
        secrets_mask(&secrets, line, &masked);
        buf_adds(&masked, rest == nullptr ? "" : "\n");
    }
    text_shorten(buf_str(&masked), out, size);
}

/* Give a message with id and kind its texts. The first line of `draft` becomes the subject. */
static void
compose(const struct round *r, const char *draft, struct notification *n)
{
    OCF_BUF struct buf text = BUF_INIT(DRAFT_MAX);
    OCF_FREE char *first_line = nullptr;

    BUF_CAT(&text, "[", cib_property(r->cib, "cluster-name", "ocf-aws"), "] ", draft,
            "\nID: ", n->id, "\n");
    clean(r->cib, buf_str(&text), n->text, sizeof(n->text));
    first_line = must_have(strndup(n->text, strcspn(n->text, "\n")));
    text_shorten(first_line, n->subject, sizeof(n->subject));
}

void
alarms_append(struct ledger *alarms, enum status level, const struct round *r,
              const struct overview *o, const struct finding *subject, const char *keys)
{
    struct terminal t = terminal_open();
    OCF_BUF struct buf value = BUF_INIT(DRAFT_MAX);
    const time_t at = (time_t)o->snapshot->at_s;
    struct tm local = {};
    char text[ALARM_TEXT_MAX];
    char when[64] = "";

    t.language = r->language;
    t.has_colour = false;
    finding_set_today(at);
    if (subject != nullptr) {
        BUF_CAT(&t.text, view_status_name(view_status_of(o)), ": ");
        view_cause(&t, &o->findings, subject);
        buf_adds(&t.text, "\n");
    }
    view_status(&t, o, false);
    clean(r->cib, buf_str(&t.text), text, sizeof(text));
    buf_done(&t.text);
    (void)localtime_r(&at, &local);
    (void)strftime(when, sizeof(when), "%F %T %Z", &local);
    SAY(&t, "%s\nThis was the status on %s at %s. For the present one: ocf-aws status\n",
        "%s\n%s で %s に確認した状態です。現在の状態は ocf-aws status で確認できます。\n", text,
        r->node, when);
    buf_adds(&value, alarm_kinds[level]);
    buf_add_uri(&value, buf_str(&t.text), "");
    buf_done(&t.text);
    BUF_CAT(&value, END_OF_TEXT, keys);
    ledger_append(alarms, 'a', buf_str(&value));
}

bool
alarms_tell_of(const struct ledger *alarms, const char *key, uint64_t after)
{
    for (size_t i = alarms->n; i-- > 0 && ledger_number(alarms, i) > after;) {
        const char *keys = strstr(ledger_value(alarms, i), END_OF_TEXT ",");

        if (text_begins_with(ledger_value(alarms, i), alarm_kinds[STATUS_OK])) {
            break;
        }
        if (keys != nullptr && strstr(keys, key) != nullptr) {
            return true;
        }
    }
    return false;
}

uint64_t
alarms_last_number(const struct ledger *alarms)
{
    return alarms->n == 0 ? 0 : ledger_number(alarms, alarms->n - 1);
}

bool
alarms_end_with(const struct ledger *alarms, enum status level)
{
    return alarms->n == 0
               ? level == STATUS_OK
               : text_begins_with(ledger_value(alarms, alarms->n - 1), alarm_kinds[level]);
}

static void
add_decoded(const char *text, struct buf *ret)
{
    static const char digits[] = "0123456789ABCDEF";

    for (; *text != '\0' && !text_begins_with(text, END_OF_TEXT); text++) {
        char byte = *text;

        if (byte == '%' && strspn(text + 1, digits) >= 2) {
            byte = (char)((strchr(digits, text[1]) - digits) * 16 +
                          (strchr(digits, text[2]) - digits));
            text += 2;
        }
        buf_add(ret, &byte, 1);
    }
}

void
notification_of_alarm(const struct round *r, const struct ledger *alarms, size_t i,
                      struct notification *ret)
{
    OCF_BUF struct buf draft = BUF_INIT(DRAFT_MAX);
    const char *value = ledger_value(alarms, i);
    size_t len = strcspn(value, ",");

    (void)snprintf(ret->kind, sizeof(ret->kind), "%.*s", (int)len, value);
    /* Nodes that enter an alarm at the same moment give it the same id. */
    (void)snprintf(ret->id, sizeof(ret->id), "%s-%s", ret->kind, NUMBER(ledger_number(alarms, i)));
    if (ledger_number(alarms, i) < alarms_last_number(alarms)) {
        buf_adds(&draft, r->language == LANGUAGE_JA ? "(遅延) " : "(late) ");
    }
    add_decoded(value + len + (value[len] == ','), &draft);
    compose(r, buf_str(&draft), ret);
}

void
notification_of_event(const struct round *r, const struct history_event *event,
                      struct notification *ret)
{
    OCF_BUF struct buf draft = BUF_INIT(DRAFT_MAX);

    text_one_line(event->id, ret->id, sizeof(ret->id));
    text_one_line(event->kind, ret->kind, sizeof(ret->kind));
    history_headline(event, r->language, &draft);
    buf_adds(&draft, "\n\n");
    history_text(event, r->language, &draft);
    compose(r, buf_str(&draft), ret);
}

void
notification_of_test(const struct round *r, uint64_t request, struct notification *ret)
{
    struct terminal t = {.language = r->language, .text = BUF_INIT(DRAFT_MAX)};

    (void)snprintf(ret->id, sizeof(ret->id), "test-%s-%s", NUMBER(request), r->node);
    (void)snprintf(ret->kind, sizeof(ret->kind), "test");
    SAY(&t,
        "test message from %s\n\nSomebody has run ocf-aws notify --test. No action is needed.\n",
        "%s からのテストメッセージ\n\nocf-aws notify --test による送信です。対応は不要です。\n",
        r->node);
    compose(r, buf_str(&t.text), ret);
    buf_done(&t.text);
}
