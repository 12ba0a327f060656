/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_program.h"
#include "tests/harness.h"

#include "cluster/lease.h"

#define EMPTY_CIB                                                                                  \
    "<cib validate-with='pacemaker-3.9'><configuration><crm_config/><nodes/><resources/>"          \
    "<constraints/></configuration><status/></cib>"

static void
term_doubles_with_each_written_renewal_until_a_change(void **)
{
    static const uint64_t terms[] = {80, 160, 320, 640, 640};
    const struct lease_constraint ban = {.resource = "web", .node = "n1", .score = "-INFINITY"};
    OCF_CIB struct cib c = {};
    struct lease l = {};
    struct err e = {};

    assert_int_equal(cib_parse(EMPTY_CIB, strlen(EMPTY_CIB), &c, &e), 0);
    fake_program("cibadmin", "exit 0");
    assert_int_equal(lease_take(&l, "drain n1", &e), 0);
    for (size_t i = 0; i < ARRAY_LEN(terms); i++) {
        fake_program("cibadmin", "exit 102");
        assert_int_equal(lease_constrain(&l, &c, nullptr, 0, &e), -ERR_SYSTEM);
        fake_program("cibadmin", "exit 0");
        assert_int_equal(lease_constrain(&l, &c, nullptr, 0, &e), 0);
        assert_int_equal(l.term_s, terms[i]);
    }
    assert_int_equal(lease_constrain(&l, &c, &ban, 1, &e), 0);
    assert_int_equal(l.term_s, 40);
    assert_int_equal(lease_release(&l, &e), 0);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(term_doubles_with_each_written_renewal_until_a_change),
    };

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
