/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "history/record.h"
#include "notify/notify.h"

constexpr uint64_t MINUTE_MS = 60000;

/* A letter is a minute. The delay is 3 minutes, or 8 during planned work. */
static void
watch_sample_reports_only_what_lasts(void **)
{
    static const char conditions[] = "opwc";
    static const struct {
        const char *samples;
        const char *levels;
    } cases[] = {
        {"ooccwooo", ".O......"},
        {"ooccccccwooo", ".O...C....O."},
        {"oowwwwowwwwoo", ".O...W......O"},
        {"oowwwwccccwwww", ".O...W...C...W"},
        {"oowcwcwcwc", ".O...C...."},
        {"ooppppppwwoo", ".O.........."},
        {"oopppppppppoo", ".O........W.O"},
        {"ooppcccc", ".O.....C"},
        {"cccc", "...C"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct watch w = {};
        char levels[32] = "";

        for (size_t k = 0; cases[i].samples[k] != '\0'; k++) {
            enum condition now = strchr(conditions, cases[i].samples[k]) - conditions;

            levels[k] = watch_sample(&w, now, (k + 1) * MINUTE_MS, 3 * MINUTE_MS, 8 * MINUTE_MS)
                            ? "OWC"[w.level]
                            : '.';
        }
        assert_string_equal(levels, cases[i].levels);
    }
}

static void
ledger_merge_any_order_gives_the_newest_of_each_series(void **)
{
    static const char *const copies[] = {"e00000001:old a00000001:x", "a00000002:y a00000003:z",
                                         "a00000003:w a00000003:z",
                                         " a a1:short a00000009 a00000009:\n a000000009:long"};

    for (size_t first = 0; first < ARRAY_LEN(copies); first++) {
        OCF_CLEANUP(ledger_done) struct ledger l = {.max = 2};
        OCF_BUF struct buf text = BUF_INIT(1000);

        for (size_t i = 0; i < ARRAY_LEN(copies); i++) {
            ledger_merge(&l, copies[(first + i) % ARRAY_LEN(copies)]);
        }
        ledger_append(&l, 'e', "new");
        ledger_write(&l, &text);
        assert_string_equal(buf_str(&text), "a00000003:w a00000003:z e00000001:old e00000002:new");
    }
}

static void
notification_of_alarm_is_plain_text_without_secrets(void **)
{
    static const char xml[] =
        "<cib><configuration><crm_config><cluster_property_set>"
        "<nvpair name='cluster-name' value='%s$(id)'/><nvpair name='db_password' value='hunter2'/>"
        "</cluster_property_set></crm_config><nodes/><resources/></configuration><status/></cib>";
    OCF_CLEANUP(ledger_done) struct ledger alarms = ALARMS_INIT;
    OCF_CIB struct cib c = {};
    struct notification n;

    assert_int_equal(cib_parse(xml, strlen(xml), &c, nullptr), 0);
    assert_true(alarms_end_with(&alarms, STATUS_OK));
    ledger_merge(&alarms, "a00000007:critical,%E7%95%B0%1B%FF%0Ahunter2%20%2");
    assert_true(alarms_end_with(&alarms, STATUS_CRITICAL));
    notification_of_alarm(&(struct round){.cib = &c}, &alarms, 0, &n);
    assert_string_equal(n.subject, "[%s$(id)] \u7570 ?");
    assert_string_equal(n.text, "[%s$(id)] \u7570 ?\n**** %2\nID: critical-7\n");
}

/* Two nodes that share a ledger. */
struct cluster {
    struct cib cib;
    struct ledger alarms;
    struct watch nodes[2];
    uint64_t now_ms;
};

static int
open_cluster(void **state)
{
    static const char xml[] = "<cib><configuration><crm_config/><nodes/><resources/>"
                              "</configuration><status/></cib>";
    struct cluster *c = NEW(struct cluster, 1);

    *state = c;
    c->alarms = ALARMS_INIT;
    return cib_parse(xml, strlen(xml), &c->cib, nullptr);
}

static int
close_cluster(void **state)
{
    struct cluster *c = *state;

    cib_done(&c->cib);
    ledger_done(&c->alarms);
    free(c);
    return 0;
}

/* A letter is a problem of the resource with that name: a warning, or an error if it is a capital.
 * A dot is planned work. */
static void
show(struct cluster *c, size_t node, const char *problems)
{
    const struct snapshot s = {.at_s = 1};
    OCF_OVERVIEW struct overview o = {.snapshot = &s, .cib = &c->cib};

    for (const char *p = problems; *p != '\0'; p++) {
        const char name[] = {*p, '\0'};

        if (*p == '.') {
            FINDING(&o.findings, "node-in-standby", "node", "n2");
        } else if (*p < 'a') {
            FINDING(&o.findings, "service-down", "resource", name);
        } else {
            FINDING(&o.findings, "started-outside-cluster", "resource", name);
        }
    }
    (void)watch_overview(&c->nodes[node], &c->alarms, &(struct round){.cib = &c->cib, .node = "n1"},
                         &o, c->now_ms);
}

/* Let each node see its problems for some minutes. Returns the number of new alarms. */
static size_t
pass_apart(struct cluster *c, unsigned minutes, const char *on_first, const char *on_second)
{
    size_t before = c->alarms.n;

    while (minutes-- > 0) {
        c->now_ms += MINUTE_MS;
        show(c, 0, on_first);
        show(c, 1, on_second);
    }
    return c->alarms.n - before;
}

static size_t
pass(struct cluster *c, unsigned minutes, const char *problems)
{
    return pass_apart(c, minutes, problems, problems);
}

static const struct notification *
message(const struct cluster *c, size_t i)
{
    static struct notification n;

    assert_true(i < c->alarms.n);
    notification_of_alarm(&(struct round){.cib = &c->cib}, &c->alarms, i, &n);
    return &n;
}

static void
subject_of_a_warning_names_the_problem(void **state)
{
    struct cluster *c = *state;

    assert_int_equal(pass(c, 4, "a"), 1);
    assert_begins(message(c, 0)->subject, "[ocf-aws] WARNING: a was started by hand");
    assert_non_null(strstr(message(c, 0)->text, "To do: "));
}

static void
further_problem_is_sent_once_if_it_lasts(void **state)
{
    struct cluster *c = *state;

    assert_int_equal(pass(c, 10, "a"), 1);
    assert_int_equal(pass(c, 3, "ab") + pass(c, 1, "a") + pass(c, 3, "ab"), 0);
    assert_int_equal(pass(c, 100, "ab"), 1);
    assert_string_equal(message(c, 1)->id, "warning-2");
    assert_begins(message(c, 1)->subject, "[ocf-aws] WARNING: b was started by hand");
    assert_non_null(strstr(message(c, 1)->text, "ocf-aws status\n\nID: "));

    /* A node that has restarted repeats nothing. */
    c->nodes[0] = (struct watch){};
    assert_int_equal(pass(c, 10, "ab"), 0);

    assert_int_equal(pass(c, 10, "Aab"), 1);
    assert_int_equal(pass(c, 10, "Aabc"), 0);
    assert_int_equal(pass(c, 10, "ABabc"), 1);
    assert_begins(message(c, 3)->subject, "[ocf-aws] CRITICAL: B does not run");
}

static void
returning_problem_is_new_after_an_hour_or_a_recovery(void **state)
{
    struct cluster *c = *state;

    assert_int_equal(pass(c, 10, "a") + pass(c, 10, "ab"), 2);
    for (int i = 0; i < 20; i++) {
        assert_int_equal(pass(c, 10, "a") + pass(c, 10, "ab"), 0);
    }
    assert_int_equal(pass(c, 61, "a") + pass(c, 10, "ab"), 1);
    assert_int_equal(pass(c, 2, "") + pass(c, 10, "a") + pass(c, 10, "ab"), 3);
}

static void
further_warning_waits_during_planned_work(void **state)
{
    struct cluster *c = *state;

    assert_int_equal(pass(c, 10, "a"), 1);
    assert_int_equal(pass(c, 60, "a.b"), 0);
    assert_int_equal(pass(c, 60, "a.b"), 1);
}

static void
nodes_that_disagree_fall_silent(void **state)
{
    struct cluster *c = *state;

    assert_int_equal(pass_apart(c, 500, "a", "b"), 2);
    assert_int_equal(pass_apart(c, 500, "a", ""), 1);
    assert_int_equal(pass_apart(c, 500, "ac", "B"), 2);
}

static void
alarm_that_has_a_successor_is_marked_as_late(void **state)
{
    struct cluster *c = *state;

    ledger_merge(&c->alarms, "a00000001:critical,one a00000001:critical,twin");
    assert_string_equal(message(c, 0)->subject, "[ocf-aws] one");
    ledger_merge(&c->alarms, "a00000002:recovery,two");
    assert_string_equal(message(c, 0)->subject, "[ocf-aws] (late) one");
    assert_string_equal(message(c, 2)->subject, "[ocf-aws] two");
}

static void
advice_in_the_cause_of_an_event_is_marked_as_past(void **state)
{
    static const char xml[] =
        "<history><event id='a' kind='restart' service='web' from='n1' to='n1'>"
        "<cause id='action-failed' detail='no route; add it'/>"
        "<setback><cause id='action-failed' detail='timed out'/></setback></event></history>";
    const struct cluster *c = *state;
    OCF_HISTORY struct history h = {};
    struct notification n;

    assert_int_equal(record_merge(&h, xml, nullptr), 0);
    notification_of_event(&(struct round){.cib = &c->cib}, h.events, &n);
    assert_non_null(strstr(n.text, ": no route; add it (reported at that time; "));
    assert_non_null(strstr(n.text, ": timed out\n"));
}

#define IN_CLUSTER(name) cmocka_unit_test_setup_teardown(name, open_cluster, close_cluster)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(watch_sample_reports_only_what_lasts),
        cmocka_unit_test(ledger_merge_any_order_gives_the_newest_of_each_series),
        cmocka_unit_test(notification_of_alarm_is_plain_text_without_secrets),
        IN_CLUSTER(subject_of_a_warning_names_the_problem),
        IN_CLUSTER(further_problem_is_sent_once_if_it_lasts),
        IN_CLUSTER(returning_problem_is_new_after_an_hour_or_a_recovery),
        IN_CLUSTER(further_warning_waits_during_planned_work),
        IN_CLUSTER(nodes_that_disagree_fall_silent),
        IN_CLUSTER(alarm_that_has_a_successor_is_marked_as_late),
        IN_CLUSTER(advice_in_the_cause_of_an_event_is_marked_as_past),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
