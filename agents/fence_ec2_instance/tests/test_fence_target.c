/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test which instance the fence agent finds for a node. */
#include "fence_case.h"

#define OLD       "i-0123456789abcdef9"
#define OTHER_VPC "vpc-0fedcba9876543210"

#define HAS(vpc, address, name)                                                                    \
    "<vpcId>" vpc "</vpcId><networkInterfaceSet><item><privateIpAddress>" address                  \
    "</privateIpAddress></item></networkInterfaceSet>"                                             \
    "<tagSet><item><key>node</key><value>" name "</value></item></tagSet>"
#define N1 INSTANCE(OWN, "running", HAS(FAKE_VPC, "127.0.0.1", "n1"))
#define N2_IS(state, reason)                                                                       \
    INSTANCE(TARGET, state,                                                                        \
             HAS(FAKE_VPC, "10.0.4.10", "n2") "<stateReason><code>" reason                         \
                                              "</code></stateReason>")
#define N2 N2_IS("running", "")
/* Another VPC of the region has the same addresses. */
#define STRANGER          INSTANCE(OLD, "running", HAS(OTHER_VPC, "10.0.4.10", ""))
#define COPY_OF_N2(state) INSTANCE(OLD, state, HAS("", "", "n2"))

#define BY_ID      "Filter.1.Name=instance-id&Filter.1.Value.1="
#define BY_ADDRESS "Filter.1.Name=network-interface.addresses.private-ip-address&Filter.1.Value.1="
#define OF_BOTH    BY_ADDRESS "10.0.4.10&Filter.1.Value.2=127.0.0.1&MaxResults=1000"
#define BY_TAG     "Filter.1.Name=tag%3Anode&Filter.1.Value.1=n2&"

/* The node n1 has this host's address, and n2 is another one. */
#define IPV4(...) {.family = AF_INET, .ip.bytes = {__VA_ARGS__}, .prefix_len = 32}
#define N1_IN(vpc)                                                                                 \
    {"n1", OWN, {IPV4(127, 0, 0, 1)}, 1, vpc, IPV4(127, 0, 0, 1), 1, true, .region = FAKE_REGION}
#define NODE_N2(id)                                                                                \
    .name = "n2", .instance = id, .addresses = {IPV4(10, 0, 4, 10)}, .n_addresses = 1
#define WAS_IN(vpc) .vpc_id = vpc, .recorded_address = IPV4(10, 0, 4, 10)

static struct cluster_node unknown[] = {N1_IN(FAKE_VPC), {NODE_N2("")}};
static struct cluster_node joined[] = {N1_IN(FAKE_VPC), {NODE_N2(""), .is_member = true}};
static struct cluster_node recorded[] = {
    N1_IN(FAKE_VPC), {NODE_N2(TARGET), WAS_IN(FAKE_VPC), .is_member = true, .region = FAKE_REGION}};
static struct cluster_node replaced[] = {N1_IN(FAKE_VPC),
                                         {NODE_N2(OLD), WAS_IN(FAKE_VPC), .is_member = true}};
static struct cluster_node upgraded[] = {N1_IN(FAKE_VPC), {NODE_N2(OLD), .is_member = true}};
static struct cluster_node far[] = {N1_IN(FAKE_VPC), {NODE_N2(OLD), WAS_IN(OTHER_VPC)}};
static struct cluster_node copied[] = {N1_IN(OTHER_VPC),
                                       {NODE_N2(OLD), WAS_IN(OTHER_VPC), .is_member = true}};
/* A restored n1 in the VPC of its original OLD, with the original's address for n2. */
static struct cluster_node restored[] = {{"n1",
                                          OLD,
                                          {IPV4(127, 0, 0, 1)},
                                          1,
                                          FAKE_VPC,
                                          IPV4(10, 0, 2, 10),
                                          1,
                                          true,
                                          .region = FAKE_REGION},
                                         {NODE_N2(TARGET), WAS_IN(FAKE_VPC)}};
static struct cluster_node tunnelled[] = {
    {"n1", OWN, {IPV4(127, 0, 0, 1)}, 1, FAKE_VPC, {}, 1, true, .region = FAKE_REGION},
    {NODE_N2(OLD), .vpc_id = FAKE_VPC, .is_member = true}};
