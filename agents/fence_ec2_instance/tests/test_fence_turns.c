/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test when a node of a split cluster may send a stop. */
#include "fence_case.h"

constexpr int STEP_MS = 250;
constexpr int SPAN_MS = 120000;
constexpr int N_STEPS = SPAN_MS / STEP_MS;
constexpr int GAP_MS = 5000;

#define PAIR(name, value) "<nvpair name='" name "' value='" value "'/>"

static void
set_cluster(const char *two_node, const char *properties, const char *options)
{
    char script[1024];

    (void)snprintf(script, sizeof(script), "echo 'runtime.votequorum.two_node (u8) = %s'",
                   two_node);
    fake_program("corosync-cmapctl", script);
    (void)snprintf(script, sizeof(script),
                   "echo \"<configuration><crm_config><cluster_property_set>%s"
                   "</cluster_property_set></crm_config><nodes/><resources>"
                   "<primitive class='stonith'><instance_attributes>%s</instance_attributes>"
                   "</primitive></resources></configuration>\"",
                   properties, options);
    fake_program("cibadmin", script);
}

/* Note for each step after a split whether a node that begins after `delay_ms` has its turn. */
static void
play(struct fake *f, uint64_t id, uint64_t delay_ms, int64_t split_s, bool ret[N_STEPS])
{
    static const struct fence_options options = {
        .by_pacemaker = true, .nodename = "n", .waits = true, .quiet = true};
    const struct cluster_node own = {.corosync_id = id};
    struct fence fence = {.options = &options,
                          .deadline = fake_deadline(f, HOUR_MS),
                          .begun_ms = f->mono_ms,
                          .own.node = &own,
                          .target.node.corosync_id = 3 - id};

    for (uint64_t ms = 0; ms < SPAN_MS; ms += STEP_MS) {
        fence.earlier_ms = ms - delay_ms;
        fence.own.read_s = split_s + (int64_t)(ms / MS_PER_S);
        ret[ms / STEP_MS] = ms >= delay_ms && fence_has_turn(&fence);
    }
}

static size_t
count_turns(const bool turns[N_STEPS], size_t from)
{
    size_t n = 0;

    for (size_t i = from; i < N_STEPS; i++) {
        n += turns[i] ? 1 : 0;
    }
    return n;
}

/* Only the first turns are as close as the delay makes them. */
static void
assert_apart(const bool winner[N_STEPS], const bool loser[N_STEPS], uint64_t delay_ms)
{
    for (uint64_t a = 0; a < SPAN_MS; a += STEP_MS) {
        for (uint64_t b = 0; b < SPAN_MS; b += STEP_MS) {
            bool are_first = a < 3000 && b < delay_ms + 3000;

            if (winner[a / STEP_MS] && loser[b / STEP_MS] && !are_first) {
                assert_true((a > b ? a - b : b - a) >= GAP_MS);
            }
        }
    }
}

static void
two_nodes_never_have_their_turns_at_the_same_time(void **state)
{
    static const struct {
        const char *two_node;
        const char *properties;
        const char *options;
        uint64_t delay_ms;
    } clusters[] = {
        {"1", "", PAIR("pcmk_delay_base", "n1:5s;n2:0s"), 5000},
        {"1", "", PAIR("pcmk_delay_max", "30"), 22000},
        {"1", "", PAIR("delay", "10") PAIR("pcmk_delay_base", "5s"), 15000},
        {"1", PAIR("priority-fencing-delay", "15s"), "", 15000},
        {"0", PAIR("no-quorum-policy", "ignore"), PAIR("pcmk_delay_base", "5s"), 5000},
    };
    bool winner[N_STEPS];
    bool loser[N_STEPS];

    for (size_t i = 0; i < ARRAY_LEN(clusters); i++) {
        set_cluster(clusters[i].two_node, clusters[i].properties, clusters[i].options);
        /* Half a round later the nodes have swapped their turns, so this covers both orders. */
        for (int64_t split_s = FAKE_WALL_S; split_s < FAKE_WALL_S + 16; split_s++) {
            play(*state, 1, 0, split_s, winner);
            play(*state, 2, clusters[i].delay_ms, split_s, loser);
            assert_apart(winner, loser, clusters[i].delay_ms);
            assert_true(winner[0] && loser[clusters[i].delay_ms / STEP_MS]);
            assert_true(count_turns(winner, N_STEPS - 16000 / STEP_MS) > 0);
            assert_true(count_turns(loser, N_STEPS - 16000 / STEP_MS) > 0);
        }
    }
}

