/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "../notify.h"

#define MINUTE_MS 60000ULL

/* A letter is a minute. The delay is 3 minutes, or 8 during planned work. */
static void
watch_sample_reports_only_what_lasts(void **state)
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

    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct watch w = {0};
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
ledger_merge_any_order_gives_the_newest_of_each_series(void **state)
{
    static const char *const copies[] = {"e00000001:old a00000001:x", "a00000002:y a00000003:z",
                                         "a00000003:w a00000003:z",
                                         " a a1:short a00000009 a00000009:\n a000000009:long"};

    (void)state;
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
notification_of_alarm_is_plain_text_without_secrets(void **state)
{
    static const char xml[] =
        "<cib><configuration><crm_config><cluster_property_set>"
        "<nvpair name='cluster-name' value='%s$(id)'/><nvpair name='db_password' value='hunter2'/>"
        "</cluster_property_set></crm_config><nodes/><resources/></configuration><status/></cib>";
    OCF_CLEANUP(ledger_done) struct ledger alarms = ALARMS_INIT;
    OCF_CIB struct cib c = {0};
    struct notification n;

    (void)state;
    assert_int_equal(cib_parse(xml, strlen(xml), &c, NULL), 0);
    assert_true(alarms_end_with(&alarms, STATUS_OK));
    ledger_merge(&alarms, "a00000007:critical,%E7%95%B0%1B%FF%0Ahunter2%20%2");
    assert_true(alarms_end_with(&alarms, STATUS_CRITICAL));
    notification_of_alarm(&(struct round){.cib = &c}, &alarms, 0, &n);
    assert_string_equal(n.subject, "[%s$(id)] \u7570 ?");
    assert_string_equal(n.text, "[%s$(id)] \u7570 ?\n**** %2\nID: critical-7\n");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(watch_sample_reports_only_what_lasts),
        cmocka_unit_test(ledger_merge_any_order_gives_the_newest_of_each_series),
        cmocka_unit_test(notification_of_alarm_is_plain_text_without_secrets),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
