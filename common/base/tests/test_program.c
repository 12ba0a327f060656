/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "base/program.h"

static int
run_shell(const char *script, uint64_t limit_ms, struct buf *output, struct err *e)
{
    const char *const argv[] = {"sh", "-c", script, nullptr};

    return program_run(argv, nullptr, deadline_in(&clock_system, nullptr, limit_ms, -1), output, e);
}

static void
program_run_returns_output_and_exit_code(void **)
{
    OCF_BUF struct buf output = BUF_INIT(100);
    struct err e = {};

    assert_int_equal(run_shell("echo one; echo two >&2; exit 3", 10000, &output, &e), 3);
    assert_string_equal(buf_str(&output), "one\ntwo\n");
    assert_int_equal(run_shell("cat; exit 0", 10000, nullptr, &e), 0); /* the input is empty */
}

static void
program_run_ignores_output_without_room(void **)
{
    OCF_BUF struct buf output = BUF_INIT(10);
    struct err e = {};

    assert_int_equal(run_shell("echo first; yes | head -c 200000", 10000, &output, &e), 0);
    assert_true(output.len <= 10);
}

static void
program_gets_an_environment_with_one_change(void **)
{
    static const char *const cases[][2] = {{"ONE", "unset 2"}, {"ONE=3", "3 2"}, {"ON", "1 2"}};
    const char *const argv[] = {"sh", "-c", "printf %s \"${ONE-unset} $ONE_MORE\"", nullptr};
    const struct deadline d = deadline_in(&clock_system, nullptr, 30000, -1);

    assert_int_equal(setenv("ONE", "1", 1) | setenv("ONE_MORE", "2", 1), 0);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_FREE const char **environment = program_environment(cases[i][0]);
        OCF_BUF struct buf output = BUF_INIT(100);

        assert_int_equal(program_run(argv, environment, d, &output, nullptr), 0);
        assert_string_equal(buf_str(&output), cases[i][1]);
    }
}

static void
program_run_kills_at_the_deadline(void **)
{
    OCF_BUF struct buf output = BUF_INIT(100);
    struct err e = {};

    assert_int_equal(run_shell("exec sleep 1000", 50, nullptr, &e), -ERR_TIMEOUT);
    assert_int_equal(run_shell("echo begun; exec sleep 1000", 200, &output, &e), -ERR_TIMEOUT);
    assert_string_equal(e.text, "sh does not end in time");
}

static void
program_run_reports_what_failed(void **)
{
    const char *const argv[] = {"no-such-program", nullptr};
    struct err e = {};

    assert_int_equal(run_shell("kill -KILL $$", 10000, nullptr, &e), -ERR_SYSTEM);
    assert_string_equal(e.text, "sh was ended by signal 9");
    harness_need_spawn_errors();
    assert_int_equal(
        program_run(argv, nullptr, deadline_in(&clock_system, nullptr, 10000, -1), nullptr, &e),
        -ERR_SYSTEM);
    assert_string_equal(e.text, "cannot run no-such-program: No such file or directory");
}

static int
feed_shell(const char *script, uint64_t limit_ms, struct buf *output)
{
    const char *const argv[] = {"sh", "-c", script, nullptr};

    return program_feed(argv, "100%s\n", deadline_in(&clock_system, nullptr, limit_ms, -1), output,
                        nullptr);
}

static void
program_feed_does_not_wait_for_a_child(void **)
{
    OCF_BUF struct buf output = BUF_INIT(100);

    /* The child writes until nobody reads. */
    assert_int_equal(feed_shell("cat; while sleep 1; do echo; done & exit 3", 10000, &output), 3);
    assert_memory_equal(buf_str(&output), "100%s\n", 6);
}

static void
program_feed_kills_children_at_the_deadline(void **)
{
    OCF_BUF struct buf output = BUF_INIT(100);
    int inherited[2];

    assert_int_equal(pipe2(inherited, 0), 0);
    assert_int_equal(feed_shell("sleep 60 & yes", 300, &output), -ERR_TIMEOUT);
    close(inherited[1]);
    assert_int_equal(deadline_poll(deadline_in(&clock_system, nullptr, 30000, -1), inherited[0], 0),
                     0);
    close(inherited[0]);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(program_run_returns_output_and_exit_code),
        cmocka_unit_test(program_run_ignores_output_without_room),
        cmocka_unit_test(program_gets_an_environment_with_one_change),
        cmocka_unit_test(program_run_kills_at_the_deadline),
        cmocka_unit_test(program_run_reports_what_failed),
        cmocka_unit_test(program_feed_does_not_wait_for_a_child),
        cmocka_unit_test(program_feed_kills_children_at_the_deadline),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
