/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read from the instance metadata which events AWS has announced to this instance, and find the
 * most urgent one. instance-health.c decides how to react to that event.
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

/* If the time cannot be parsed, treat the event as due: a later move could come too late. */
static enum event_urgency
urgency_at(const char *time, const char *format, int64_t due_s)
{
    struct tm tm = {0};

    return strptime(time, format, &tm) != NULL && timegm(&tm) > due_s ? EVENT_LATER : EVENT_DUE;
}

static const char *
field(const struct json *j, const char *key, const char *otherwise)
{
    const char *text = json_string(j, key);

    return text == NULL ? otherwise : text;
}

/* Parse a Spot interruption notice: {"action": "terminate", "time": "2027-01-21T08:22:00Z"} */
static int
read_spot(const struct buf *value, int64_t due_s, struct event *ret, struct err *e)
{
    OCF_JSON struct json *j = NULL;
    const char *time = NULL;

    TRY(json_parse(buf_str(value), value->len, &j, e));
    time = field(j, "time", "unknown");
    keep_if_urgent(ret, urgency_at(time, "%Y-%m-%dT%H:%M:%SZ", due_s), "spot %s at %s",
                   field(j, "action", "unknown"), time);
    return 0;
}

/*
 * Parse the list of scheduled events:
 *
 * [{"Code": "system-reboot", "NotBefore": "21 Jan 2027 09:00:43 GMT", "State": "active", ...}, ...]
 *
 * Completed and cancelled events stay in the list for some time.
 */
static int
read_maintenance(const struct buf *value, int64_t due_s, struct event *ret, struct err *e)
{
    OCF_JSON struct json *list = NULL;
    const struct json *j = NULL;

    TRY(json_parse_array(buf_str(value), value->len, &list, e));
    for (size_t i = 0; (j = json_at(list, i)) != NULL; i++) {
        const char *time = field(j, "NotBefore", "unknown");

        if (strcmp(field(j, "State", "active"), "active") == 0) {
            keep_if_urgent(ret, urgency_at(time, "%d %b %Y %H:%M:%S", due_s),
                           "maintenance %s at %s", field(j, "Code", "unknown"), time);
        }
    }
    return 0;
}

/*
 * Parse the metadata value for one kind of event. An event is due if its time is `due_s` or
 * earlier.
 */
static int
read_event(size_t kind, const struct buf *value, int64_t due_s, struct event *ret, struct err *e)
{
    /*
     * The Auto Scaling lifecycle states in which an instance stops running. In the states Standby
     * and Detached, the instance keeps running.
     */
    static const char *const leaving[] = {"Terminated", "Warmed:Stopped", "Warmed:Hibernated",
                                          "Warmed:Terminated"};

    if (kind == EVENT_SPOT) {
        return read_spot(value, due_s, ret, e);
    }
    if (kind == EVENT_MAINTENANCE) {
        return read_maintenance(value, due_s, ret, e);
    }
    if (kind == EVENT_REBALANCE) {
        keep_if_urgent(ret, EVENT_RECOMMENDED, "rebalance recommended");
        return 0;
    }
    for (size_t i = 0; i < ARRAY_LEN(leaving); i++) {
        if (strcmp(buf_str(value), leaving[i]) == 0) {
            keep_if_urgent(ret, EVENT_DUE, "autoscaling %s", leaving[i]);
        }
    }
    return 0;
}

int
events_read(struct ec2_instance *node, unsigned kinds, uint64_t lead_ms, struct deadline d,
            struct event *ret, struct err *e)
{
    int64_t due_s = deadline_wall_s(d) + (int64_t)(lead_ms / MS_PER_S);
    struct imds_item items[EVENT_KINDS] = {{0}};
    size_t kind_of[EVENT_KINDS] = {0};
    size_t n = 0;
    int rc = 0;

    *ret = (struct event){0};
    for (size_t kind = 0; kind < EVENT_KINDS; kind++) {
        if ((kinds & 1U << kind) != 0) {
            kind_of[n] = kind;
            items[n++].path = kinds_table[kind].path;
        }
    }
    (void)!imds_get(&node->imds, items, n, d); /* each item has its own error */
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
