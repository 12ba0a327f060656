/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test the actions of the fence agent for an instance whose id is given. */
#include "fence_case.h"

#define IN(region) .url = "ec2." region
#define THERE      "region=" REMOTE
#define NOT_THERE  TARGET " does not exist in region " FAKE_REGION

static void
off_ends_only_when_ec2_says_stopped(void **)
{
    static const struct fence_case cases[] = {
        {"a slow stop", DO("off"),
         .script = {OWN_RUNS,
                    {STOPS(TARGET)},
                    {IS(TARGET, "stopping"), .times = 20},
                    HAS_STOPPED(TARGET)},
         .sends = "&Force=true&SkipOsShutdown=true", .n_sent = 2},
        {"the instance was stopped before", DO("off"),
         .script = {OWN_RUNS, {STOP_FINDS(TARGET, "stopped")}, {IS(TARGET, "stopped")}}},
        {"reads show an earlier stop", DO("off"),
         .script = {OWN_RUNS,
                    {STOPS(TARGET)},
                    {IS(TARGET, "stopped"), ALWAYS},
                    {STOP_FINDS(TARGET, "stopping"), .times = 40},
                    {STOP_FINDS(TARGET, "stopped")}}},
        {"reads show an earlier stop for a while, and EC2 refuses to stop", DO("off"),
         .script = {OWN_RUNS,
                    {DENIES("StopInstances"), .times = 2},
                    {IS(TARGET, "stopped"), .times = 30},
                    {IS(TARGET, "running")}},
         FAILED},
        {"the answer to the stop has no state", DO("off"),
         .script = {OWN_KEEPS_RUNNING,
                    {.body = "Action=StopInstances", .status = 200, .answer = "<R/>", ALWAYS},
                    {IS(TARGET, "running"), ALWAYS}},
         FAILED, .says = {"the answer has no state"}},
        {"a terminated instance", DO("off"),
         .script = {OWN_RUNS,
                    {FAILS("StopInstances", 400, "IncorrectInstanceState")},
                    {IS(TARGET, "shutting-down")},
                    {IS(TARGET, "terminated")}}},
        {"somebody else has begun the stop, and this node may not stop instances", DO("off"),
         .script = {OWN_RUNS,
                    {DENIES("StopInstances"), .times = 2},
                    {IS(TARGET, "stopping"), .times = 10},
                    {IS(TARGET, "stopped"), ALWAYS}},
         .says = {"IAM denies ec2:StopInstances"}},
        {"the stop has no answer, and the operator has stopped the instance by hand", DO("off"),
         .script = {OWN_KEEPS_RUNNING,
                    {.body = "Action=StopInstances", .error = ERR_CONNECT, ALWAYS},
                    {IS(TARGET, "stopped"), ALWAYS}}},
        {"an instance that never stops", DO("off"),
         .script = {OWN_RUNS, {STOPS(TARGET)}, {IS(TARGET, "stopping"), ALWAYS}}, FAILED,
         .says = {TARGET " is still stopping", "still waiting, EC2 reports the state stopping",
                  "pcs stonith confirm n2", "stonith_admin --confirm n2"}},
        {"the deadline interrupts a read", DO("off") "power_timeout=10",
         .script = {OWN_RUNS, {STOPS(TARGET)}, {IS(TARGET, "stopping"), .takes_ms = 700, ALWAYS}},
         FAILED, .says = {TARGET " is still stopping at the end"}, .never_says = "still trying"},
        {"EC2 falls silent long before the deadline", DO("off") "power_timeout=4",
         .script = {OWN_RUNS,
                    {STOPS(TARGET)},
                    {IS(TARGET, "stopping")},
                    {IS(TARGET, "stopping"), .takes_ms = 60000, ALWAYS}},
         FAILED, .says = {"no answer in time"}, .never_says = "is still stopping"},
        {"the deadline interrupts a read during a start", DO("on") "power_timeout=10",
         .script = {{IS(TARGET, "pending"), .takes_ms = 700, ALWAYS}}, FAILED,
         .says = {TARGET " is still pending at the end"}, .never_says = "still trying"},
        {"an unknown instance", DO("off"),
         .script = {OWN_RUNS,
                    {FAILS("StopInstances", 400, "InvalidInstanceID.NotFound")},
                    {NOBODY}},
         FAILED, .says = {NOT_THERE, "stonith_admin --confirm n2"}},
        {"the stop is repeated for an instance that is starting", DO("off"),
         .script = {OWN_KEEPS_RUNNING,
                    {FAILS("StopInstances", 400, "IncorrectInstanceState")},
                    {STOPS(TARGET)},
                    {IS(TARGET, "pending"), .times = 5},
                    HAS_STOPPED(TARGET)}},
        {"the stop is repeated for an instance that was started again", DO("off"),
         .script = {OWN_KEEPS_RUNNING,
                    {STOPS(TARGET), .times = 2},
                    {IS(TARGET, "stopping"), .times = 20},
                    {IS(TARGET, "running")},
                    HAS_STOPPED(TARGET)}},
        {"the operating system may shut down", DO("off") "skip_os_shutdown=0",
         .script = {OWN_RUNS, {STOPS(TARGET "&Force=true")}, HAS_STOPPED(TARGET)},
         .sends = "SkipOsShutdown", .n_sent = 0},
        {"SkipOsShutdown is not known", DO("off"),
         .script = {OWN_RUNS,
                    {FAILS("StopInstances", 400, "UnknownParameter")},
                    {STOPS(TARGET)},
                    HAS_STOPPED(TARGET)},
         .says = {"refuses to skip the shutdown"}, .sends = "SkipOsShutdown", .n_sent = 1},
        {"a Xen instance type", DO("off"),
         .script = {OWN_RUNS,
                    {FAILS("StopInstances", 400, "OperationNotPermitted")},
                    {STOPS(TARGET)},
                    HAS_STOPPED(TARGET)},
         .says = {"refuses to skip the shutdown"}, .sends = "SkipOsShutdown", .n_sent = 1},
        {"SkipOsShutdown is denied", DO("off"),
         .script = {OWN_RUNS, {DENIES("StopInstances")}, {STOPS(TARGET)}, HAS_STOPPED(TARGET)},
         .says = {"refuses to skip the shutdown"}, .sends = "SkipOsShutdown", .n_sent = 1},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

/* A script without a rule for StopInstances fails the test at a stop. */
static void
off_stops_nobody_unless_the_own_instance_runs(void **)
{
    static const struct fence_case cases[] = {
        {"stopping", DO("off"), .script = {OWN_ID, {IS(OWN, "stopping")}}, FAILED,
         .says = {"this node's own instance is stopping"}, .never_says = "confirm"},
        {"shutting-down", DO("off"), .script = {OWN_ID, {IS(OWN, "shutting-down")}}, FAILED,
         .says = {"this node's own instance is shutting-down"}, .never_says = "confirm"},
        {"stopped", DO("off"), .script = {OWN_ID, {IS(OWN, "stopped")}}, FAILED,
         .says = {"this node's own instance is stopped"}, .never_says = "confirm"},
        {"its own region is asked", DO("off") THERE,
         .script = {OWN_ID,
                    {IN(FAKE_REGION), IS(OWN, "running")},
                    {IN(REMOTE), STOPS(TARGET)},
                    {IN(REMOTE), IS(TARGET, "stopped")},
                    {IN(REMOTE), STOP_FINDS(TARGET, "stopped")}}},
        {"only the other region answers", DO("off") THERE,
         .script = {OWN_ID,
                    {IN(FAKE_REGION), .error = ERR_CONNECT, ALWAYS},
                    {IN(REMOTE), IS(TARGET, "running"), ALWAYS}},
         FAILED, .says = {"cannot check this node's own instance"}},
        {"skip_race_check", DO("off") "skip_race_check=1",
         .script = {{STOPS(TARGET)}, HAS_STOPPED(TARGET)}},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

static void
off_waits_until_the_own_instance_runs(void **state)
{
    struct fake *f = *state;
    unsigned checks = 0;

    FAKE_SCRIPT(f, {IS(OWN, "pending"), .times = 2}, OWN_KEEPS_RUNNING,
                {IS(TARGET, "running"), .times = 10}, {STOPS(TARGET)}, HAS_STOPPED(TARGET));
    (void)fence_case_run(
        f, &(struct fence_case){.options = DO("off"), .says = {"own instance is pending"}});
    for (size_t i = 0; strstr(f->requests[i].body, "StopInstances") == nullptr; i++) {
        checks += strstr(f->requests[i].body, OWN) != nullptr ? 1 : 0;
    }
    assert_int_equal(checks, 3);
}

static void
off_ended_by_a_signal_fails(void **state)
{
    struct fake *f = *state;

    f->cancel_sleep = 3;
    FAKE_SCRIPT(f, OWN_RUNS, {STOPS(TARGET)}, {IS(TARGET, "stopping"), ALWAYS});
    (void)fence_case_run(
        f, &(struct fence_case){.options = DO("off"), FAILED, .says = {"ended by a signal"}});
}

/* The fault for requests about an instance. `action` may be nullptr. */
static struct fake_rule
fault_of(const struct fake_rule *fault, const char *action, const char *id, unsigned times)
{
    struct fake_rule ret = *fault;

    ret.action = action;
    ret.body = id;
    ret.times = times;
    return ret;
}

/* Success needs an answer of EC2, however long there is none. */
static void
off_outlasts_each_fault_that_ends(void **)
{
    static const struct fake_rule faults[] = {
        {.status = 503, .answer = FAKE_EC2_ERROR("RequestLimitExceeded", "throttled")},
        {.status = 500, .answer = FAKE_EC2_ERROR("InternalError", "fault")},
        {.status = 400, .answer = FAKE_EC2_ERROR("RequestExpired", "expired")},
        {.status = 502, .answer = "<html/>"},
        {.status = 200, .answer = "<html/>"},
        {.error = ERR_CONNECT},
        {.error = ERR_RESOLVE},
        {.takes_ms = 3600000},
    };

    for (size_t i = 0; i < ARRAY_LEN(faults); i++) {
        const struct fence_case cases[] = {
            {"a fault that ends", DO("off"),
             .script = {fault_of(&faults[i], "DescribeInstances", OWN, 3),
                        fault_of(&faults[i], "StopInstances", TARGET, 3),
                        fault_of(&faults[i], "DescribeInstances", TARGET, 3),
                        OWN_KEEPS_RUNNING,
                        {STOP_FINDS(TARGET, "stopped"), ALWAYS},
                        {IS(TARGET, "running"), .times = 20},
                        {IS(TARGET, "stopped"), ALWAYS}}},
            {"a fault that lasts", DO("off") THERE,
             .script = {OWN_KEEPS_RUNNING, fault_of(&faults[i], nullptr, TARGET, FAKE_ALWAYS)},
             FAILED, .says = {"still trying: ", "pcs stonith confirm n2"}},
        };

        fence_cases_run(cases, ARRAY_LEN(cases));
    }
}

/* If the node is off, the cluster has all that it needs. */
static void
reboot_succeeds_with_the_stop(void **state)
{
#define IS_STOPPED                                                                                 \
    OWN_RUNS, {STOPS(TARGET)},                                                                     \
    {                                                                                              \
        IS(TARGET, "stopped")                                                                      \
    }
    static const struct fence_case cases[] = {
        {"no start without a confirmed stop", DO("reboot"),
         .script = {OWN_RUNS, {STOPS(TARGET)}, {IS(TARGET, "stopping"), ALWAYS}}, FAILED,
         .says = {"pcs stonith confirm n2"}},
        {"the start is denied", DO("reboot"), .by_pacemaker = true,
         .script = {IS_STOPPED,
                    {STOP_FINDS(TARGET, "stopped")},
                    {DENIES("StartInstances"), .times = 3}},
         .says = {"start it by hand"}},
        {"the start has no answer", DO("reboot"),
         .script = {IS_STOPPED,
                    {STOP_FINDS(TARGET, "stopped")},
                    {.body = "Action=StartInstances", .error = ERR_CONNECT, ALWAYS}},
         .says = {"is started as soon as EC2 allows it"}},
        {"the request of a Spot Instance is not ready", DO("reboot"), .waits = true,
         .script = {IS_STOPPED,
                    {STOP_FINDS(TARGET, "stopped")},
                    {IS(TARGET, "stopped"), ALWAYS},
                    {FAILS("StartInstances", 400, "IncorrectSpotRequestState"), .times = 20},
                    {STARTS}},
         .never_says = "by hand"},
        {"a read shows an earlier stop", DO("reboot"),
         .script = {IS_STOPPED,
                    {FAILS("StartInstances", 400, "IncorrectInstanceState")},
                    {STOP_FINDS(TARGET, "stopping")},
                    {IS(TARGET, "stopping"), ALWAYS}},
         FAILED},
        {"a read shows an earlier stop, and somebody has started the instance", DO("reboot"),
         .script = {IS_STOPPED,
                    {CHANGES("Action=StartInstances", "running")},
                    {STOPS(TARGET)},
                    {IS(TARGET, "stopping"), ALWAYS}},
         FAILED},
        {"a terminated instance", DO("reboot"),
         .script = {OWN_RUNS, {STOPS(TARGET)}, {IS(TARGET, "terminated")}},
         .says = {"terminated and cannot be started again"}},
    };
    struct fake *f = *state;

    fence_cases_run(cases, ARRAY_LEN(cases));
    FAKE_SCRIPT(f, {IS(TARGET, "stopping")}, IS_STOPPED, {STARTS});
    (void)fence_case_run(f, &(struct fence_case){.options = DO("reboot")});
    assert_non_null(strstr(f->requests[f->n_requests - 1].body, "Action=StartInstances"));
}

#define WITH(state, more) SHOWS("Value.1=" TARGET, INSTANCE(TARGET, state, more))
#define BECAUSE(code)     "<stateReason><code>" code "</code></stateReason>"
#define CAN_HIBERNATE     "<hibernationOptions><configured>true</configured></hibernationOptions>"

/* A script without a rule for StartInstances fails the test at a start. */
static void
hibernated_instance_is_never_started(void **)
{
#define STAYS_OFF .by_pacemaker = true, .says = {"is hibernated and stays off"}
    static const struct fence_case cases[] = {
        {"by the user", DO("reboot"), STAYS_OFF,
         .script = {OWN_RUNS,
                    {STOP_FINDS(TARGET, "stopped")},
                    {WITH("stopped", BECAUSE("Client.UserInitiatedHibernate"))}}},
        {"by a Spot interruption", DO("reboot"), STAYS_OFF,
         .script = {OWN_RUNS,
                    {STOP_FINDS(TARGET, "stopped")},
                    {WITH("stopped", CAN_HIBERNATE BECAUSE("Server.SpotInstanceShutdown"))}}},
        {"the stop replaces the reason", DO("reboot"), STAYS_OFF,
         .script = {OWN_RUNS,
                    {STOP_FINDS(TARGET, "stopping")},
                    {WITH("stopping", BECAUSE("Client.UserInitiatedHibernate"))},
                    {WITH("stopped", BECAUSE("Client.UserInitiatedShutdown"))},
                    {STOP_FINDS(TARGET, "stopped")}}},
        {"the action on", DO("on"), FAILED, .says = {"a start would resume its services"},
         .script = {{WITH("stopped", BECAUSE("Client.UserInitiatedHibernate")), ALWAYS}}},
        {"an instance that can hibernate was stopped", DO("reboot"),
         .script = {OWN_RUNS,
                    {STOPS(TARGET)},
                    {WITH("stopped", CAN_HIBERNATE BECAUSE("Client.UserInitiatedShutdown"))},
                    {STARTS}}},
    };

    fence_cases_run(cases, 1);
    assert_non_null(strstr(fence_case_changes(), "--name=restart-n2 --update=n2 is hibernated"));
    fence_cases_run(cases, ARRAY_LEN(cases));
}

static void
on_ends_when_ec2_says_running(void **)
{
    static const struct fence_case cases[] = {
        {"a stop has to end first", DO("on"),
         .script = {{IS(TARGET, "stopping")},
                    {IS(TARGET, "stopped"), .times = 2},
                    {FAILS("StartInstances", 400, "IncorrectInstanceState")},
                    {STARTS},
                    {IS(TARGET, "pending")},
                    {IS(TARGET, "running")}}},
        {"a terminated instance", DO("on"), .script = {{IS(TARGET, "terminated")}}, FAILED,
         .says = {"terminated and cannot be started again"}},
        {"the start is denied", DO("on"),
         .script = {{IS(TARGET, "stopped"), .times = 2}, {DENIES("StartInstances"), .times = 2}},
         FAILED, .says = {"on of " TARGET " failed: IAM denies ec2:StartInstances"}},
        {"an unknown instance", DO("on"), .script = {{NOBODY}}, FAILED, .says = {NOT_THERE}},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

static void
status_is_off_only_when_the_instance_cannot_run(void **)
{
    static const struct fence_case cases[] = {
        {"pending", DO("status"), .script = {{IS(TARGET, "pending")}}},
        {"running", DO("status"), .script = {{IS(TARGET, "running")}}},
        {"stopping", DO("status"), .script = {{IS(TARGET, "stopping")}}},
        {"shutting-down", DO("status"), .script = {{IS(TARGET, "shutting-down")}}},
        {"stopped", DO("status"), .script = {{IS(TARGET, "stopped")}}, .code = FENCE_EXIT_OFF},
        {"terminated", DO("status"), .script = {{IS(TARGET, "terminated")}},
         .code = FENCE_EXIT_OFF},
        {"unknown", DO("status"), .script = {{NOBODY}}, FAILED},
        {"another instance", DO("status"),
         .script = {{SHOWS(TARGET, INSTANCE(OWN, "stopped", ""))}}, FAILED},
        {"quiet", DO("status") "quiet=1", .script = {{DENIES("DescribeInstances")}}, FAILED,
         .never_says = "\n"},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

static void
monitor_and_list_ask_ec2(void **)
{
    static const struct fence_case cases[] = {
        {"the other region is checked", "action=monitor\n" THERE,
         .script = {OWN_ID,
                    {IN(FAKE_REGION), IS(OWN, "running")},
                    {IN(REMOTE), SHOWS("Value.1=i-00000000&", "")}}},
        {"the other region denies", "action=monitor\n" THERE,
         .script = {OWN_ID,
                    {IN(FAKE_REGION), IS(OWN, "running")},
                    {IN(REMOTE), DENIES("DescribeInstances")}},
         FAILED, .says = {"monitor failed: IAM denies ec2:DescribeInstances"}},
        {"EC2 does not know the only instance", DO("monitor"),
         .script = {OWN_ID,
                    {SHOWS("Value.1=" TARGET "&Filter.1.Value.2=" OWN,
                           INSTANCE(OWN, "running", ""))}},
         FAILED, .says = {NOT_THERE}},
        {"a list with a filter", DO("list-status") "filter=tag:cluster=a=b",
         .script = {{SHOWS("Filter.1.Name=tag%3Acluster&Filter.1.Value.1=a%3Db",
                           INSTANCE(TARGET, "running", ""))}}},
        {"a list that is denied", DO("list-status"), .script = {{DENIES("DescribeInstances")}},
         FAILED, .says = {"list-status of " TARGET " failed: IAM denies ec2:DescribeInstances"},
         .sends = "Filter", .n_sent = 0},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

/* The script answers the metadata service only once. */
static void
monitor_fills_the_cache_for_off(void **state)
{
    struct fake *f = *state;

    FAKE_SCRIPT(f, OWN_RUNS, {SHOWS("Value.2=" OWN, INSTANCE(OWN, "running", ""))}, {STOPS(TARGET)},
                HAS_STOPPED(TARGET));
    (void)fence_case_run(f, &(struct fence_case){.options = "action=monitor"});
    (void)fence_case_run(f, &(struct fence_case){.options = DO("off")});
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(off_ends_only_when_ec2_says_stopped),
        cmocka_unit_test(off_stops_nobody_unless_the_own_instance_runs),
        FAKE_TEST(off_waits_until_the_own_instance_runs),
        FAKE_TEST(off_ended_by_a_signal_fails),
        cmocka_unit_test(off_outlasts_each_fault_that_ends),
        FAKE_TEST(reboot_succeeds_with_the_stop),
        cmocka_unit_test(hibernated_instance_is_never_started),
        cmocka_unit_test(on_ends_when_ec2_says_running),
        cmocka_unit_test(status_is_off_only_when_the_instance_cannot_run),
        cmocka_unit_test(monitor_and_list_ask_ec2),
        FAKE_TEST(monitor_fills_the_cache_for_off),
    };

    return cmocka_run_group_tests(tests, fence_case_setup, fake_program_teardown);
}
