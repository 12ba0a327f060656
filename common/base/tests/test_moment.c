/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "base/moment.h"

#include <time.h>

/* 2027-01-31 09:00:00 UTC, which is 18:00 in Japan. */
constexpr uint64_t NOW_S = 1801386000;
constexpr uint64_t HOUR_S = 3600;

static uint64_t
seconds_before_now(const char *zone, const char *text)
{
    uint64_t moment = 0;

    assert_int_equal(setenv("TZ", zone, 1), 0);
    tzset();
    return moment_parse(text, NOW_S, &moment) ? NOW_S - moment : UINT64_MAX;
}

static void
moment_parse_an_age(void **)
{
    assert_int_equal(seconds_before_now("UTC0", "90min"), 5400);
    assert_int_equal(seconds_before_now("UTC0", "12H"), 12 * HOUR_S);
    assert_int_equal(seconds_before_now("UTC0", "7d"), HOUR_S * 24 * 7);
    assert_int_equal(seconds_before_now("UTC0", "99999d"), NOW_S);
}

static void
moment_parse_a_local_time(void **)
{
    assert_int_equal(seconds_before_now("JST-9", "2027-01-31"), 18 * HOUR_S);
    assert_int_equal(seconds_before_now("JST-9", "2027-01-31 17:00"), HOUR_S);
    assert_int_equal(seconds_before_now("JST-9", "2027-01-31T17:59:59"), 1);
    assert_int_equal(seconds_before_now("JST-9", "2027-01-31 17:59:58 JST"), 2);
    assert_int_equal(seconds_before_now("AEST-10AEDT,M10.1.0,M4.1.0", "2027-01-31 19:00"), HOUR_S);
}

static void
moment_parse_a_time_with_its_zone(void **)
{
    assert_int_equal(seconds_before_now("JST-9", "2027-01-31T08:00:00Z"), HOUR_S);
    assert_int_equal(seconds_before_now("JST-9", "2027-01-31 08:00:00 UTC"), HOUR_S);
    assert_int_equal(seconds_before_now("UTC0", "2027-01-31T17:00:00+09:00"), HOUR_S);
}

static void
moment_parse_refuses_what_could_be_misread(void **)
{
    static const char *const texts[] = {"",
                                        "d",
                                        "7",
                                        "20270131",
                                        "-1h",
                                        "1.5h",
                                        "yesterday",
                                        "27-01-31",
                                        "2027-02-30",
                                        "2027-01-31 25:00",
                                        "2027-01-31 17:00 JST",
                                        "2027-01-31 5:00 pm"};

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        assert_int_equal(seconds_before_now("UTC0", texts[i]), UINT64_MAX);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(moment_parse_an_age),
        cmocka_unit_test(moment_parse_a_local_time),
        cmocka_unit_test(moment_parse_a_time_with_its_zone),
        cmocka_unit_test(moment_parse_refuses_what_could_be_misread),
    };

    return cmocka_run_group_tests_name("moment", tests, nullptr, nullptr);
}
