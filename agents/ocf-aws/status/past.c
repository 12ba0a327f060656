/* SPDX-License-Identifier: GPL-2.0-or-later */
/* `ocf-aws history`, and the history in other views. */
#include "status/past.h"

#include "base/json_text.h"
#include "base/moment.h"
#include "cli/commands.h"
#include "history/observe.h"

constexpr int HISTORY_MS = 15000;

void
past_read(const char *report, struct deadline d, struct past *ret)
{
    const char *line = report == nullptr ? nullptr : strstr(report, "\n<history>");
    struct err e = {};
    int rc = 0;

    if (report == nullptr) {
        rc = history_read(d, &ret->history, &e);
    } else if (line != nullptr) {
        OCF_FREE char *text = must_have(strndup(line + 1, strcspn(line + 1, "\n")));

        rc = record_merge(&ret->history, text, &e);
    }
    ret->unread = rc < 0 ? e : (struct err){};
}

void
past_done(struct past *p)
{
    history_done(&p->history);
}

/* Return the event to show before `later`, which is nullptr at first; nullptr after the oldest. */
static const struct history_event *
previous(const struct past *p, const struct history_event *later)
{
    for (size_t i = later == nullptr ? p->history.n : (size_t)(later - p->history.events); i > 0;
         i--) {
        const struct history_event *event = &p->history.events[i - 1];

        if (event->ended_ms >= p->since_ms && (p->service == nullptr || event->service[0] == '\0' ||
                                               strcmp(event->service, p->service) == 0)) {
            return event;
        }
    }
    return nullptr;
}

static void
add_unread(const struct terminal *t, const struct past *p, struct buf *ret)
{
    BUF_CAT(ret, terminal_say(t, "The history cannot be read: ", "履歴を読み取れません: "),
            p->unread.text);
}

void
past_view_all(struct terminal *t, const struct past *p)
{
    if (p->unread.code != 0) {
        add_unread(t, p, &t->text);
        buf_adds(&t->text, "\n");
    } else if (previous(p, nullptr) == nullptr && p->since_ms > 0) {
        SAY(t, "No event is recorded since that time.\n",
            "その時点以降のイベントは記録されていません。\n");
    } else if (previous(p, nullptr) == nullptr) {
        buf_adds(&t->text,
                 terminal_say(t, "No event is recorded.\n", "記録されたイベントはありません。\n"));
    }
    for (const struct history_event *event = nullptr; (event = previous(p, event)) != nullptr;) {
        history_text(event, t->language, &t->text);
    }
}

void
past_view_last(struct terminal *t, const struct past *p)
{
    const struct history_event *event = previous(p, nullptr);

    if (p->unread.code != 0) {
        buf_adds(&t->text, "\n");
        past_view_all(t, p);
    } else if (event != nullptr) {
        buf_adds(&t->text, terminal_say(t, "\nLast event: ", "\n最後のイベント: "));
        finding_time_text((int64_t)(event->began_ms / MS_PER_S), &t->text);
        buf_adds(&t->text, " ");
        history_headline(event, t->language, &t->text);
        buf_adds(&t->text,
                 terminal_say(t, " (see ocf-aws history)\n", " (詳細は ocf-aws history)\n"));
    }
}

void
past_view_last_json(struct terminal *t, const struct past *p)
{
    const struct history_event *event = previous(p, nullptr);

    json_add_text(&t->text, "history_error", p->unread.text);
    json_add_key(&t->text, "last_event");
    if (event == nullptr) {
        buf_adds(&t->text, "null");
    } else {
        history_json(event, t->language, &t->text);
    }
}

/* The state stays out: its digest of the parameters would let a reader guess a password. */
void
past_view_record(struct terminal *t, const struct past *p)
{
    buf_adds(&t->text, "<history>");
    for (size_t i = 0; i < p->history.n; i++) {
        (void)xml_write(p->history.events[i].element, &t->text);
    }
    buf_adds(&t->text, "</history>\n");
}

/* --- the command --- */

/* Return the <service> elements with an event that is under way, or has just ended. Free the array.
 */
static const struct xml_node **
find_unrecorded(struct past *p, const struct cib *c, struct deadline d)
{
    const struct xml_node *state = xml_find(record_root(&p->history), "state");
    const struct sight now = {.cib = c, .at_ms = (uint64_t)deadline_wall_s(d) * MS_PER_S};

    if (state != nullptr && c->status != nullptr) {
        observe_cib(state, &now);
    }
    return xml_select_all(
        state,
        "service[open/@since or open/trouble or @name=/*/event[position() > %zu]/@service]"
        "[%s() or @name='%s']",
        p->history.n, p->service == nullptr ? "true" : "false",
        p->service == nullptr ? "" : p->service);
}

