/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Nodes of different versions read these texts, so the tests spell them out. */
#include "tests/harness.h"

#include "state/published.h"

#define AT(timeline, lsn) "0000000" #timeline "-0000000000000" #lsn

constexpr int TEXT_MAX = 1024;

static const struct node node = {.names = {"db1", "db10", "db3"}, .n = 3};
static struct wal_memory *memory;

static void
member_is_found_by_its_whole_name_in_any_case(void **)
{
    assert_int_equal(member_named(&node, "db1"), 0);
    assert_int_equal(member_named(&node, "DB10"), 1);
    assert_int_equal(member_named(&node, "db"), NO_MEMBER);
    assert_int_equal(member_named(&node, ""), NO_MEMBER);
}

static void
report_has_each_word_in_its_member(void **)
{
    struct report r;

    assert_true(
        state_parse("v=1 ready=1 end=" AT(2, 300) " record=valid:7:db3:" AT(1, 200), &memory, &r));
    assert_true(r.is_ready && !r.is_active && !r.member.is_restored);
    assert_int_equal(r.member.end.timeline, 2);
    assert_int_equal(r.member.end.lsn, 0x300);
    assert_int_equal(r.member.record.epoch, 7);
    assert_string_equal(r.member.record.node, "db3");
    assert_true(state_parse("v=1 active=1 later=word record=", &memory, &r));
    assert_true(r.is_active && !r.is_ready && !position_exists(r.member.end));
    assert_int_equal(r.member.record.state, RECORD_MISSING);
}

static void
report_is_written_as_it_was_read(void **)
{
    static const char *const texts[] = {
        "v=1 record=",
        "v=1 active=1 record=valid:9:db1:" AT(2, 300) "@7/" AT(1, 200),
        "v=1 ready=1 restored=1 end=" AT(2, 300) " record=stray:0:db10:",
    };

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        OCF_BUF struct buf text = BUF_INIT(TEXT_MAX);
        struct report r;

        assert_true(state_parse(texts[i], &memory, &r));
        state_format(&r, &text);
        assert_string_equal(buf_str(&text), texts[i]);
    }
}

/* A node whose report cannot be read must count as absent. */
static void
unreadable_report_says_nothing(void **)
{
    static const char *const texts[] = {
        "",
        "v=2 active=1 end=" AT(2, 300),
        "v=10 active=1",
        "active=1 v=1",
        "v=1 active=1 end=00000002-00",
        "v=1 active=1 end=" AT(2, 300) " record=valid:7",
    };

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        struct report r = {.is_active = true, .member.end.timeline = 1};

        assert_false(state_parse(texts[i], &memory, &r));
        assert_false(r.is_active || position_exists(r.member.end));
    }
}

static void
memory_is_written_as_it_was_read(void **)
{
    static const char given[] =
        "v=1 serial=7 latest=" AT(2, 300) " unfollowed=db10 forced=db3"
                                          " forced-end=" AT(1, 100) " had:db10=" AT(1, 200);
    OCF_BUF struct buf text = BUF_INIT(TEXT_MAX);
    struct memory m;

    assert_true(memory_parse(&node, given, &memory, &m));
    assert_int_equal(m.serial, 7);
    assert_int_equal(m.latest.lsn, 0x300);
    assert_int_equal(m.unfollowed, 1);
    assert_int_equal(m.forced, 2);
    assert_int_equal(m.forced_end.lsn, 0x100);
    assert_int_equal(m.had[1].lsn, 0x200);
    memory_format(&node, &m, &text);
    assert_string_equal(buf_str(&text), given);
}

static void
memory_skips_unknown_words_and_nodes(void **)
{
    OCF_BUF struct buf text = BUF_INIT(TEXT_MAX);
    struct memory m;

    assert_true(
        memory_parse(&node, "v=1 serial=3 later forced=db4 had:db4=" AT(1, 200), &memory, &m));
    memory_format(&node, &m, &text);
    assert_string_equal(buf_str(&text), "v=1 serial=3");
}

static void
malformed_memory_is_refused(void **)
{
    static const char *const texts[] = {"",
                                        "v=2 serial=1",
                                        "v=1 serial=",
                                        "v=1 serial=18446744073709551616",
                                        "v=1 latest=1",
                                        "v=1 forced-end=1",
                                        "v=1 had:db1=1 serial=1"};
    struct memory m;

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        assert_false(memory_parse(&node, texts[i], &memory, &m));
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(member_is_found_by_its_whole_name_in_any_case),
        cmocka_unit_test(report_has_each_word_in_its_member),
        cmocka_unit_test(report_is_written_as_it_was_read),
        cmocka_unit_test(unreadable_report_says_nothing),
        cmocka_unit_test(memory_is_written_as_it_was_read),
        cmocka_unit_test(memory_skips_unknown_words_and_nodes),
        cmocka_unit_test(malformed_memory_is_refused),
    };
    int n_failed = cmocka_run_group_tests(tests, nullptr, nullptr);

    wal_memory_free(memory);
    return n_failed;
}
