/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Turn what was collected about a service into an event: its kind, times, cause and steps. */
#include "cluster/resources.h"
#include "history/observe.h"

#include <sys/param.h>

constexpr int STEPS_MAX = 24;

/* `pcs resource restart` disables a resource, and enables it again when it has stopped. */
constexpr int RESTART_MS = 15000;

constexpr int VERB_MS = 120000;

/* A node that is cut off, or cannot stop a resource, serves its clients until it is fenced. */
#define HAS_KNOWN_BEGINNING "self::*[@timed][@silence > 0 or cause/@action='stop']"

struct account {
    const struct cib *cib; /* at the end */
    const struct service *s;
    const struct xml_node *service;
    const struct xml_node *open;
    const struct xml_node **ops; /* in the order of time */
    const char *from;
    const char *to;
    const char *tried;  /* another node on which a start was attempted, or "" */
    const char *key;    /* of the last action, which all nodes know by that key */
    const char *outage; /* how exact it is; "" if it is unknown */
    const struct xml_node *cause;
    bool is_accident;
    uint64_t began_ms;
    uint64_t ended_ms;
};

static bool
is_start(const struct xml_node *op)
{
    return cib_is(op, "name", "start") || cib_is(op, "name", "promote");
}

static int
by_time(const void *one, const void *other)
{
    const struct xml_node *ops[] = {*(const struct xml_node *const *)one,
                                    *(const struct xml_node *const *)other};
    uint64_t keys[2][4];

    for (size_t i = 0; i < 2; i++) {
        bool is_monitor = cib_is(ops[i], "name", "monitor");

        keys[i][0] = cib_number(ops[i], "second");
        keys[i][1] = is_monitor ? 0 : cib_number(ops[i], "after") + 1;
        keys[i][2] = is_start(ops[i]);
        keys[i][3] = cib_number(ops[i], "call");
    }
    for (size_t k = 0; k < ARRAY_LEN(keys[0]); k++) {
        if (keys[0][k] != keys[1][k]) {
            return keys[0][k] < keys[1][k] ? -1 : 1;
        }
    }
    return 0;
}

/*
 * The CIB has the duration of an action in milliseconds, but only the second of its beginning.
 * Within that second, it began after its transition did, and after the action or fencing before it.
 */
static void
time_actions(struct account *a, uint64_t now_ms)
{
    uint64_t end_ms = 0;
    size_t n = 0;

    while (a->ops[n] != nullptr) {
        n++;
    }
    qsort((void *)a->ops, n, sizeof(const struct xml_node *), by_time);
    a->began_ms = a->ended_ms = now_ms;
    for (size_t i = 0; i < n; i++) {
        const struct xml_node *op = a->ops[i];
        uint64_t second_ms = cib_number(op, "second") * MS_PER_S;
        const struct xml_node *trouble =
            is_start(op) ? xml_select(a->open, "trouble[floor(@fenced div 1000) = %s]",
                                      NUMBER(cib_number(op, "second")))
                         : nullptr;
        uint64_t after_ms = MAX(cib_number(op, "after"), cib_number(trouble, "fenced"));
        uint64_t earliest_ms = MAX(end_ms, after_ms);
        uint64_t begin_ms = MIN(MAX(earliest_ms, second_ms), second_ms + MS_PER_S - 1);

        end_ms = MAX(end_ms, begin_ms + cib_number(op, "ms"));
        if (i == 0) {
            /* After such a monitor, the service may have served until the cluster acted. */
            a->began_ms = cib_is(op, "inconclusive", "1") ? cib_number(op, "after") : begin_ms;
        } else {
            a->began_ms = MIN(a->began_ms, begin_ms);
        }
        if (a->to[0] == '\0' || (is_start(op) && cib_is(op, "node", a->to))) {
            a->ended_ms = end_ms;
            a->key = cib_attribute(op, "key");
        } else if (!cib_is(op, "node", a->from) && !cib_is(op, "node", a->to)) {
            a->tried = cib_attribute(op, "node");
        }
    }
}

/* A reason that was there is the cause only if it can have had this effect. */
static bool
explains(const struct account *a, const struct xml_node *cause)
{
    bool has_left = strcmp(a->from, a->to) != 0 || a->tried[0] != '\0';

    if (cib_is(cause, "id", "parameters")) {
        return !has_left;
    }
    /* A move that is cleared during the stop ends where it began. */
    if (!has_left &&
        xml_select(cause, "self::*[@id='moved' or @id='constraint' or @id='some-command']") !=
            nullptr) {
        return xml_select(a->cib->root, "constraints/*[@id='%s']",
                          cib_attribute(cause, "subject")) == nullptr;
    }
    return cib_is(cause, "towards", "") || cib_is(cause, "towards", a->to) ||
           cib_is(cause, "towards", a->tried);
}

