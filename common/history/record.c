/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Merge copies of the history, and keep it within its limits. */
#include "history/record.h"

#include "base/array.h"
#include "cluster/node_attribute.h"

#include <inttypes.h>
#include <stdio.h>

const struct xml_node *
record_set(const struct xml_node *n, const char *const *pairs)
{
    for (; pairs[0] != nullptr; pairs += 2) {
        if (!cib_is(n, pairs[0], pairs[1])) {
            xml_set_attribute(n, pairs[0], pairs[1]);
        }
    }
    return n;
}

void
record_remove(const struct xml_node *n, const char *path)
{
    OCF_FREE const struct xml_node **all = xml_select_all(n, "%s", path);

    for (size_t i = 0; all[i] != nullptr; i++) {
        xml_remove(all[i]);
    }
}

/* FNV-1a, over the texts with their final NULs. */
const char *
record_id(const char *const *texts, char ret[RECORD_ID_SIZE])
{
    uint64_t hash = 0xcbf29ce484222325;

    for (; *texts != nullptr; texts++) {
        for (size_t i = 0, len = strlen(*texts); i <= len; i++) {
            hash = (hash ^ (unsigned char)(*texts)[i]) * 0x100000001b3;
        }
    }
    (void)snprintf(ret, RECORD_ID_SIZE, "%016" PRIx64, hash);
    return ret;
}

const struct xml_node *
record_root(struct history *h)
{
    static const char empty[] = "<history/>";

    if (h->document == nullptr && xml_parse(empty, strlen(empty), &h->document, nullptr) < 0) {
        no_memory();
    }
    return xml_root(h->document, nullptr);
}

void
history_done(struct history *h)
{
    free(h->events);
    xml_done(&h->document);
    *h = (struct history){};
}

static int
by_end(const void *one, const void *other)
{
    const struct history_event *a = one;
    const struct history_event *b = other;

    if (a->ended_ms != b->ended_ms) {
        return a->ended_ms < b->ended_ms ? -1 : 1;
    }
    return strcmp(a->id, b->id);
}

static bool
is_same(const struct history_event *a, const struct history_event *b)
{
    return strcmp(a->id, b->id) == 0 ||
           (a->ended_ms < b->ended_ms + RECORD_SAME_FENCING_MS &&
            b->ended_ms < a->ended_ms + RECORD_SAME_FENCING_MS && strcmp(a->kind, "fencing") == 0 &&
            strcmp(b->kind, "fencing") == 0 &&
            cib_is(a->element, "from", cib_attribute(b->element, "from")));
}

static int
knowledge_of(const struct history_event *event)
{
    bool has_cause = xml_find(event->element, "cause") != nullptr;
    bool has_reason = xml_select(event->element, RECORD_HAS_REASON) != nullptr;

    return 2 * (has_cause + has_reason) + !cib_is(event->element, "outage", "");
}

/* A recorder that has missed some CIBs knows less, or takes two events for one longer event. */
static bool
is_better(const struct history_event *a, const struct history_event *b)
{
    return strcmp(a->id, b->id) == 0 &&
           (knowledge_of(a) == knowledge_of(b)
                ? a->began_ms > b->began_ms && cib_is(a->element, "outage", "about")
                : knowledge_of(a) > knowledge_of(b));
}

/* Of two accounts of an event, the better or else the first stays. */
static void
list_events(struct history *h)
{
    OCF_FREE const struct xml_node **all = xml_select_all(record_root(h), "event");

    free(OCF_STEAL(h->events));
    h->n = 0;
    for (size_t i = 0; all[i] != nullptr; i++) {
        const struct history_event event = {.id = cib_attribute(all[i], "id"),
                                            .kind = cib_attribute(all[i], "kind"),
                                            .service = cib_attribute(all[i], "service"),
                                            .began_ms = cib_number(all[i], "began"),
                                            .ended_ms = cib_number(all[i], "ended"),
                                            .element = all[i]};
        size_t k = 0;

        while (k < h->n && !is_same(&h->events[k], &event)) {
            k++;
        }
        if (event.began_ms > event.ended_ms || (k < h->n && !is_better(&event, &h->events[k]))) {
            xml_remove(all[i]);
        } else if (k < h->n) {
            xml_remove(h->events[k].element);
            h->events[k] = event;
        } else {
            ARRAY_PUSH(&h->events, &h->n, &event);
        }
    }
}

void
record_tidy(struct history *h)
{
    OCF_BUF struct buf room = BUF_INIT(NODE_DATA_MAX - sizeof("<history></history>"));
    const struct xml_node *state = xml_find(record_root(h), "state");
    const struct xml_node *next = nullptr;
    struct history tidy = {};

    list_events(h);
    if (h->events != nullptr) {
        qsort(h->events, h->n, sizeof(*h->events), by_end);
    }
    if (state != nullptr) {
        (void)xml_write(state, &room);
        next = xml_insert_copy(record_root(&tidy), nullptr, state);
    }
    for (size_t i = 1; h->events != nullptr && i <= h->n && i <= HISTORY_EVENTS_MAX; i++) {
        if (xml_write(h->events[h->n - i].element, &room) == 0) {
            next = xml_insert_copy(record_root(&tidy), next, h->events[h->n - i].element);
        }
    }
    list_events(&tidy);
    history_done(h);
    *h = tidy;
}

int
record_merge(struct history *h, const char *text, struct err *e)
{
    const struct xml_node *root = record_root(h);
    OCF_XML struct xml_document *x = nullptr;

    if (xml_parse(text, strlen(text), &x, nullptr) < 0 || xml_root(x, "history") == nullptr) {
        return err_set(e, ERR_MALFORMED, "a copy of the history is damaged");
    }
    for (const struct xml_node *n = xml_first(xml_root(x, nullptr)); n != nullptr;
         n = xml_next(n)) {
        if (strcmp(xml_name(n), "state") != 0) {
            (void)xml_insert_copy(root, nullptr, n);
        } else if (cib_number(n, "version") > cib_number(xml_find(root, "state"), "version")) {
            record_remove(root, "state");
            (void)xml_insert_copy(root, nullptr, n);
        }
    }
    record_tidy(h);
    return 0;
}
