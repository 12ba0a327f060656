/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"
#include "tests/fake_program.h"

#include "ocf/actions.h"
#include "vip/routes.h"

#define STANDBY  "i-0fedcba9876543210"
#define STRANGER "i-0aaaaaaaaaaaaaaaa"
#define TABLE    "rtb-0123456789abcdef0"

#define PAIR(name, value) "<nvpair name='" name "' value='" value "'/>"
#define OTHER(provider, type, pairs)                                                               \
    "<primitive id='other' provider='" provider "' type='" type "'><instance_attributes>" pairs    \
    "</instance_attributes></primitive>"
#define NODES                                                                                      \
    "<nodes><node uname='n1'/><node uname='n2'><instance_attributes>" PAIR(                        \
        "ec2-instance", STANDBY) "</instance_attributes></node></nodes>"

/* The resource `vip` runs on n1, and `other` on n2 if it is configured. */
static void
fake_cluster(const char *other)
{
    char script[2048];

    fake_program("corosync-cmapctl", "exit 1");
    fake_program("crm_mon",
                 "echo \"<pacemaker-result><summary><current_dc with_quorum='true'/></summary>"
                 "<nodes><node name='n1' online='true'/><node name='n2' online='true'/></nodes>"
                 "<resources><resource id='vip'><node name='n1'/></resource>"
                 "<resource id='other'><node name='n2'/></resource></resources>"
                 "</pacemaker-result>\"");
    (void)snprintf(script, sizeof(script),
                   "[ \"$2\" = --scope=nodes ] && exec echo \"" NODES "\"\n"
                   "echo \"<cib><configuration>" NODES "<resources><primitive id='vip'/>%s"
                   "</resources></configuration><status><node_state uname='n2'><lrm><lrm_resources>"
                   "<lrm_resource id='vip'><lrm_rsc_op op-status='0' rc-code='7'/></lrm_resource>"
                   "</lrm_resources></lrm></node_state></status></cib>\"",
                   other);
    fake_program("cibadmin", script);
}

static void
ocf_choose_strays_takes_only_an_unclaimed_route_to_the_standby(void **state)
{
    static const struct link_ops ops = {.is_held = route_is_held};
    static const struct ocf_agent agent = {.metadata = {.name = "test"}, .links = &ops};
    static const struct {
        const char *name;
        const char *instance;
        const char *other;
        bool is_stray;
    } cases[] = {
        {"to the standby", STANDBY, "", true},
        {"to a stranger", STRANGER, "", false},
        {"of another resource", STANDBY, OTHER("aws", "route-table-vip", PAIR("ip", "10.1.0.10")),
         false},
        {"of resource-agents", STANDBY,
         OTHER("heartbeat", "aws-vpc-move-ip", PAIR("ip", "10.1.0.10")), false},
        {"beside another address", STANDBY,
         OTHER("aws", "route-table-vip", PAIR("ip", "10.1.0.11")), true},
        {"beside another table", STANDBY,
         OTHER("aws", "route-table-vip",
               PAIR("ip", "10.1.0.10") PAIR("route_tables", "rtb-0fedcba9876543210")),
         true},
    };

    assert_int_equal(setenv("OCF_RESKEY_CRM_meta_on_node", "n1", 1), 0);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct ec2_route shown = {.target = FAKE_ANOTHER};
        bool is_chosen = false;
        struct link l;
        FAKE_INSTANCE ctx;

        print_message("  %s\n", cases[i].name);
        fake_instance_init(*state, &ctx, &agent);
        fake_cluster(cases[i].other);
        assert_true(addr_parse("10.1.0.10", &shown.destination));
        (void)snprintf(shown.instance_id, sizeof(shown.instance_id), "%s", cases[i].instance);
        l = route_link(TABLE, &shown.destination, FAKE_ENI);
        route_add_link(&ctx, &l, &shown);
        assert_int_equal(ocf_choose_strays(&ctx, &is_chosen), cases[i].is_stray);
        assert_int_equal(is_chosen, cases[i].is_stray);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            ocf_choose_strays_takes_only_an_unclaimed_route_to_the_standby, fake_setup,
            fake_teardown),
    };

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