/* Find the cause and the beginning of an event in which the service itself has not failed. */
static void
find_reason(struct account *a, bool has_stop)
{
    const struct xml_node *intent = xml_find(a->open, "cause");
    uint64_t decided_ms = cib_number(a->open, "decided");

    a->cause = explains(a, intent) ? intent : nullptr;
    if (a->cause == nullptr && (has_stop || (decided_ms > 0 && strcmp(a->from, a->to) == 0))) {
        a->cause = causes_add_dependency(
            a->cib, a->s, a->service, decided_ms > 0 ? MIN(decided_ms, a->began_ms) : a->began_ms,
            a->ended_ms);
    }
    a->is_accident = cib_is(a->cause, "id", "no-quorum") || (a->cause == nullptr && !has_stop);
    a->outage = has_stop ? "about" : "";
    /* In a restart, the record of the start replaces that of the stop. */
    if (!has_stop && decided_ms > 0 &&
        (cib_is(a->cause, "id", "parameters") || cib_is(a->cause, "id", "dependency"))) {
        a->began_ms = MIN(a->began_ms, decided_ms);
        a->outage = "about";
    }
}

/* The first thing that happened on the old node tells the cause, and when the outage began. */
static void
find_beginning(struct account *a)
{
    const struct xml_node *trouble = xml_select(a->open, "trouble[@node='%s']", a->from);
    const struct xml_node *first = a->ops[0];
    uint64_t silent_ms = cib_number(trouble, "at") - cib_number(trouble, "silence");
    bool has_stop = first != nullptr && !is_start(first) && cib_is(first, "node", a->from);

    if (trouble != nullptr && silent_ms < a->began_ms &&
        (!has_stop || cib_number(trouble, "silence") > 0)) {
        a->cause = xml_find(trouble, "cause");
        a->is_accident = true;
        a->began_ms = silent_ms;
        a->outage = xml_select(trouble, HAS_KNOWN_BEGINNING) != nullptr ? "at-most" : "";
    } else if (has_stop && cib_is(first, "name", "monitor")) {
        a->cause = xml_first(first);
        a->is_accident = true;
        a->outage = "at-least";
    } else {
        find_reason(a, has_stop);
    }
    if (a->from[0] == '\0' || a->to[0] == '\0' || a->key[0] == '\0') {
        a->outage = "";
    }
}

static const char *
kind_of(const struct account *a)
{
    if (a->from[0] == '\0' || a->to[0] == '\0') {
        return a->to[0] == '\0' ? "stop" : "start";
    }
    if (strcmp(a->from, a->to) == 0 && a->tried[0] == '\0') {
        return "restart";
    }
    return a->is_accident ? "failover" : "switchover";
}

static bool
is_work_of(const struct account *a, const struct xml_node *verb)
{
    if ((a->is_accident && a->cause != nullptr) || cib_is(a->cause, "id", "moved") ||
        cib_is(a->cause, "id", "health")) {
        return false;
    }
    if (cib_is(verb, "name", "drain") || cib_is(verb, "name", "undrain")) {
        return !cib_is(a->cause, "id", "disabled") &&
               cib_is(verb, "subject", cib_is(verb, "name", "drain") ? a->from : a->to) &&
               (cib_is(verb, "name", "drain") || !cib_is(a->cause, "id", "standby"));
    }
    if (!cib_is(verb, "subject", "") &&
        !cib_is(verb, "subject", cib_attribute(a->service, "name"))) {
        return false;
    }
    if (cib_is(verb, "name", "switchover") || cib_is(verb, "name", HISTORY_NO_ANSWER)) {
        return a->from[0] != '\0' && a->to[0] != '\0' &&
               (a->cause == nullptr || cib_is(a->cause, "id", "constraint") ||
                cib_is(a->cause, "id", "dependency") || cib_is(a->cause, "id", "some-command"));
    }
    return cib_is(verb, "name", kind_of(a));
}

static const struct xml_node *
find_verb(const struct account *a, const struct xml_node *verbs)
{
    const struct xml_node *found = nullptr;

    for (const struct xml_node *verb = xml_first(verbs); verb != nullptr; verb = xml_next(verb)) {
        uint64_t at_ms = cib_number(verb, "at");

        if (at_ms > cib_number(a->service, "verb") && at_ms + VERB_MS > a->began_ms &&
            at_ms < a->began_ms + (found == nullptr ? MS_PER_S : 0) && is_work_of(a, verb)) {
            found = verb;
        }
    }
    return found;
}

