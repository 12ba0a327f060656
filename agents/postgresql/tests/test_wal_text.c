/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The texts that PostgreSQL writes. test_position.c has those of the agent. */
#include "tests/harness.h"

#include "rules/wal_text.h"

static struct wal_memory *memory;

static void
lsn_has_two_halves(void **)
{
    static const struct {
        const char *text;
        uint64_t lsn;
    } cases[] = {{"0/0", 0},
                 {"0/3000148", 0x3000148},
                 {"0/03000148", 0x3000148},
                 {"1A/9F", 0x1A0000009F},
                 {"FFFFFFFF/FFFFFFFF", UINT64_MAX}};

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        uint64_t lsn = 1;

        assert_true(lsn_parse(cases[i].text, &lsn));
        assert_int_equal(lsn, cases[i].lsn);
    }
}

static void
malformed_lsn_is_refused(void **)
{
    static const char *const texts[] = {"",    "/",    "0",    "0/",          "/0",         "0/0/0",
                                        "0/G", "0/-1", " 0/0", "0/100000000", "100000000/0"};

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        uint64_t lsn = 7;

        assert_false(lsn_parse(texts[i], &lsn));
        assert_int_equal(lsn, 7);
    }
}

static void
hex_value_ends_at_its_length_or_with_the_text(void **)
{
    assert_int_equal(hex_value("0000000A000000F9", 8), 10);
    assert_int_equal(hex_value("F9", 8), 0xF9);
}

static void
history_becomes_the_ancestry_with_the_latest_origin_first(void **)
{
    static const char history[] = "# by hand\n"
                                  "1\t0/3000148\tno recovery target specified\n"
                                  "\n"
                                  "3\t1/28\tat restore point \"2 0/0\"\n";
    struct position p = {.timeline = 4, .lsn = 0x100000100};

    assert_true(position_add_history(&p, history, &memory));
    assert_int_equal(p.origin->timeline, 3);
    assert_int_equal(p.origin->lsn, 0x100000028);
    assert_int_equal(p.origin->origin->timeline, 1);
    assert_int_equal(p.origin->origin->lsn, 0x3000148);
    assert_null(p.origin->origin->origin);
}

static void
only_the_first_timeline_needs_no_history(void **)
{
    struct position first = {.timeline = 1};

    assert_true(position_add_history(&first, "", &memory));
    assert_null(first.origin);
    assert_false(position_add_history(&(struct position){.timeline = 2}, "", &memory));
}

static void
damaged_history_is_refused(void **)
{
    static const char *const texts[] = {
        "# nothing\n",           "1", "1\t", "1\t0/", "1\t0/28\tr\n2\tx\n", "3\t0/28\titself\n",
        "4\t0/28\ta later one\n"};

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        assert_false(position_add_history(&(struct position){.timeline = 3}, texts[i], &memory));
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lsn_has_two_halves),
        cmocka_unit_test(malformed_lsn_is_refused),
        cmocka_unit_test(hex_value_ends_at_its_length_or_with_the_text),
        cmocka_unit_test(history_becomes_the_ancestry_with_the_latest_origin_first),
        cmocka_unit_test(only_the_first_timeline_needs_no_history),
        cmocka_unit_test(damaged_history_is_refused),
    };
    int n_failed = cmocka_run_group_tests(tests, nullptr, nullptr);

    wal_memory_free(memory);
    return n_failed;
}
