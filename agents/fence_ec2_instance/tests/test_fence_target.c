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

#define BY_ADDRESS "Filter.1.Name=network-interface.addresses.private-ip-address&Filter.1.Value.1="
#define OF_N2      BY_ADDRESS "10.0.4.10&MaxResults"
#define OF_BOTH    BY_ADDRESS "10.0.4.10&Filter.1.Value.2=127.0.0.1"
#define OF_ALL     BY_ADDRESS "127.0.0.1&Filter.1.Value.2=10.0.4.10&"

/* The node n1 has this host's address, and n2 is another one. */
#define IPV4(...) .address = {.family = AF_INET, .ip.bytes = {__VA_ARGS__}, .prefix_len = 32}
#define NODE_N1                                                                                    \
    {                                                                                              \
        "n1", OWN, IPV4(127, 0, 0, 1)                                                              \
    }

static struct cluster_node unknown[] = {NODE_N1, {"n2", "", IPV4(10, 0, 4, 10)}};
static struct cluster_node recorded[] = {NODE_N1, {"n2", TARGET, IPV4(10, 0, 4, 10)}};
static struct cluster_node remote[] = {NODE_N1, {.name = "n2"}};

#define IN(cluster)     .by_pacemaker = true, .nodes = {cluster, 2}
#define OFF(plug)       "action=off\nnodename=n2\nplug=" plug "\n"
#define WRONG_MAP(plug) TARGET " is the instance of n2, not " plug ": correct pcmk_host_map"

/* One request finds both instances. */
static void
node_in_the_same_vpc_is_found_by_its_address(void **state)
{
#define IS_FOUND                                                                                   \
    .script = { OWN_ID, {SHOWS(OF_BOTH, STRANGER N1 N2)}, {STOPS(TARGET)}, {IS(TARGET, "stopped")} }
    static const struct fence_case cases[] = {
        {"no map", OFF("n2"), IN(unknown), IS_FOUND},
        {"an entry without an id", OFF(""), IN(unknown), IS_FOUND},
        {"the right id", OFF(TARGET), IN(unknown), IS_FOUND},
        {"an old id", OFF(OLD), IN(unknown), IS_FOUND, .says = {WRONG_MAP(OLD)}},
        {"the own id", OFF(OWN), IN(unknown), IS_FOUND, .says = {WRONG_MAP(OWN)}},
    };

    (void)state;
    fence_cases_run(cases, ARRAY_LEN(cases));
}

/* A script without a rule for StopInstances fails the test at a stop. */
static void
other_node_is_fenced_only_by_its_own_instance(void **state)
{
#define WAS(id)                                                                                    \
    OWN_ID, {SHOWS(OF_BOTH, N1)}, {STOPS(id)},                                                     \
    {                                                                                              \
        IS(id, "terminated")                                                                       \
    }
#define NOT_N2 OWN " is the instance of this node, n1, and not of n2"
    static const struct fence_case cases[] = {
        {"EC2 still lists an old instance of the node", OFF(OLD), IN(unknown),
         .script = {WAS(OLD),
                    {SHOWS(OF_N2, INSTANCE(TARGET, "running", HAS(OTHER_VPC, "10.0.4.10", "")))}},
         FAILED, .says = {" has the address of n2: correct pcmk_host_map"}},
        {"nobody has the address any more", OFF(OLD), IN(unknown),
         .script = {WAS(OLD), {SHOWS(OF_N2, "")}}},
        {"the node is known to have been the instance", OFF("n2"), IN(recorded),
         .script = {WAS(TARGET)}},
        {"the own instance", OFF(OWN), IN(remote), .script = {OWN_RUNS}, FAILED, .says = {NOT_N2}},
        {"the own instance in another region", OFF(OWN) "region=" REMOTE, IN(remote),
         .script = {OWN_RUNS}, FAILED, .says = {NOT_N2}},
        {"nothing is known", OFF("n2"), IN(unknown),
         .script = {OWN_ID, {SHOWS(OF_BOTH, N1 STRANGER)}}, FAILED,
         .says = {"no instance of n2 is known in this VPC: set pcmk_host_map"}},
        {"a tag", OFF("n2") "tag=node", IN(unknown),
         .script = {OWN_ID,
                    {SHOWS("Filter.1.Name=tag%3Anode&Filter.1.Value.1=n2&Filter.1.Value.2=n1",
                           N1 N2 COPY_OF_N2("terminated"))},
                    {STOPS(TARGET)},
                    {IS(TARGET, "stopped")}}},
        {"a tag of two instances", OFF("n2") "tag=node", IN(unknown),
         .script = {OWN_ID, {SHOWS("tag%3Anode", N1 N2 COPY_OF_N2("stopped"))}}, FAILED,
         .says = {TARGET " and " OLD " both have tag:node=n2"}},
    };

    (void)state;
    fence_cases_run(cases, ARRAY_LEN(cases));
}

/* One request for each monitor, and one change of the configuration for each new instance. */
static void
monitor_records_instances_and_shows_stops_that_nobody_wanted(void **state)
{
#define SEES(instances) "action=monitor", .script = { OWN_ID, {SHOWS(OF_ALL, N1 instances)} }
#define SHOWN(reason, first)                                                                       \
    "--name=restart-n2 --update=n2 does not start (" reason "): " first                            \
    "aws ec2 start-instances --instance-ids " TARGET "\n"
    static const struct fence_case cases[] = {
        {"a new instance", SEES(STRANGER N2), IN(unknown),
         .changes = "--node=n2 --lifetime=forever --name=ec2-instance --update=" TARGET "\n"},
        {"a known instance", SEES(STRANGER N2), IN(recorded), .changes = ""},
        {"a tag of two instances", "action=monitor\ntag=node", IN(unknown),
         .script = {OWN_ID, {SHOWS("tag%3Anode", N1 N2 COPY_OF_N2("stopped"))}}, .changes = ""},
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
    };

    (void)state;
    fence_cases_run(cases, ARRAY_LEN(cases));
}

/* Pacemaker asks in the emergency, too, and EC2 may not answer then: the scripts are empty. */
static void
pacemaker_learns_without_ec2_which_nodes_can_be_fenced(void **state)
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

    (void)state;
    fence_cases_run(cases, ARRAY_LEN(cases));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(node_in_the_same_vpc_is_found_by_its_address),
        cmocka_unit_test(other_node_is_fenced_only_by_its_own_instance),
        cmocka_unit_test(monitor_records_instances_and_shows_stops_that_nobody_wanted),
        cmocka_unit_test(pacemaker_learns_without_ec2_which_nodes_can_be_fenced),
    };

    return cmocka_run_group_tests(tests, fence_case_setup, fake_program_teardown);
}
