/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"
#include "tests/fake_program.h"
#include "tests/harness.h"

#include "../reach.h"

#include <stdio.h>

/* The attributes are those that Pacemaker 2.1.5 records. */
#define OP(id, operation, call, rc)                                                                \
    "<lrm_rsc_op id='vip_" id "' operation='" operation "' call-id='" call "' rc-code='" rc "'/>"

/* This node has the address, so the check sends no ping. */
static void
history_shows_whether_this_node_is_active(void **state)
{
    static const struct {
        const char *name;
        const char *history;
        bool is_active;
    } cases[] = {
        {"started", OP("last_0", "start", "5", "0") OP("monitor_10000", "monitor", "6", "0"), true},
        {"adopted and degraded, after an election", OP("last_failure_0", "monitor", "22", "190"),
         true},
        {"adopted, after the warning has ended", OP("monitor_10000", "monitor", "44", "0"), true},
        {"stopped", OP("last_0", "stop", "10", "0") OP("monitor_10000", "monitor", "9", "0"),
         false},
        {"stopped after a degraded monitor",
         OP("last_failure_0", "monitor", "9", "190") OP("last_0", "stop", "10", "0"), false},
        {"never started", OP("last_0", "monitor", "5", "7"), false},
    };

    assert_int_equal(setenv("OCF_RESKEY_CRM_meta_on_node", "n1", 1), 0);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        char script[2048];
        FAKE_INSTANCE ctx;

        print_message("  %s\n", cases[i].name);
        (void)snprintf(
            script, sizeof(script),
            "cat <<'END'\n<cib><configuration><resources><primitive id='vip' "
            "provider='aws' type='route-table-vip'><instance_attributes>"
            "<nvpair name='ip' value='x\u3001127.0.0.1/32'/></instance_attributes></primitive>"
            "</resources></configuration><status><node_state uname='n1'><lrm>"
            "<lrm_resources><lrm_resource id='vip'>%s</lrm_resource></lrm_resources>"
            "</lrm></node_state></status></cib>\nEND",
            cases[i].history);
        fake_program("cibadmin", script);
        fake_program("attrd_updater", "");
        fake_instance_init(*state, &ctx, nullptr);
        ctx.deadline = deadline_in(&clock_system, nullptr, 30000, -1); /* the programs are real */
        reach_check(&ctx);
        assert_int_equal(strstr(fake_program_arguments(), "--update=here") != nullptr,
                         cases[i].is_active);
        reach_forget(&ctx);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {FAKE_TEST(history_shows_whether_this_node_is_active)};

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
