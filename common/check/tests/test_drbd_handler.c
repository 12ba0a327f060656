/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test which handlers of DRBD are tried, and what follows from each answer. */
#include "tests/fake_instance.h"
#include "tests/fake_program.h"

#include "check/node_checks.h"
#include "cluster/resources.h"

#define CIB                                                                                        \
    "<configuration><nodes/><resources><primitive id='disk' type='drbd'><instance_attributes>"     \
    "<nvpair name='drbd_resource' value='db'/></instance_attributes></primitive></resources>"      \
    "</configuration>"
#define PACEMAKER(feature_set) "echo \"<cib crm_feature_set='" feature_set "'/>\""
#define WITH_TIMES             PACEMAKER("3.18.0")
#define SECRET "<section name='net'><option name='cram-hmac-alg' value='sha256'/></section>"
#define DUMP(command)                                                                              \
    "echo a warning >&2; echo \"<resource name='db'><section name='handlers'>"                     \
    "<option name='fence-peer' value='" command "'/></section>" SECRET "</resource>\""
#define DIRECT              DUMP("/usr/lib/drbd/crm-fence-peer.sh --timeout=86400")
#define SUSPENDING(command) DUMP(command "'/><option name='fencing' value='resource-and-stonith")

#define GIVES_UP    "drbd-handler-gives-up"
#define WAITS       "exit 10"
#define TOO_OLD     "drbd-handler-too-old"
#define NOT_CHECKED "drbd-handler-not-checked"

static const struct {
    const char *name;
    const char *cibadmin;
    const char *drbdadm;
    const char *trial;
    const char *finding;
} cases[] = {
    {"old handler", WITH_TIMES, DIRECT, WAITS, TOO_OLD},
    {"old handler of DRBD 9", WITH_TIMES, DUMP("/lib/drbd/crm-fence-peer.9.sh"), WAITS, TOO_OLD},
    {"later Pacemaker", PACEMAKER("3.100.0"), DIRECT, WAITS, TOO_OLD},
    {"Pacemaker 2.1.6", PACEMAKER("3.17.4"), DIRECT, WAITS, ""},
    {"Pacemaker 2.1.0", PACEMAKER("3.10.2"), DIRECT, WAITS, ""},
    {"new handler", WITH_TIMES, DIRECT, "test \"$*\" = /usr/lib/drbd/crm-fence-peer.sh", ""},
    {"wrapper", WITH_TIMES, DUMP("/usr/libexec/ocf-aws/drbd-fence-peer /x/crm-fence-peer.sh"),
     WAITS, ""},
    {"timeouts", WITH_TIMES, SUSPENDING("/x/crm-fence-peer.sh --timeout=86400"), "true", GIVES_UP},
    {"timeouts with Pacemaker 2.1.6", PACEMAKER("3.17.4"), SUSPENDING("/x/crm-fence-peer.9.sh"),
     WAITS, GIVES_UP},
    {"timeouts of an old handler", WITH_TIMES, SUSPENDING("/x/crm-fence-peer.sh"), WAITS, TOO_OLD},
    {"timeouts behind the wrapper", WITH_TIMES,
     SUSPENDING("/x/drbd-fence-peer /x/crm-fence-peer.sh -t 90"), "true", ""},
    {"other handler", WITH_TIMES, DUMP("/usr/lib/drbd/stonith_admin-fence-peer.sh"), WAITS, ""},
    {"no handler", WITH_TIMES, "echo \"<resource>" SECRET "</resource>\"", WAITS, ""},
    {"no secret", PACEMAKER("3.17.4"), "echo '<resource/>'", WAITS, "disk-without-secret"},
    {"node without the disk", WITH_TIMES, "exit 1", WAITS, ""},
    {"node without drbd-utils", WITH_TIMES, "exit 127", WAITS, ""},
    {"invalid configuration", WITH_TIMES, "exit 10", WAITS, NOT_CHECKED},
    {"truncated dump", WITH_TIMES, "echo '<resource>'", WAITS, NOT_CHECKED},
    {"failed trial", WITH_TIMES, DIRECT, "exit 2", NOT_CHECKED},
    {"failed cibadmin", "exit 1", DIRECT, WAITS, NOT_CHECKED},
    {"no feature set", "echo '<cib/>'", DIRECT, WAITS, NOT_CHECKED},
};

static void
each_answer_has_its_finding(void **)
{
    OCF_CIB struct cib c = {};

    assert_int_equal(cib_parse(CIB, strlen(CIB), &c, nullptr), 0);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_FINDINGS struct findings found = {};
        const char *id = nullptr;

        fake_program("cibadmin", cases[i].cibadmin);
        fake_program("drbdadm", cases[i].drbdadm);
        fake_program("trial", cases[i].trial);
        drbd_handler_check(&c, resource_find(&c, "disk"), "trial",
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
        cmocka_unit_test(each_answer_has_its_finding),
    };

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
