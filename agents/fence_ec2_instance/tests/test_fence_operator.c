/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test what the fence agent shows to an operator, and how it learns of a confirmation by hand. */
#include "fence_case.h"

#define OFF .options = DO("off"), .by_pacemaker = true
#define NEVER_STOPS                                                                                \
    OWN_RUNS, {STOPS(TARGET)},                                                                     \
    {                                                                                              \
        IS(TARGET, "stopping"), ALWAYS                                                             \
    }
#define REQUEST   "--name=fencing-n2 --update=if n2 is certainly down: pcs stonith confirm n2 "
#define WITHDRAWN "--name=fencing-n2 --delete\n"

/* The answer of stonith_admin. A test begins at 2026-11-21 12:00:00 UTC. */
#define HISTORY(events)                                                                            \
    "echo \"<pacemaker-result><list name='fencing history'>" events "</list></pacemaker-result>\""
#define EVENT(delegate, completed)                                                                 \
    "<fence_event action='off' target='n2' delegate='" delegate "' completed='" completed "'/>"
#define YESTERDAY EVENT("a human", "2026-11-20 12:00:00Z")
#define CONFIRMED EVENT("a human", "2026-11-21 12:30:00Z")

/* The cluster goes on only when the agent has ended. */
static void
off_ends_when_an_operator_has_just_confirmed(void **)
{
    static const struct {
        const char *stonith_admin;
        bool counts;
    } histories[] = {
        {HISTORY(EVENT("n1", "2026-11-21 11:59:00Z") EVENT("a human", "2026-11-21 11:59:00Z")),
         true},
        {HISTORY(EVENT("a human", "2026-11-21 11:58:59Z")), false},
        {HISTORY(EVENT("a human", "2026-11-21 20:59:00 +09:00")), true},
        {HISTORY(EVENT("a human", "2026-11-21 20:58:59 +09:00")), false},
        {HISTORY(EVENT("a human", "2026-11-21 11:59:00.123456Z")), true},
        {HISTORY(CONFIRMED YESTERDAY), true},
        {HISTORY(EVENT("n1", "2026-11-21 12:00:00Z")), false},
        {HISTORY(EVENT("a human", "today")), false},
        {HISTORY("<fence_event action='off' target='n2' status='pending'/>"), false},
        {HISTORY(""), false},
        {"echo 'Could not connect to fencer' >&2; exit 102", false},
        {"exit 0", false},
    };
    static const struct fence_case ends = {"confirmed",
                                           OFF,
                                           .script = {NEVER_STOPS},
                                           FAILED,
                                           .says = {"the cluster already knows that n2 is down"},
                                           .never_says = "confirm"};
    static const struct fence_case goes_on = {
        "not confirmed", OFF,
        .script = {
            OWN_RUNS, {STOPS(TARGET)}, {IS(TARGET, "stopping"), .times = 11}, HAS_STOPPED(TARGET)}};

    for (size_t i = 0; i < ARRAY_LEN(histories); i++) {
        fake_program("stonith_admin", histories[i].stonith_admin);
        fence_cases_run(histories[i].counts ? &ends : &goes_on, 1);
        assert_string_equal(fake_program_arguments(),
                            "--history\nn2\n--verbose\n--output-as=xml\n");
    }
    fake_program("stonith_admin",
                 "[ $(grep -c history \"${0%/*}/arguments\") = 3 ] && " HISTORY(CONFIRMED));
    fence_cases_run(&ends, 1);
    fake_program("stonith_admin", HISTORY(YESTERDAY));
}