static void
node_with_quorum_on_its_side_never_waits(void **state)
{
    bool turns[N_STEPS];

    set_cluster("0", "", PAIR("pcmk_delay_base", "5s"));
    play(*state, 1, 0, FAKE_WALL_S, turns);
    assert_int_equal(count_turns(turns, 0), N_STEPS);
}

/* The other node wins while EC2 refuses the requests of this one. */
static void
own_state_is_read_before_each_request(void **state)
{
    static const struct fence_case loses = {
        .options = DO("off"),
        .script = {OWN_ID,
                   {IS(OWN, "running"), .times = 2},
                   {FAILS("StopInstances", 503, "Unavailable"), .times = 2},
                   {IS(TARGET, "running"), ALWAYS},
                   {IS(OWN, "stopping")}},
        FAILED,
        .says = {"this node's own instance is stopping"}};

    (void)fence_case_run(*state, &loses);
}

/* The first answer comes after the first turn. Reads must not fall into step with the turns. */
static void
node_gets_a_turn_although_answers_are_slow(void **state)
{
#define NODE(id, address)                                                                          \
    INSTANCE(id, "running",                                                                        \
             "<vpcId>" FAKE_VPC "</vpcId><networkInterfaceSet><item><privateIpAddress>" address    \
             "</privateIpAddress></item></networkInterfaceSet>")
#define N1 NODE(OWN, "127.0.0.1")
#define N2 NODE(TARGET, "10.0.4.10")
    static struct cluster_node nodes[] = {
        {"n1", .addresses = {{.family = AF_INET, .ip.bytes = {127, 0, 0, 1}, .prefix_len = 32}},
         .n_addresses = 1, .corosync_id = 1},
        {"n2", .addresses = {{.family = AF_INET, .ip.bytes = {10, 0, 4, 10}, .prefix_len = 32}},
         .n_addresses = 1, .corosync_id = 2}};
    static const struct fence_case slow = {
        .options = DO("off") "skip_os_shutdown=false\n",
        .by_pacemaker = true,
        .nodes = {nodes, 2, true},
        .script =
            {OWN_ID,
             {SHOWS("Action=DescribeInstances", N1 N2), .takes_ms = 3000},
             {.action = "DescribeInstances", SHOWS(".1=" OWN, N1), .takes_ms = 1500, ALWAYS},
             {.action = "DescribeInstances", SHOWS(".1=" TARGET, N2), .takes_ms = 1500, ALWAYS},
             {DENIES("StopInstances")}},
        FAILED,
        .sends = "Action=StopInstances",
        .n_sent = 1};

    set_cluster("1", "", "");
    for (int64_t split_s = 0; split_s < 16; split_s++) {
        assert_int_equal(fake_setup(state), 0);
        ((struct fake *)*state)->wall_off_s = split_s;
        (void)fence_case_run(*state, &slow);
        assert_int_equal(fake_teardown(state), 0);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        FAKE_TEST(two_nodes_never_have_their_turns_at_the_same_time),
        FAKE_TEST(node_with_quorum_on_its_side_never_waits),
        cmocka_unit_test(node_gets_a_turn_although_answers_are_slow),
        FAKE_TEST(own_state_is_read_before_each_request),
    };

    return cmocka_run_group_tests(tests, fence_case_setup, fake_program_teardown);
}
