/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "tests/fake_program.h"
#include "vip/shared_connections.h"

static int
read_with(const char *attrd_updater)
{
    OCF_SHARED_CONNECTIONS struct shared_connections shared = {};
    struct err e = {};

    fake_program("attrd_updater", attrd_updater);
    return shared_connections_read("vip", deadline_in(&clock_system, nullptr, HOUR_MS, -1), &shared,
                                   &e);
}

static void
shared_connections_read_tells_no_answer_from_no_list(void **)
{
    assert_int_equal(read_with("exit 78"), 0);            /* no such attribute */
    assert_int_equal(read_with("exit 102"), -ERR_SYSTEM); /* not connected */
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(shared_connections_read_tells_no_answer_from_no_list)};

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