static void
add_setback(const struct account *a, const struct xml_node *cause, const struct xml_node *event)
{
    if (cause != nullptr && cause != a->cause && xml_find(event, "setback") == nullptr) {
        (void)xml_insert_copy(xml_add_element(event, "setback"), nullptr, cause);
    }
}

/* The attempts of an action on a node add up to one step. */
static void
add_action(const struct xml_node *op, const struct xml_node *event)
{
    const char *name = cib_attribute(op, "name");
    const char *resource = cib_attribute(op, "resource");
    const char *node = cib_attribute(op, "node");
    const struct xml_node *step =
        xml_select(event, "step[@name='%s'][@resource='%s'][@node='%s']", name, resource, node);

    if (step == nullptr && xml_select(event, "step[%d]", STEPS_MAX) == nullptr) {
        step = RECORD_ADD(event, "step", "name", name, "resource", resource, "node", node);
    }
    RECORD_SET(step, "ms", NUMBER(cib_number(step, "ms") + cib_number(op, "ms")));
}

static void
add_steps(const struct account *a, const struct xml_node *event)
{
    OCF_FREE const struct xml_node **troubles = xml_select_all(a->open, "trouble");
    const struct xml_node **next = troubles;

    for (const struct xml_node **op = a->ops; *op != nullptr; op++) {
        for (; *next != nullptr && is_start(*op) &&
               cib_number(*next, "at") / MS_PER_S <= cib_number(*op, "second");
             next++) {
            add_setback(a, xml_find(*next, "cause"), event);
            troubles_add_steps(*next, event);
        }
        if (!cib_is(*op, "ms", "")) {
            add_setback(a, xml_first(*op), event);
            add_action(*op, event);
        }
    }
}

/* Return a resource that has acted, if the one for which the service is named has not; else "". */
static const char *
part_of(const struct account *a)
{
    const char *part = "";

    for (const struct xml_node **op = a->ops; *op != nullptr; op++) {
        part = resource_id(resource_top(resource_find(a->cib, cib_attribute(*op, "resource"))));
        if (strcmp(part, a->s->id) == 0) {
            return "";
        }
    }
    return part;
}

bool
account_add(const struct service *s, const struct xml_node *service, const char *to,
            const struct sight *now)
{
    OCF_FREE const struct xml_node **ops = xml_select_all(service, "open/op[@second > 0]");
    struct account a = {.cib = now->cib,
                        .s = s,
                        .service = service,
                        .open = xml_find(service, "open"),
                        .ops = ops,
                        .from = cib_attribute(service, "node"),
                        .to = to,
                        .tried = "",
                        .key = ""};
    const struct xml_node *verb = nullptr;
    const struct xml_node *event = nullptr;

    time_actions(&a, now->at_ms);
    find_beginning(&a);
    verb = find_verb(&a, now->verbs);
    if (to[0] == '\0' && verb == nullptr && ops[0] != nullptr &&
        now->at_ms < a.ended_ms + RESTART_MS) {
        return false;
    }
    event = RECORD_ADD(
        xml_parent(xml_parent(service)), "event", "id",
        RECORD_ID(resource_id(service), to, a.key[0] != '\0' ? a.key : NUMBER(now->at_ms)), "kind",
        kind_of(&a), "service", cib_attribute(service, "name"), "from", a.from, "to", to, "tried",
        a.tried, "began", NUMBER(MIN(a.began_ms, a.ended_ms)), "ended", NUMBER(a.ended_ms),
        "outage", a.outage, "part", part_of(&a));
    if (cib_is(verb, "name", HISTORY_NO_ANSWER)) {
        RECORD_ADD(event, "cause", "id", HISTORY_NO_ANSWER, "node", a.from);
        RECORD_SET(event, "outage", "at-least");
        RECORD_SET(service, "verb", cib_attribute(verb, "at"));
    } else if (verb != nullptr) {
        RECORD_ADD(event, "cause", "id", "command", "action", cib_attribute(verb, "name"), "node",
                   cib_attribute(verb, "on"), "user", cib_attribute(verb, "user"));
        RECORD_SET(service, "verb", cib_attribute(verb, "at"));
    } else if (a.from[0] == '\0') {
        RECORD_ADD(event, "cause", "id", "enabled");
    } else if (a.cause != nullptr) {
        (void)xml_insert_copy(event, nullptr, a.cause);
    }
    add_steps(&a, event);
    return true;
}