/* Each change of a node attribute makes Pacemaker plan again, which costs clients a second. */
static void
off_asks_for_a_confirmation_only_if_it_is_needed(void **)
{
    static const struct fence_case cases[] = {
        {"the instance just takes its time", OFF,
         .script = {OWN_RUNS,
                    {STOPS(TARGET)},
                    {IS(TARGET, "stopping"), .times = 50},
                    HAS_STOPPED(TARGET)},
         .says = {"still waiting"}, .changes = ""},
        {"IAM denies the stop", OFF,
         .script = {OWN_RUNS, {DENIES("StopInstances"), .times = 2}, {IS(TARGET, "running")}},
         FAILED, .says = {"off of " TARGET " failed: IAM denies ec2:StopInstances"},
         .never_says = "refuses to skip", .changes = REQUEST "(IAM denies ec2:StopInstances)\n"},
        {"EC2 does not answer", OFF,
         .script = {OWN_RUNS,
                    {STOPS(TARGET)},
                    {.body = "Action=DescribeInstances", .error = ERR_CONNECT, ALWAYS}},
         FAILED, .says = {"still trying"}},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
    assert_non_null(strstr(fence_case_changes(), "\n" REQUEST)); /* not only at the end */
}

static void
off_withdraws_the_request_of_an_earlier_attempt(void **state)
{
    static const struct fence_case fails = {
        OFF, .script = {OWN_RUNS, {STOPS(TARGET)}, {IS(TARGET, "stopping"), .times = 68}}, FAILED,
        .says = {"pcs stonith confirm n2"},
        .changes = REQUEST "(" TARGET " is still stopping at the end of power_timeout)\n"};
    static const struct fence_case succeeds = {
        OFF, .script = {{IS(OWN, "running")}, {STOPS(TARGET)}, HAS_STOPPED(TARGET)},
        .changes = WITHDRAWN};

    (void)fence_case_run(*state, &fails);
    (void)fence_case_run(*state, &succeeds);
}

/* Without pcmk_reboot_timeout, Pacemaker ends each attempt after a minute by a signal. */
static void
off_asks_also_after_several_short_attempts(void **state)
{
    struct fake *f = *state;

    FAKE_SCRIPT(f, OWN_KEEPS_RUNNING, {STOPS(TARGET), ALWAYS}, {IS(TARGET, "stopping"), ALWAYS});
    for (int i = 0; i < 3; i++) {
        f->cancel_sleep = f->n_sleeps + 48;
        (void)fence_case_run(f, &(struct fence_case){OFF, FAILED, .says = {"ended by a signal"}});
        assert_int_equal(strstr(fence_case_changes(), REQUEST) != nullptr, i == 2);
    }
}

/* Pacemaker repeats the attempt at once, and with stonith-max-attempts=INFINITY for ever. */
static void
off_that_ec2_refuses_for_good_is_repeated_slowly(void **state)
{
    static const struct fence_case denied = {OFF, FAILED, .says = {"IAM denies ec2:StopInstances"}};
    static const uint64_t pauses_ms[] = {0, 2000, 10000};
    struct fake *f = *state;
    uint64_t begun_ms = 0;

    FAKE_SCRIPT(f, OWN_KEEPS_RUNNING, {DENIES("StopInstances"), ALWAYS},
                {IS(TARGET, "running"), ALWAYS});
    for (size_t i = 0; i < ARRAY_LEN(pauses_ms); i++) {
        begun_ms = f->mono_ms;
        (void)fence_case_run(f, &denied);
        assert_int_equal(f->mono_ms - begun_ms, pauses_ms[i]);
        f->mono_ms += i == 0 ? 20000 : 100000;
    }
    fake_program("stonith_admin", HISTORY(CONFIRMED));
    begun_ms = f->mono_ms;
    (void)fence_case_run(f, &denied);
    assert_uint_in_range(f->mono_ms - begun_ms, 500, 2500);
    assert_non_null(strstr(fence_case_changes(), WITHDRAWN));
}

#define PAIR(name) "<nvpair id='x' name='" name "' value='v'/>"
#define STATE(name, attributes, more)                                                              \
    "<node_state id='1' uname='" name "' " attributes "><transient_attributes id='1'>"             \
    "<instance_attributes id='x'>" more "</instance_attributes></transient_attributes>"            \
    "</node_state>"

#define UP   "in_ccm='true' crmd='online' join='member' expected='member'"
#define UP_3 "in_ccm='1798092476' crmd='1798092476' join='member' expected='member'"
/* Lost, and not fenced yet. */
#define LOST   "in_ccm='false' crmd='offline' join='member' expected='member'"
#define LOST_3 "in_ccm='0' crmd='0' join='member' expected='member'"
#define DOWN   "in_ccm='false' crmd='offline' join='down' expected='down'"

#define QUERY         "--query\n--scope=status\n"
#define DELETED(name) "--node=n2\n--name=" name "\n--delete\n"

static void
attributes_are_deleted_when_their_cause_has_ended(void **)
{
    static const struct {
        const char *n1;
        const char *arguments;
    } cases[] = {
        {STATE("n1", LOST, ""), QUERY},
        {STATE("n1", LOST_3, ""), QUERY},
        {"", QUERY},
        {STATE("n1", DOWN, ""), QUERY DELETED("fencing-n1")},
        {STATE("n1", UP, ""), QUERY DELETED("fencing-n1") DELETED("restart-n1")},
        {STATE("n1", UP_3, ""), QUERY DELETED("fencing-n1") DELETED("restart-n1")},
    };

    fake_program("attrd_updater", "exit 0");
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        char script[2048];

        (void)snprintf(script, sizeof(script), "echo \"<status>%s%s</status>\"", cases[i].n1,
                       STATE("n2", UP,
                             PAIR("fencing-n1") PAIR("restart-n1") PAIR("ready-n1")
                                 PAIR("fencing-problem")));
        fake_program("cibadmin", script);
        (void)fake_program_arguments();
        operator_tidy(deadline_in(&clock_system, nullptr, 30000, -1));
        assert_string_equal(fake_program_arguments(), cases[i].arguments);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(off_ends_when_an_operator_has_just_confirmed),
        cmocka_unit_test(off_asks_for_a_confirmation_only_if_it_is_needed),
        FAKE_TEST(off_withdraws_the_request_of_an_earlier_attempt),
        FAKE_TEST(off_asks_also_after_several_short_attempts),
        FAKE_TEST(off_that_ec2_refuses_for_good_is_repeated_slowly),
        cmocka_unit_test(attributes_are_deleted_when_their_cause_has_ended),
    };

    return cmocka_run_group_tests(tests, fence_case_setup, fake_program_teardown);
}
