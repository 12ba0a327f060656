/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test next_level_after, and what happens to a stop that ends after the agent has handed over. */
#include "fence_case.h"

#define ACT(action) .options = DO(action) "next_level_after=10\n", .by_pacemaker = true
#define HANDS_OVER  FAILED, .never_says = "confirm"
#define STARTED(n)  .sends = "Action=StartInstances", .n_sent = (n)
#define SLOW_STOP                                                                                  \
    OWN_RUNS, {STOPS(TARGET)},                                                                     \
    {                                                                                              \
        IS(TARGET, "stopping"), ALWAYS                                                             \
    }
#define STOP_IS_LOST {.body = "Action=StopInstances", .takes_ms = HOUR_MS, ALWAYS}

/* A test begins at the time 1795262400. */
#define ID(action, time) "fence_ec2_instance." action "." TARGET "." time
#define BAN(id)          "<rsc_location id='" id "' node='n2'/>"
#define DELETED(id)      "--delete <rsc_location id=\"" id "\"/>\n"
#define REBOOTING        ID("reboot", "1795262300")

#define DOWN "in_ccm='false' expected='down'"

/* Set the constraints of the cluster, and the attributes of n2's <node_state>. */
static void
set_cluster(const char *constraints, const char *n2)
{
    static const char form[] =
        "case $2 in\n"
        "--scope=configuration) echo \"<configuration><nodes/><resources>"
        "<primitive id='fence' class='stonith'/>"
        "<clone id='dogs'><primitive id='watchdog' class='stonith'/></clone>"
        "<group id='web'><primitive id='vip' class='ocf'/><primitive id='x' "
        "class='stonith'/></group>"
        "</resources><constraints>%s</constraints></configuration>\";;\n"
        "--scope=status) echo \"<status><node_state uname='n1' in_ccm='true' expected='member'/>"
        "<node_state uname='n2' %s/></status>\";;\n"
        "--scope=constraints) echo \"$1 $4\" >>\"$CHANGES\";;\n"
        "*) exit 102\n"
        "esac";
    char script[2048];

    (void)snprintf(script, sizeof(script), form, constraints, n2);
    fake_program("cibadmin", script);
}

static void
agent_hands_over_without_a_ban_if_ec2_has_no_stop_to_make(void **)
{
    static const struct fence_case cases[] = {
        {"IAM denies the stop", ACT("reboot"), HANDS_OVER,
         .script = {OWN_RUNS, {DENIES("StopInstances"), .times = 2}, {IS(TARGET, "running")}},
         .says = {"IAM denies", "is left to the next fencing level"}, .changes = ""},
        {"stop protection", ACT("off"), HANDS_OVER,
         .script = {OWN_RUNS,
                    {FAILS("StopInstances", 400, "OperationNotPermitted"), ALWAYS},
                    {IS(TARGET, "running")}},
         .changes = ""},
        {"EC2 is silent", ACT("reboot"), HANDS_OVER,
         .script = {OWN_ID, {.body = "Action=DescribeInstances", .takes_ms = HOUR_MS, ALWAYS}},
         .changes = ""},
    };

    set_cluster("", DOWN);
    fence_cases_run(cases, ARRAY_LEN(cases));
}

static void
services_are_banned_from_a_node_that_ec2_may_still_stop(void **)
{
    static const struct fence_case cases[] = {
        {"accepted", ACT("reboot"), HANDS_OVER, .script = {SLOW_STOP},
         .says = {"still stopping at the end of next_level_after", "will then be started"}},
        {"the answer is lost", ACT("reboot"), HANDS_OVER,
         .script = {OWN_KEEPS_RUNNING, STOP_IS_LOST, {IS(TARGET, "running"), ALWAYS}}},
        {"somebody else is stopping it", ACT("reboot"), HANDS_OVER,
         .script = {OWN_RUNS,
                    {DENIES("StopInstances"), .times = 2},
                    {IS(TARGET, "stopping"), ALWAYS}}},
    };

    set_cluster(BAN(REBOOTING) "<rsc_location id='own' node='n2'/>"
                               "<rsc_location id='fence_ec2_instance.off.i-1.1' node='n1'/>",
                DOWN);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const char *changes = fence_case_changes();

        fence_cases_run(&cases[i], 1);
        assert_ptr_equal(strstr(changes, "--create <rsc_location id=\"" ID("reboot", "17952624")),
                         changes);
        assert_string_equal(strstr(changes, " node="),
                            " node=\"n2\" score=\"-INFINITY\" "
                            "rsc-pattern=\"!^(fence|dogs)$\"/>\n" DELETED(REBOOTING));
    }
}

