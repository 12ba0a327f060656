/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_program.h"
#include "tests/harness.h"

#include "../missed_failures.h"

#include <stdio.h>

/* Pacemaker 2.1.5 has written these attributes. */
#define CIB                                                                                        \
    "<cib><configuration><crm_config/><nodes/><resources/></configuration><status>"                \
    "<node_state uname='n1'><transient_attributes><instance_attributes>%s</instance_attributes>"   \
    "</transient_attributes><lrm><lrm_resources><lrm_resource id='db'>"                            \
    "<lrm_rsc_op id='db_monitor_3000' operation_key='db_monitor_3000' operation='monitor' "        \
    "call-id='%s' rc-code='8' op-status='0' interval='3000' last-rc-change='%s'/>"                 \
    "<lrm_rsc_op id='db_last_failure_0' operation_key='db_monitor_3000' operation='monitor' "      \
    "call-id='77' rc-code='%s' op-status='0' interval='3000' last-rc-change='%s'/>"                \
    "</lrm_resource></lrm_resources></lrm></node_state></status></cib>"

static void
only_a_lasting_failure_without_attributes_is_counted(void **)
{
    static const struct {
        const char *name;
        const char *attribute;
        const char *call;
        const char *succeeded;
        const char *code;
        const char *failed;
        bool is_counted;
        bool is_postponed;
    } cases[] = {
        {"missed", "", "77", "1000", "7", "1005", .is_counted = true},
        {"too recent", "", "77", "1000", "7", "9999999999", .is_postponed = true},
        {"degraded", "", "77", "1000", "191", "1005", false, false},
        {"well again", "", "77", "1008", "7", "1005", false, false},
        {"restarted", "", "80", "1000", "7", "1005", false, false},
        {"counted", "<nvpair name='fail-count-db#monitor_3000' value='2'/>", "77", "1000", "7",
         "1005", false, false},
        {"ignored", "<nvpair name='last-failure-db#monitor_3000' value='1005'/>", "77", "1000", "7",
         "1005", false, false},
    };

    fake_program("attrd_updater", "exit 0");
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const struct deadline d = deadline_in(&clock_system, nullptr, 60000, -1);
        OCF_CIB struct cib c = {};
        char text[2048];

        print_message("  %s\n", cases[i].name);
        (void)snprintf(text, sizeof(text), CIB, cases[i].attribute, cases[i].call,
                       cases[i].succeeded, cases[i].code, cases[i].failed);
        assert_int_equal(cib_parse(text, strlen(text), &c, &(struct err){}), 0);
        assert_true(missed_failures_count(&c, "n2", d));
        assert_int_equal(missed_failures_count(&c, "n1", d), !cases[i].is_postponed);
        assert_int_equal(strstr(fake_program_arguments(), "fail-count-db#monitor_3000") != nullptr,
                         cases[i].is_counted);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_lasting_failure_without_attributes_is_counted),
    };

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
