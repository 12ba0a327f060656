/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "../events.h"

#define ALL        (1U << EVENT_KINDS) - 1
#define MINUTES(n) ((n) * 60ULL * MS_PER_S)

#define MAINTENANCE(time, state)                                                                   \
    "[{\"NotBefore\": \"" time "\", \"Code\": \"system-reboot\", \"State\": \"" state "\"}]"

/* Read the events of an instance whose metadata has these values; nullptr: 404. */
static int
read_events(struct fake *f, const char *const values[EVENT_KINDS], unsigned kinds,
            struct event *ret, struct err *e)
{
    static const char *const paths[EVENT_KINDS] = {
        [EVENT_SPOT] = "/latest/meta-data/spot/instance-action",
        [EVENT_MAINTENANCE] = "/latest/meta-data/events/maintenance/scheduled",
        [EVENT_AUTOSCALING] = "/latest/meta-data/autoscaling/target-lifecycle-state",
        [EVENT_REBALANCE] = "/latest/meta-data/events/recommendations/rebalance",
    };
    struct ec2_instance node = {.cache = &f->cache};
    int rc = 0;

    imds_init(&node.imds, &f->transport, &f->cache, FAKE_IMDS);
    for (size_t i = 0; i < EVENT_KINDS; i++) {
        if ((kinds & 1U << i) != 0) {
            FAKE_SCRIPT(
                f,
                {.url = paths[i], .status = values[i] == nullptr ? 404 : 200, .answer = values[i]});
        }
    }
    rc = events_read(&node, kinds, MINUTES(5), fake_deadline(f, 5000), ret, e);
    imds_done(&node.imds);
    return rc;
}

/* The test begins on 2026-11-21 at 12:00:00 GMT. */
static void
events_read_finds_the_most_urgent_event(void **state)
{
    static const struct {
        const char *name;
        const char *values[EVENT_KINDS];
        enum event_urgency urgency;
        const char *text;
    } cases[] = {
        {"no event", {nullptr, "[]", "InService", nullptr}, EVENT_NONE, ""},
        {"spot interruption in two minutes",
         {"{\"action\": \"terminate\", \"time\": \"2026-11-21T12:02:00Z\"}", "[]"},
         EVENT_DUE,
         "spot terminate at 2026-11-21T12:02:00Z"},
        {"maintenance tomorrow",
         {nullptr, MAINTENANCE("22 Nov 2026 12:00:00 GMT", "active")},
         EVENT_LATER,
         "maintenance system-reboot at 22 Nov 2026 12:00:00 GMT"},
        {"maintenance in five minutes",
         {nullptr, MAINTENANCE("21 Nov 2026 12:05:00 GMT", "active")},
         EVENT_DUE,
         "maintenance system-reboot at 21 Nov 2026 12:05:00 GMT"},
        {"maintenance is over",
         {nullptr, MAINTENANCE("21 Nov 2026 11:00:00 GMT", "completed")},
         EVENT_NONE,
         ""},
        {"maintenance was cancelled",
         {nullptr, MAINTENANCE("21 Nov 2026 12:05:00 GMT", "canceled")},
         EVENT_NONE,
         ""},
        {"unreadable time",
         {nullptr, MAINTENANCE("soon", "active")},
         EVENT_DUE,
         "maintenance system-reboot at soon"},
        {"Auto Scaling", {nullptr, "[]", "Terminated"}, EVENT_DUE, "autoscaling Terminated"},
        {"Auto Scaling keeps it running", {nullptr, "[]", "Standby"}, EVENT_NONE, ""},
        {"recommendation",
         {nullptr, "[]", nullptr, "{\"noticeTime\": \"2026-11-21T11:59:00Z\"}"},
         EVENT_RECOMMENDED,
         "rebalance recommended"},
        {"recommendation and interruption",
         {"{\"action\": \"stop\", \"time\": \"2026-11-21T12:02:00Z\"}", "[]", nullptr, "{}"},
         EVENT_DUE,
         "spot stop at 2026-11-21T12:02:00Z"},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct event event = {};
        struct err e = {};

        print_message("  %s\n", cases[i].name);
        assert_int_equal(read_events(f, cases[i].values, ALL, &event, &e), 0);
        assert_int_equal(event.urgency, cases[i].urgency);
        assert_string_equal(event.text, cases[i].text);
    }
}

static void
events_read_asks_only_for_the_kinds_that_count(void **state)
{
    static const char *const values[EVENT_KINDS] = {[EVENT_REBALANCE] = "{}"};
    struct fake *f = *state;
    struct event event = {};
    struct err e = {};

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN);
    assert_int_equal(read_events(f, values, 1U << EVENT_SPOT, &event, &e), 0);
    assert_int_equal(event.urgency, EVENT_NONE);
    assert_int_equal(f->n_requests, 2);
}

/* An event that is due counts, even if other kinds could not be read. */
static void
events_read_reports_what_it_could_not_read(void **state)
{
    static const char *const broken[EVENT_KINDS] = {nullptr, "<html>"};
    static const char *const due[EVENT_KINDS] = {nullptr, "<html>", "Terminated"};
    struct fake *f = *state;
    struct event event = {};
    struct err e = {};

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN);
    assert_int_equal(read_events(f, broken, ALL, &event, &e), -ERR_MALFORMED);
    assert_string_equal(e.text, "metadata service: meta-data/events/maintenance/scheduled: answer "
                                "is not a JSON array");
    assert_int_equal(event.urgency, EVENT_NONE);
    assert_int_equal(read_events(f, due, ALL, &event, &e), -ERR_MALFORMED);
    assert_int_equal(event.urgency, EVENT_DUE);
}

static void
events_parse_kinds_refuses_unknown_words(void **)
{
    struct err e = {};
    unsigned kinds = 0;

    assert_int_equal(events_parse_kinds("spot, rebalance", &kinds, &e), 0);
    assert_int_equal(kinds, 1U << EVENT_SPOT | 1U << EVENT_REBALANCE);
    assert_int_equal(events_parse_kinds("spot reboot", &kinds, &e), -ERR_PARAM);
    assert_string_equal(e.text,
                        "events=\"reboot\": allowed is spot, maintenance, autoscaling, rebalance");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        FAKE_TEST(events_read_finds_the_most_urgent_event),
        FAKE_TEST(events_read_asks_only_for_the_kinds_that_count),
        FAKE_TEST(events_read_reports_what_it_could_not_read),
        cmocka_unit_test(events_parse_kinds_refuses_unknown_words),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