static void
agent_waits_as_long_as_the_option_says(void **state)
{
    static const struct fence_case slow = {ACT("off"), HANDS_OVER, .script = {SLOW_STOP}};
    struct fake *f = *state;
    uint64_t begun_ms = f->mono_ms;

    set_cluster("", DOWN);
    (void)fence_case_run(f, &slow);
    assert_uint_in_range(f->mono_ms - begun_ms, 9000, 10000);
}

static void
quick_stop_only_deletes_an_earlier_ban(void **)
{
    struct fence_case quick = {
        "quick", ACT("reboot"),
        .script = {OWN_RUNS, {STOPS(TARGET)}, {IS(TARGET, "stopped")}, {STARTS}}, .changes = ""};

    set_cluster("", DOWN);
    fence_cases_run(&quick, 1);
    set_cluster(BAN(REBOOTING), DOWN);
    quick.changes = DELETED(REBOOTING);
    fence_cases_run(&quick, 1);
}

static void
monitor_outlasts_an_outage_of_ec2_only_with_another_level(void **)
{
#define SILENT                                                                                     \
    .script = { OWN_ID, {.body = "Action=DescribeInstances", .takes_ms = HOUR_MS, ALWAYS} }
    static const struct fence_case cases[] = {
        {"EC2 is silent", ACT("monitor"), SILENT, .says = {"only the next fencing level"}},
        {"IAM denies", ACT("monitor"), .script = {OWN_ID, {DENIES("DescribeInstances")}}, FAILED},
        {"no other level", DO("monitor"), .by_pacemaker = true, SILENT, FAILED},
        {"by hand", DO("monitor") "next_level_after=10\n", SILENT, FAILED},
    };

    set_cluster("", DOWN);
    fence_cases_run(cases, ARRAY_LEN(cases));
}

#define MONITOR(...)                                                                               \
    .options = "action=monitor\nskip_race_check=1\n", .by_pacemaker = true,                        \
    .script = {{SHOWS("i-00000000", "")}, __VA_ARGS__}

static void
monitor_lifts_a_ban_only_when_the_stop_has_ended(void **)
{
    static struct cluster_node replaced = {.name = "n2", .instance = OWN};
    static const struct {
        const char *constraints;
        const char *n2;
        struct fence_case run;
    } cases[] = {
        {BAN(REBOOTING), DOWN, {"stopping", MONITOR({IS(TARGET, "stopping")}), .changes = ""}},
        {BAN(REBOOTING),
         DOWN,
         {"stopped", MONITOR({IS(TARGET, "stopped")}, {STARTS}), .changes = DELETED(REBOOTING)}},
        {BAN(ID("off", "1")),
         DOWN,
         {"to stay off", MONITOR({IS(TARGET, "stopped")}), .changes = DELETED(ID("off", "1"))}},
        {BAN(REBOOTING),
         DOWN,
         {"terminated", MONITOR({IS(TARGET, "terminated")}), .changes = DELETED(REBOOTING)}},
        {BAN(REBOOTING),
         "in_ccm='1795262390'",
         {"still online for the cluster", MONITOR({IS(TARGET, "stopped")}), .changes = ""}},
        {BAN(REBOOTING),
         "in_ccm='false' expected='member'",
         {"to be fenced", MONITOR({IS(TARGET, "stopped")}), .changes = ""}},
        {BAN(ID("reboot", "1795262110")),
         DOWN,
         {"the request may still arrive", MONITOR({IS(TARGET, "running")}), .changes = ""}},
        {BAN(ID("reboot", "1795262099")),
         DOWN,
         {"the request has expired", MONITOR({IS(TARGET, "running")}),
          .changes = DELETED(ID("reboot", "1795262099"))}},
        {BAN(REBOOTING), DOWN, {"in another region", MONITOR({NOBODY}), .changes = ""}},
        {BAN(REBOOTING),
         DOWN,
         {"replaced", MONITOR({NOBODY}), .nodes = {&replaced, 1}, .changes = DELETED(REBOOTING)}},
        {BAN(REBOOTING),
         DOWN,
         {"no capacity yet",
          MONITOR({IS(TARGET, "stopped")},
                  {FAILS("StartInstances", 500, "InsufficientInstanceCapacity"), ALWAYS}),
          .changes = ""}},
        {BAN(REBOOTING),
         DOWN,
         {"the start is denied", MONITOR({IS(TARGET, "stopped")}, {DENIES("StartInstances")})}},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        set_cluster(cases[i].constraints, cases[i].n2);
        fence_cases_run(&cases[i].run, 1);
    }
    assert_non_null(strstr(fence_case_changes(), "--name=restart-n2 --update=n2 does not start"));
    assert_non_null(strstr(fence_case_changes(), DELETED(REBOOTING)));
}

