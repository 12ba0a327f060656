/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test which contents of global.ini count as a hook. */
#include "tests/fake_instance.h"
#include "tests/fake_program.h"

#include "check/node_checks.h"
#include "cluster/resources.h"

#define CIB                                                                                        \
    "<configuration><nodes/><resources><primitive id='hana' type='SAPHanaController'>"             \
    "<instance_attributes><nvpair name='SID' value='HA1'/></instance_attributes></primitive>"      \
    "</resources></configuration>"
#define INI(text)                                                                                  \
    "test $1 = /usr/sap/HA1/SYS/global/hdb/custom/config/global.ini && printf '" text "'"
#define HOOK    "[ha_dr_provider_sushanasr]\\nprovider = susHanaSR\\npath = /installed\\n"
#define OTHER   "[ha_dr_provider_sustkover]\\nprovider = susTkOver\\npath = /other\\n"
#define MISSING "hana-hook-missing"

static const struct {
    const char *name;
    const char *cat;
    const char *finding;
} cases[] = {
    {"hook", INI(HOOK), ""},
    {"hook between others", INI(OTHER HOOK OTHER "[trace]\\n"), ""},
    {"no spaces", INI("[ha_dr_provider_HanaSR]\\npath=/installed\\nprovider=HanaSR"), ""},
    {"no path", INI(OTHER "[ha_dr_provider_SAPHanaSR]\\nprovider = SAPHanaSR\\n"), ""},
    {"empty file", INI(""), MISSING},
    {"only another hook", INI(OTHER), MISSING},
    {"comment", INI("[ha_dr_provider_sushanasr]\\n# provider = susHanaSR\\n"), MISSING},
    {"wrong section", INI("[trace]\\nprovider = susHanaSR\\n"), MISSING},
    {"removed package", INI("[ha_dr_provider_x]\\nprovider = SAPHanaSR\\npath = /gone\\n"),
     MISSING},
    {"unreadable file", "exit 1", "hana-hook-not-checked"},
};

static void
each_file_has_its_finding(void **)
{
    OCF_CIB struct cib c = {};

    assert_int_equal(cib_parse(CIB, strlen(CIB), &c, nullptr), 0);
    fake_program("test", "case $2 in /installed/*HanaSR.py) ;; *) exit 1 ;; esac");
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_FINDINGS struct findings found = {};
        const char *id = nullptr;

        fake_program("cat", cases[i].cat);
        hana_hook_check(&c, resource_find(&c, "hana"),
                        deadline_in(&clock_system, nullptr, 30000, -1), &found);
        id = found.n == 0 ? "" : found.items[0].kind->id;
        if (found.n > 1 || strcmp(id, cases[i].finding) != 0) {
            fail_msg("%s: found \"%s\"", cases[i].name, id);
        }
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_file_has_its_finding),
    };

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