static void
show_json(struct terminal *t, const struct past *p, const struct xml_node **unrecorded,
          bool is_recording)
{
    BUF_CAT(&t->text, "{\"recording\": ", is_recording ? "true" : "false");
    json_begin(&t->text, "pending", "[");
    for (; *unrecorded != nullptr; unrecorded++) {
        json_separate(&t->text);
        json_add_quoted(&t->text, cib_attribute(*unrecorded, "name"));
    }
    buf_adds(&t->text, "]");
    json_begin(&t->text, "events", "[");
    for (const struct history_event *event = nullptr; (event = previous(p, event)) != nullptr;) {
        json_separate(&t->text);
        history_json(event, t->language, &t->text);
    }
    buf_adds(&t->text, "]}\n");
}

/* A service that was removed still has its events. Returns nullptr for an unknown name. */
static const char *
find_service(const struct history *h, const struct cib *c, const struct services *list,
             const char *name)
{
    const struct service *s = services_containing(c, list, name);

    for (size_t i = 0; i < list->n; i++) {
        s = strcmp(list->items[i].name, name) == 0 ? &list->items[i] : s;
    }
    for (size_t i = 0; s == nullptr && name[0] != '\0' && i < h->n; i++) {
        if (strcmp(h->events[i].service, name) == 0) {
            return name;
        }
    }
    return s == nullptr ? nullptr : s->name;
}

static enum status
run_history(struct terminal *t, const struct call *call)
{
    const struct deadline d = deadline_in(&clock_system, nullptr, HISTORY_MS, -1);
    OCF_CLEANUP(services_done) struct services list = {};
    OCF_FREE const struct xml_node **unrecorded = nullptr;
    OCF_BUF struct buf why = BUF_INIT(FINDING_TEXT_MAX);
    OCF_PAST struct past p = {.service = call->argument};
    OCF_CIB struct cib c = {};
    const char *since = call->option[OPTION_SINCE];
    uint64_t since_s = 0;

    if (since != nullptr && !moment_parse(since, (uint64_t)deadline_wall_s(d), &since_s)) {
        return FAIL(
            t, STATUS_UNKNOWN,
            "--since=\"%s\": allowed is an age, such as 90min, 12h or 7d, or a time, such as "
            "2027-01-31, \"2027-01-31 18:00\" or 2027-01-31T09:00:00Z",
            "--since=\"%s\": 経過時間 (90min、12h、7d など) か、日時 (2027-01-31、\"2027-01-31 "
            "18:00\"、2027-01-31T09:00:00Z など) を指定してください",
            since);
    }
    p.since_ms = since_s * MS_PER_S;
    bool has_cluster = cib_read_all(d, &c, nullptr) == 0;
    bool is_recording = xml_select(c.status, RECORD_KEEPERS) != nullptr;

    past_read(nullptr, d, &p);
    if (p.unread.code != 0) {
        add_unread(t, &p, &why);
        return FAIL(t, STATUS_UNKNOWN, "%s; run this as root on a node of the cluster",
                    "%s。クラスターのノードで root として実行してください", buf_str(&why));
    }
    if (has_cluster && call->argument != nullptr) {
        services_collect(&c, &list);
        p.service = find_service(&p.history, &c, &list, call->argument);
        if (p.service == nullptr) {
            return command_no_service(t, &list, call->argument);
        }
    }
    unrecorded = find_unrecorded(&p, &c, d);
    if (call->option[OPTION_JSON] != nullptr) {
        show_json(t, &p, unrecorded, is_recording);
        return STATUS_OK;
    }
    if (!has_cluster) {
        buf_adds(&t->text,
                 terminal_say(
                     t,
                     "The cluster does not answer on this node, so recent events may be missing.\n",
                     "このノードではクラスターが応答しないため、最近のイベントが欠けている可能性が"
                     "あります。\n"));
    } else if (!is_recording) {
        buf_adds(
            &t->text,
            terminal_say(
                t,
                "Nothing is being recorded, because no node runs instance-health; see ocf-aws "
                "status.\n",
                "instance-health が動作しているノードがないため、現在は記録していません。ocf-aws "
                "status を確認してください。\n"));
    }
    for (size_t i = 0; unrecorded[i] != nullptr; i++) {
        SAY(t,
            "%s has an event that is under way or has just ended; it is listed soon after its "
            "end.\n",
            "%s には進行中または完了直後のイベントがあります。完了後まもなく表示されます。\n",
            cib_attribute(unrecorded[i], "name"));
    }
    past_view_all(t, &p);
    return STATUS_OK;
}

const struct command command_history = {
    .name = "history",
    .argument = {"[SERVICE]", "[サービス]"},
    .summary = {"failovers, switchovers, restarts and fencings, with causes and times",
                "フェイルオーバー、切り替え、再起動、フェンシングの原因と時間を表示する"},
    .options = TAKES(JSON) | TAKES(SINCE),
    .run = run_history,
};
