/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read the events that AWS has announced in the instance metadata, and find the most urgent one.
 * instance-health.c decides how to react to that event.
 */
#include "events.h"

#include "base/json.h"

#include <stdio.h>
#include <time.h>

#define SEPARATORS " ,\t\n"

static const struct {
    const char *name;
    const char *path;
} kinds_table[EVENT_KINDS] = {
    [EVENT_SPOT] = {"spot", "meta-data/spot/instance-action"},
    [EVENT_MAINTENANCE] = {"maintenance", "meta-data/events/maintenance/scheduled"},
    [EVENT_AUTOSCALING] = {"autoscaling", "meta-data/autoscaling/target-lifecycle-state"},
    [EVENT_REBALANCE] = {"rebalance", "meta-data/events/recommendations/rebalance"},
};

int
events_parse_kinds(const char *text, unsigned *ret, struct err *e)
{
    *ret = 0;
    for (text += strspn(text, SEPARATORS); *text != '\0'; text += strspn(text, SEPARATORS)) {
        size_t len = strcspn(text, SEPARATORS);
        size_t i = 0;

        while (i < EVENT_KINDS && (strlen(kinds_table[i].name) != len ||
                                   strncmp(kinds_table[i].name, text, len) != 0)) {
            i++;
        }
        if (i == EVENT_KINDS) {
            return err_set(e, ERR_PARAM,
                           "events=\"%.*s\": allowed is spot, maintenance, autoscaling, rebalance",
                           len > 60 ? 60 : (int)len, text);
        }
        *ret |= 1U << i;
        text += len;
    }
    return 0;
}

/* Store an event in `ret` if it is more urgent than the event that `ret` already holds. */
static void OCF_PRINTF(3, 4)
    keep_if_urgent(struct event *ret, enum event_urgency urgency, const char *format, ...)
{
    va_list args;

    if (urgency > ret->urgency) {
        ret->urgency = urgency;
        va_start(args, format);
        (void)vsnprintf(ret->text, sizeof(ret->text), format, args);
        va_end(args);
    }
}

/*
 * Call keep_if_urgent() for an event that has a time. If the time cannot be parsed, treat the event
 * as due, because it is safer to move the services too early than too late.
 */
static void
keep_timed(struct event *ret, const char *kind, const char *action, const char *time,
           const char *time_format, int64_t due_s)
{
    struct tm tm = {};
    bool is_later = strptime(time, time_format, &tm) != nullptr && timegm(&tm) > due_s;

    keep_if_urgent(ret, is_later ? EVENT_LATER : EVENT_DUE, "%s %s at %s", kind, action, time);
}

static const char *
field(const struct json_object *j, const char *key)
{
    const char *text = json_string(j, key);

    return text == nullptr ? "unknown" : text;
}

/*
 * Read the list of scheduled events:
 *
 * [{"Code": "system-reboot", "NotBefore": "21 Jan 2027 09:00:43 GMT", "State": "active", ...}, ...]
 *
 * Completed and cancelled events stay in the list for some time.
 */
static void
read_maintenance(const struct json_object *list, int64_t due_s, struct event *ret)
{
    const struct json_object *j = nullptr;

    for (size_t i = 0; (j = json_at(list, i)) != nullptr; i++) {
        const char *state = json_string(j, "State");

        if (state == nullptr || strcmp(state, "active") == 0) {
            keep_timed(ret, "maintenance", field(j, "Code"), field(j, "NotBefore"),
                       "%d %b %Y %H:%M:%S", due_s);
        }
    }
}

/*
 * Parse the metadata value for one kind of event. An event is due if its time is `due_s` or
 * earlier.
 */
static int
read_event(size_t kind, const struct buf *value, int64_t due_s, struct event *ret, struct err *e)
{
    /*
     * The Auto Scaling lifecycle states in which an instance stops running. Standby and Detached
     * are not listed, because the instance keeps running in those states.
     */
    static const char *const leaving[] = {"Terminated", "Warmed:Stopped", "Warmed:Hibernated",
                                          "Warmed:Terminated"};
    OCF_JSON struct json_object *j = nullptr;

    if (kind == EVENT_SPOT) { /* {"action": "terminate", "time": "2027-01-21T08:22:00Z"} */
        TRY(json_parse(buf_str(value), value->len, JSON_OBJECT, &j, e));
        keep_timed(ret, "spot", field(j, "action"), field(j, "time"), "%Y-%m-%dT%H:%M:%SZ", due_s);
    } else if (kind == EVENT_MAINTENANCE) {
        TRY(json_parse(buf_str(value), value->len, JSON_ARRAY, &j, e));
        read_maintenance(j, due_s, ret);
    } else if (kind == EVENT_REBALANCE) {
        keep_if_urgent(ret, EVENT_RECOMMENDED, "rebalance recommended");
    } else {
        for (size_t i = 0; i < ARRAY_LEN(leaving); i++) {
            if (strcmp(buf_str(value), leaving[i]) == 0) {
                keep_if_urgent(ret, EVENT_DUE, "autoscaling %s", leaving[i]);
            }
        }
    }
    return 0;
}

int
events_read(struct ec2_instance *node, unsigned kinds, uint64_t lead_ms, struct deadline d,
            struct event *ret, struct err *e)
{
    int64_t due_s = deadline_wall_s(d) + (int64_t)(lead_ms / MS_PER_S);
    struct imds_item items[EVENT_KINDS] = {{}};
    size_t kind_of[EVENT_KINDS] = {};
    size_t n = 0;
    int rc = 0;

    *ret = (struct event){};
    for (size_t kind = 0; kind < EVENT_KINDS; kind++) {
        if ((kinds & 1U << kind) != 0) {
            kind_of[n] = kind;
            items[n++].path = kinds_table[kind].path;
        }
    }
    (void)!imds_get(&node->imds, items, n, d); /* errors are checked per item below */
    for (size_t i = 0; i < n; i++) {
        struct err *error = &items[i].error;

        if (error->code == 0 && read_event(kind_of[i], &items[i].value, due_s, ret, error) < 0) {
            (void)err_prefix(error, "metadata service: %s", items[i].path);
        }
        if (rc == 0 && error->code < 0 && error->code != -ERR_NOT_FOUND) {
            *e = *error;
            rc = error->code;
        }
    }
    imds_items_done(items, n);
    return rc;
}