static void
monitor_ignores_constraints_with_other_ids(void **state)
{
    static const struct fence_case monitor = {MONITOR(), .changes = ""};

    set_cluster(BAN("fence_ec2_instance.") BAN("fence_ec2_instance.off.n2.1") BAN(ID("off", "x")),
                DOWN);
    (void)fence_case_run(*state, &monitor);
}

#define ENDS_LATE                                                                                  \
    .waits = true,                                                                                 \
    .script = {OWN_RUNS,                                                                           \
               {STOPS(TARGET)},                                                                    \
               {IS(TARGET, "stopping"), .times = 50},                                              \
               {.body = "Action=DescribeInstances", .error = ERR_CONNECT, .times = 9},             \
               {IS(TARGET, "stopped")},                                                            \
               {STARTS, ALWAYS}}

static void
background_process_starts_the_instance_after_a_reboot(void **)
{
    static const struct fence_case cases[] = {
        {"reboot", .options = DO("reboot") "next_level_after=10\n", HANDS_OVER, ENDS_LATE,
         STARTED(1), .changes = ""},
        {"off", .options = DO("off") "next_level_after=10\n", HANDS_OVER, ENDS_LATE, STARTED(0)},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

/* A later action may have been `off`, so the instance must not be started. */
static void
background_process_ends_when_its_ban_is_gone(void **state)
{
    static const struct fence_case reboot = {ACT("reboot"), HANDS_OVER, .script = {SLOW_STOP},
                                             .waits = true};
    struct fake *f = *state;
    uint64_t begun_ms = f->mono_ms;

    set_cluster("", DOWN);
    (void)fence_case_run(f, &reboot);
    assert_uint_in_range(f->mono_ms - begun_ms, 11000, 12000);
}

static void
instance_is_started_even_if_the_ban_cannot_be_written(void **state)
{
    static const struct fence_case reboot = {
        ACT("reboot"), HANDS_OVER, ENDS_LATE, STARTED(1),
        .says = {"n2 may take a service before EC2 stops it", "pcs node standby n2"}};

    fake_program("cibadmin", "[ $2 = --scope=status ] && echo '<status/>'");
    (void)fence_case_run(*state, &reboot);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(agent_hands_over_without_a_ban_if_ec2_has_no_stop_to_make),
        cmocka_unit_test(services_are_banned_from_a_node_that_ec2_may_still_stop),
        FAKE_TEST(agent_waits_as_long_as_the_option_says),
        cmocka_unit_test(quick_stop_only_deletes_an_earlier_ban),
        cmocka_unit_test(monitor_outlasts_an_outage_of_ec2_only_with_another_level),
        cmocka_unit_test(monitor_lifts_a_ban_only_when_the_stop_has_ended),
        FAKE_TEST(monitor_ignores_constraints_with_other_ids),
        cmocka_unit_test(background_process_starts_the_instance_after_a_reboot),
        FAKE_TEST(background_process_ends_when_its_ban_is_gone),
        FAKE_TEST(instance_is_started_even_if_the_ban_cannot_be_written),
    };

    return cmocka_run_group_tests(tests, fence_case_setup, fake_program_teardown);
}