static struct cluster_node remote[] = {N1_IN(FAKE_VPC), {.name = "n2"}};

#define IN(cluster)     .by_pacemaker = true, .nodes = {cluster, 2, true}
#define OFF(plug)       "action=off\nnodename=n2\nplug=" plug "\n"
#define WRONG_MAP(plug) TARGET " is the instance of n2, not " plug ": correct pcmk_host_map"
#define IS_STOPPED(id)  {STOPS(id)}, HAS_STOPPED(id)
#define GONE(id)        INSTANCE(id, "terminated", "")
#define THERE           .url = "ec2." REMOTE

/* The scripts have all requests: usually one comes before the stop. */
static void
node_in_the_same_vpc_is_found_by_its_address(void **)
{
#define SEARCHES {SHOWS(OF_BOTH, STRANGER N1 N2)}, IS_STOPPED(TARGET)
#define READS    .script = { OWN_ID, {SHOWS(BY_ID TARGET, N1 N2 STRANGER)}, IS_STOPPED(TARGET) }
    static const struct fence_case cases[] = {
        {"no map", OFF("n2"), IN(unknown), .script = {OWN_ID, SEARCHES}},
        {"an entry without an id", OFF(""), IN(unknown), .script = {OWN_ID, SEARCHES}},
        {"a tag", OFF("n2") "tag=node", IN(unknown), .script = {OWN_ID, SEARCHES}},
        {"the right id", OFF(TARGET), IN(unknown), READS},
        {"a record", OFF("n2"), IN(recorded), READS},
        {"a record and another id", OFF(OLD), IN(recorded), READS, .says = {WRONG_MAP(OLD)}},
        {"a record and another tag", OFF("n2") "tag=x", IN(recorded), READS,
         .says = {"lacks the tag x=n2"}},
        {"a record and the own id", OFF(OWN), IN(recorded), READS, .says = {WRONG_MAP(OWN)}},
        {"the tag is on a predecessor", OFF("n2") "tag=x", IN(unknown),
         .script = {OWN_ID, {SHOWS("tag%3Ax", COPY_OF_N2("stopped"))}, SEARCHES}},
        {"skip_race_check", OFF("n2") "skip_race_check=1", IN(unknown),
         .script = {OWN_ID,
                    IMDS_GIVES("/latest/meta-data/mac", FAKE_MAC),
                    IMDS_GIVES_IDS,
                    {SHOWS(BY_ID OWN, N1)},
                    SEARCHES}},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

static void
node_in_another_region_is_found_by_its_address(void **)
{
#define N2_THERE INSTANCE(TARGET, "running", HAS(OTHER_VPC, "10.0.4.10", "n2"))
#define OWN_IS_READ                                                                                \
    OWN_ID,                                                                                        \
    {                                                                                              \
        .url = "ec2." FAKE_REGION, SHOWS(BY_ID OWN, N1)                                            \
    }
    static const struct fence_case cases[] = {
        {"a record", OFF("n2") "region=" REMOTE, IN(far),
         .script = {OWN_IS_READ, {THERE, SHOWS(BY_ID OLD, STRANGER)}, IS_STOPPED(OLD)}},
        {"an old record and the right map", OFF(TARGET) "region=" REMOTE, IN(upgraded),
         .script = {OWN_IS_READ,
                    {THERE, SHOWS(BY_ID OLD, GONE(OLD) N2_THERE)},
                    {THERE, SHOWS(OF_BOTH, N2_THERE)},
                    IS_STOPPED(TARGET)}},
        {"the search is denied", OFF(TARGET) "region=" REMOTE, IN(unknown),
         .script = {OWN_IS_READ,
                    {THERE, SHOWS(BY_ID TARGET, N2_THERE)},
                    {DENIES("DescribeInstances&Version=2016-11-15&" BY_ADDRESS)},
                    IS_STOPPED(TARGET)}},
        {"an old record and an old map", OFF(OLD) "region=" REMOTE, IN(upgraded),
         .script = {OWN_IS_READ,
                    {THERE, SHOWS(BY_ID OLD, GONE(OLD))},
                    {THERE, SHOWS(OF_BOTH, N2_THERE)}},
         FAILED,
         .says = {"its address is on " TARGET " (" OTHER_VPC "), the record names " OLD
                  " (terminated), the map names " OLD " (terminated)"}},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

/* A script without a rule for StopInstances fails the test at a stop. */
static void
no_other_instance_is_stopped(void **)
{
#define NOT_N2 OWN " is the instance of this node, n1, and not of n2"
    static const struct fence_case cases[] = {
        {"the instance is terminated", OFF("n2"), IN(recorded),
         .script = {OWN_ID, {SHOWS(BY_ID TARGET, N1 GONE(TARGET))}, {SHOWS(OF_BOTH, N1 STRANGER)}}},
        {"another instance has got the address", OFF(OLD), IN(replaced),
         .script = {OWN_ID, {SHOWS(BY_ID OLD, N1 GONE(OLD))}, {SHOWS(OF_BOTH, N1 N2)}}, FAILED,
         .says = {"pcs node attribute n2 ec2-instance=" TARGET, "pcs stonith confirm n2"}},
        {"the first read shows the address on a predecessor", "action=reboot\nnodename=n2\nplug=n2",
         IN(replaced),
         .script =
             {OWN_ID,
              {SHOWS(BY_ID OLD "&", N1 INSTANCE(OLD, "running", HAS(FAKE_VPC, "10.0.4.10", "")))},
              {STOP_FINDS(OLD, "stopped")},
              {SHOWS(BY_ID OLD, INSTANCE(OLD, "stopped", HAS(FAKE_VPC, "10.0.4.99", "")))},
              {SHOWS(BY_ID OLD "&", N1 INSTANCE(OLD, "stopped", HAS(FAKE_VPC, "10.0.4.99", "")))},
              {SHOWS(OF_BOTH, N1 N2)}},
         FAILED, .says = {OLD " no longer has the address of n2", "its address is on " TARGET}},
        {"EC2 no longer lists the instance", OFF("n2"), IN(recorded),
         .script = {OWN_ID, {SHOWS(BY_ID TARGET, N1)}, {SHOWS(OF_BOTH, N1)}}, FAILED,
         .says = {"no instance has its address, the record names " TARGET " (not listed)",
                  "pcs stonith confirm n2"}},
        {"this node is a copy", OFF(OLD), IN(copied),
         .script = {OWN_ID, {SHOWS(BY_ID OLD, N1 STRANGER)}, {SHOWS(OF_BOTH, N1 STRANGER)}}, FAILED,
         .says = {"this node is a copy from " OTHER_VPC, "remove it from this cluster"}},
        {"a stranger has the address in the VPC of a copy", OFF(OLD), IN(copied),
         .script = {OWN_ID, {SHOWS(BY_ID OLD, N1 STRANGER)}, {SHOWS(OF_BOTH, N1 N2 STRANGER)}},
         FAILED, .says = {"is uncertain", "pcs stonith confirm n2"}},
        {"the same after the records were deleted", OFF(OLD), IN(unknown),
         .script = {OWN_ID, {SHOWS(BY_ID OLD, N1 STRANGER)}, {SHOWS(OF_BOTH, N1 N2 STRANGER)}},
         FAILED, .says = {"is uncertain", "pcs stonith confirm n2"}},
        {"the own instance", OFF(OWN), IN(remote), .script = {OWN_RUNS}, FAILED, .says = {NOT_N2}},
        {"nothing is known", OFF("n2"), IN(unknown),
         .script = {OWN_ID, {SHOWS(OF_BOTH, N1 STRANGER)}}, FAILED,
         .says = {"no instance of n2 is known", "set pcmk_host_map"}},
        {"a tag of two instances", OFF("n2") "tag=node", IN(remote),
         .script = {OWN_RUNS, {SHOWS(BY_TAG, N2 COPY_OF_N2("stopped"))}}, FAILED,
         .says = {"the tag is on " TARGET " (running), the tag is on " OLD " (stopped)"}},
        {"on starts the node and not its predecessor", "action=on\nnodename=n2\nplug=" OLD,
         IN(recorded),
         .script = {OWN_ID,
                    {SHOWS(BY_ID TARGET "&", N1 N2 COPY_OF_N2("stopped"))},
                    {IS(TARGET, "running")}}},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

static void
copy_in_the_vpc_of_its_original_neither_fences_nor_records(void **)
{
#define SHOWS_ALL(old)                                                                             \
    SHOWS("Action=DescribeInstances", N1 N2 INSTANCE(OLD, old, HAS(FAKE_VPC, "10.0.2.10", "")))
    static const struct fence_case cases[] = {
        {"off", OFF("n2"), IN(restored), .script = {OWN_ID, {SHOWS_ALL("running"), ALWAYS}}, FAILED,
         .says = {"this cluster is a copy, and the original n1 is " OLD, "ocf-aws adopt"}},
        {"on", "action=on\nnodename=n2\nplug=n2", IN(restored),
         .script = {OWN_ID, {SHOWS_ALL("running"), ALWAYS}}, FAILED, .says = {"is a copy"}},
        {"monitor", "action=monitor", IN(restored),
         .script = {OWN_ID, {SHOWS_ALL("running"), ALWAYS}}, .changes = ""},
        {"the node has replaced a stopped instance", OFF("n2"), IN(restored),
         .script = {OWN_ID, {SHOWS_ALL("stopped"), .times = 2}, IS_STOPPED(TARGET)}},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

#define WITHOUT_ADDRESS(id) INSTANCE(id, "running", HAS(FAKE_VPC, "10.0.9.9", ""))

static void
node_with_a_detached_interface_is_found_by_its_record(void **)
{
#define IS_DETACHED                                                                                \
    OWN_ID,                                                                                        \
    {                                                                                              \
        SHOWS(BY_ID OLD "&", N1 WITHOUT_ADDRESS(OLD))                                              \
    }
    static const struct fence_case cases[] = {
        {"a map", OFF(OLD), IN(replaced),
         .script = {IS_DETACHED, {SHOWS(OF_BOTH, N1)}, IS_STOPPED(OLD)}},
        {"no map", OFF("n2"), IN(replaced),
         .script = {IS_DETACHED, {SHOWS(OF_BOTH, N1)}, IS_STOPPED(OLD)}},
        {"the interface may be on a successor", OFF(OLD), IN(replaced),
         .script = {IS_DETACHED, {SHOWS(OF_BOTH, N1 N2)}}, FAILED, .says = {"is uncertain"}},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

/* The node is OLD, and TARGET has got the address that the node has in the tunnel. */
static void
holder_of_a_tunnel_address_is_neither_stopped_nor_recorded(void **)
{
#define SHOWS_TUNNEL SHOWS("Action=DescribeInstances", WITHOUT_ADDRESS(OWN) WITHOUT_ADDRESS(OLD) N2)
    static const struct fence_case cases[] = {
        {"monitor", "action=monitor", IN(tunnelled), .script = {OWN_ID, {SHOWS_TUNNEL, ALWAYS}},
         .changes = ""},
        {"off", OFF("n2"), IN(tunnelled), .script = {OWN_ID, {SHOWS_TUNNEL}, IS_STOPPED(OLD)}},
        {"version 0.3.0 has recorded the holder", OFF(OLD), IN(recorded),
         .script = {OWN_ID, {SHOWS_TUNNEL, ALWAYS}}, FAILED, .says = {"run ocf-aws check on n2"}},
        {"no record, and skip_race_check", OFF("n2") "skip_race_check=1", IN(unknown),
         .script = {OWN_ID,
                    IMDS_GIVES("/latest/meta-data/mac", FAKE_MAC),
                    IMDS_GIVES_IDS,
                    {SHOWS(BY_ID OWN, WITHOUT_ADDRESS(OWN))},
                    {SHOWS(OF_BOTH, N2)}},
         FAILED, .says = {"run ocf-aws check on n2"}},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

static void
recorded_instance_is_read_by_id_when_lists_fail(void **)
{
#define PASSES(id) "DescribeInstances&Version=2016-11-15&InstanceId.1=" id
#define LISTS_FAIL                                                                                 \
    OWN_ID, {FAILS("DescribeInstances&Version=2016-11-15&Filter", 503, "Unavailable"), ALWAYS}
#define BRIEFLY OFF("n2") "power_timeout=20"
    static const struct fence_case cases[] = {
        {"errors", OFF("n2"), IN(recorded),
         .script = {LISTS_FAIL, {SHOWS(PASSES(TARGET), N1 N2)}, IS_STOPPED(TARGET)},
         .sends = "Filter.1.Name", .n_sent = 1},
        {"no answers", OFF("n2"), IN(recorded),
         .script = {OWN_ID,
                    {.body = "Filter", .takes_ms = 60000, ALWAYS},
                    {SHOWS(PASSES(TARGET), N1 N2)},
                    IS_STOPPED(TARGET)}},
        {"a record of 0.2.0 in another VPC needs a search", OFF("n2"), IN(upgraded),
         .script = {LISTS_FAIL,
                    {SHOWS(PASSES(OLD), N1 STRANGER)},
                    {SHOWS(PASSES(OWN), N1), ALWAYS},
                    IS_STOPPED(OLD)}},
        {"a terminated instance may have a successor", BRIEFLY, IN(recorded),
         .script = {LISTS_FAIL, {SHOWS(PASSES(TARGET), N1 GONE(TARGET)), ALWAYS}}, FAILED,
         .says = {"Unavailable"}},
        {"the address may be on a successor", BRIEFLY, IN(recorded),
         .script = {LISTS_FAIL, {SHOWS(PASSES(TARGET), N1 WITHOUT_ADDRESS(TARGET)), ALWAYS}},
         FAILED, .says = {"Unavailable"}},
        {"no read works", BRIEFLY, IN(recorded),
         .script = {OWN_ID, {FAILS("DescribeInstances", 503, "Unavailable"), ALWAYS}}, FAILED,
         .says = {"Unavailable"}},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

/* Version 0.2.0 needed as many: its own state, the stop, the state of the instance, the start. */
static void
reboot_in_another_region_takes_four_round_trips(void **state)
{
    static const struct fence_case reboot = {.options = "action=reboot\nnodename=n2\nplug=" OLD
                                                        "\nregion=" REMOTE,
                                             IN(far),
                                             .script = {OWN_IS_READ,
                                                        {THERE, SHOWS(BY_ID OLD, STRANGER)},
                                                        {STOPS(OLD)},
                                                        {IS(OLD, "stopped")},
                                                        {STARTS}}};
    struct fake *f = *state;

    (void)fence_case_run(f, &reboot);
    assert_int_equal(f->n_waves - fake_count(f, "/latest/"), 4);
}

/* A search has more time than one request, because an account may have many pages of instances. */
static void
search_has_a_time_limit_for_each_page(void **state)
{
    static const struct fence_case slow = {
        .options = OFF("n2"),
        IN(unknown),
        .script = {OWN_ID,
                   {.body = OF_BOTH,
                    .times = 3,
                    .takes_ms = 4000,
                    .status = 200,
                    .answer = "<DescribeInstancesResponse><reservationSet/><nextToken>t</"
                              "nextToken></DescribeInstancesResponse>"},
                   SEARCHES}};

    (void)fence_case_run(*state, &slow);
}

/* One request for each monitor, and a change of the configuration only for a new instance. */
static void
monitor_records_members_and_shows_stops_that_nobody_wanted(void **)
{
#define SEES(instances) "action=monitor", .script = { OWN_ID, {SHOWS(BY_ID OWN, N1 instances)} }
#define FINDS(instances)                                                                           \
    "action=monitor", .script = {                                                                  \
        OWN_ID,                                                                                    \
        {SHOWS(BY_ID OWN, N1)},                                                                    \
        {SHOWS(BY_ADDRESS, N1 instances)}                                                          \
    }
#define SET(name, value) "--node=n2 --lifetime=forever --name=" name " --update=" value "\n"
#define REGION           SET("ec2-region", FAKE_REGION)
#define PLACE            SET("ec2-vpc", FAKE_VPC " 10.0.4.10")
#define SHOWN(reason, first)                                                                       \
    "--name=restart-n2 --update=n2 does not start (" reason "): " first                            \
    "aws ec2 start-instances --instance-ids " TARGET "\n"
    static const struct fence_case cases[] = {
        {"a new node", FINDS(STRANGER N2), IN(joined),
         .changes = PLACE SET("ec2-instance", TARGET) REGION},
        {"a new instance", FINDS(N2), IN(replaced), .changes = SET("ec2-instance", TARGET) REGION},
        {"a record of 0.2.0", FINDS(N2), IN(upgraded),
         .changes = PLACE SET("ec2-instance", TARGET) REGION},
        {"the records cannot be read", FINDS(N2), .by_pacemaker = true, .nodes = {joined, 2, false},
         .changes = ""},
        {"no member", FINDS(N2), IN(unknown), .changes = ""},
        {"a copy stays a copy", FINDS(STRANGER N2), IN(copied),
         .changes = SET("ec2-instance", TARGET) REGION},
        {"a known instance", SEES(STRANGER N2), IN(recorded), .changes = ""},
        {"no key", SEES(N2_IS("stopped", "Client.InternalError")), IN(recorded),
         .changes = SHOWN("Client.InternalError",
                          "allow kms:CreateGrant for the key of its disks, then ")},
        {"no capacity", SEES(N2_IS("stopped", "Server.InsufficientInstanceCapacity")), IN(recorded),
         .changes = SHOWN("Server.InsufficientInstanceCapacity", "")},
        {"StopInstances", SEES(N2_IS("stopped", "Client.UserInitiatedShutdown")), IN(recorded),
         .changes = ""},
        {"shutdown -h", SEES(N2_IS("stopped", "Client.InstanceInitiatedShutdown")), IN(recorded),
         .changes = ""},
        {"no reason", SEES(N2_IS("stopped", "")), IN(recorded), .changes = ""},
        {"running again", SEES(N2_IS("running", "Client.InternalError")), IN(recorded),
         .changes = ""},
        {"hibernated", SEES(N2_IS("stopped", "Client.UserInitiatedHibernate")), IN(recorded)},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
    assert_non_null(strstr(fence_case_changes(), "--name=restart-n2 --update=n2 is hibernated"));
}

/* Corosync has not noticed yet that the node is terminated, and a stranger has its address. */
static void
monitor_records_no_member_that_does_not_answer(void **)
{
    static const struct fence_case dead = {"dead", FINDS(N2), IN(replaced), .changes = ""};

    fake_program("crmadmin", "exit 124");
    fence_cases_run(&dead, 1);
    fake_program("crmadmin", "exit 0");
}

/* Pacemaker asks in the emergency, too, and EC2 may not answer then: the scripts are empty. */
static void
pacemaker_learns_without_ec2_which_nodes_can_be_fenced(void **)
{
#define STATUS(node) "action=status\nnodename=" node "\nplug=" node "\n"
    static const struct fence_case cases[] = {
        {"a node with an address", STATUS("n2"), IN(unknown)},
        {"a remote node", STATUS("n2"), IN(remote), FAILED},
        {"a remote node with a tag", STATUS("n2") "tag=node", IN(remote)},
        {"a remote node in the map", DO("status"), IN(remote)},
        {"no node", STATUS("n3"), IN(unknown), FAILED},
        {"all nodes", "action=list", IN(unknown)},
    };

    fence_cases_run(cases, ARRAY_LEN(cases));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(node_in_the_same_vpc_is_found_by_its_address),
        cmocka_unit_test(node_in_another_region_is_found_by_its_address),
        cmocka_unit_test(no_other_instance_is_stopped),
        cmocka_unit_test(copy_in_the_vpc_of_its_original_neither_fences_nor_records),
        cmocka_unit_test(node_with_a_detached_interface_is_found_by_its_record),
        cmocka_unit_test(holder_of_a_tunnel_address_is_neither_stopped_nor_recorded),
        cmocka_unit_test(recorded_instance_is_read_by_id_when_lists_fail),
        FAKE_TEST(reboot_in_another_region_takes_four_round_trips),
        FAKE_TEST(search_has_a_time_limit_for_each_page),
        cmocka_unit_test(monitor_records_members_and_shows_stops_that_nobody_wanted),
        cmocka_unit_test(monitor_records_no_member_that_does_not_answer),
        cmocka_unit_test(pacemaker_learns_without_ec2_which_nodes_can_be_fenced),
    };

    return cmocka_run_group_tests(tests, fence_case_setup, fake_program_teardown);
}
