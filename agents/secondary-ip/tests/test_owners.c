/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"
#include "tests/fake_program.h"

#include "../assignment.h"

#define PEER_ENI   "eni-0123456789abcdef2"
#define PEER       "i-0123456789abcdef2"
#define OTHER_ENI  "eni-0123456789abcdef9"
#define OTHER      "i-0123456789abcdef9"
#define SECOND_ENI "eni-0123456789abcdef3"

/* n1 is this node. */
#define CMAP                                                                                       \
    "cat <<'END'\n"                                                                                \
    "nodelist.node.0.name (str) = n1\n"                                                            \
    "nodelist.node.0.nodeid (u32) = 1\n"                                                           \
    "nodelist.node.0.ring0_addr (str) = 10.0.1.10\n"                                               \
    "nodelist.node.1.name (str) = n2\n"                                                            \
    "nodelist.node.1.nodeid (u32) = 2\n"                                                           \
    "nodelist.node.1.ring0_addr (str) = 10.0.1.11\n"                                               \
    "END"
#define RECORDED(instance)                                                                         \
    "<instance_attributes>"                                                                        \
    "<nvpair name='ec2-instance' value='" instance "'/></instance_attributes>"
#define CIB(instance, more)                                                                        \
    "cat <<'END'\n"                                                                                \
    "<nodes><node id='1' uname='n1'/><node id='2' uname='n2'>" instance "</node>" more             \
    "</nodes>\n"                                                                                   \
    "END"

#define ITEM(eni, attachment, address)                                                             \
    "<item><networkInterfaceId>" eni "</networkInterfaceId>" attachment                            \
    "<privateIpAddressesSet><item><privateIpAddress>" address "</privateIpAddress>"                \
    "<primary>true</primary></item></privateIpAddressesSet></item>"
#define ON(instance) "<attachment><instanceId>" instance "</instanceId></attachment>"
#define INTERFACES(items)                                                                          \
    "<DescribeNetworkInterfacesResponse><networkInterfaceSet>" items                               \
    "</networkInterfaceSet></DescribeNetworkInterfacesResponse>"
#define OWN  ITEM(FAKE_ENI, ON("i-0123456789abcdef1"), "10.0.1.10")
#define BOTH INTERFACES(OWN ITEM(PEER_ENI, ON(PEER), "10.0.1.11"))

static void
owners_check_takes_addresses_from_nodes_only(void **state)
{
    static const struct {
        const char *name;
        struct ec2_address_owner owner;
        const char *cib; /* nullptr: no cluster runs here */
        const char
            *answer; /* the interfaces that have the addresses of the nodes; nullptr: not asked */
        int code;
        const char *text;
    } cases[] = {
        {"nobody", {.eni_id = ""}, nullptr, nullptr, 0, ""},
        {"this interface", {.eni_id = FAKE_ENI}, nullptr, nullptr, 0, ""},
        {"a node that the fence agent knows",
         {.eni_id = SECOND_ENI, .instance_id = PEER},
         CIB(RECORDED(PEER), ""),
         nullptr,
         0,
         ""},
        {"a node that it does not know",
         {.eni_id = PEER_ENI, .instance_id = PEER},
         CIB("", ""),
         BOTH,
         0,
         ""},
        {"the second interface of a node",
         {.eni_id = SECOND_ENI, .instance_id = PEER},
         CIB("", ""),
         BOTH,
         0,
         ""},
        {"the interface that a terminated node left",
         {.eni_id = PEER_ENI},
         CIB("", ""),
         INTERFACES(OWN ITEM(PEER_ENI, "", "10.0.1.11")),
         0,
         ""},
        {"another instance",
         {.eni_id = OTHER_ENI, .instance_id = OTHER},
         CIB("", ""),
         BOTH,
         -ERR_CONFLICT,
         "10.0.1.100 belongs to " OTHER_ENI " of " OTHER ", not to a cluster node"},
        {"another instance, as its primary address",
         {.eni_id = OTHER_ENI, .instance_id = OTHER, .primary = true},
         CIB(RECORDED(PEER), ""),
         BOTH,
         -ERR_CONFLICT,
         "10.0.1.100 belongs to " OTHER_ENI " of " OTHER ", not to a cluster node"},
        {"a load balancer",
         {.eni_id = OTHER_ENI},
         CIB("", ""),
         BOTH,
         -ERR_CONFLICT,
         "10.0.1.100 belongs to " OTHER_ENI ", not to a cluster node"},
        {"a node, as its primary address",
         {.eni_id = PEER_ENI, .instance_id = PEER, .primary = true},
         CIB(RECORDED(PEER), ""),
         nullptr,
         -ERR_PARAM,
         "ip=\"10.0.1.100\" is the primary address of " PEER_ENI ": use a secondary address"},
        /* It may be a node that has failed. */
        {"an instance, while that of a node is not known",
         {.eni_id = OTHER_ENI, .instance_id = OTHER},
         CIB("", "<node id='r1' uname='r1' type='remote'/>"),
         BOTH,
         0,
         ""},
        {"an instance, without a cluster",
         {.eni_id = OTHER_ENI, .instance_id = OTHER},
         nullptr,
         nullptr,
         0,
         ""},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct secondary s = {.vip = {.interface = FAKE_LINK, .addresses = {.n = 1}}};
        size_t before = f->n_requests;
        struct err e = {};
        FAKE_INSTANCE ctx;

        print_message("  %s\n", cases[i].name);
        fake_instance_init(f, &ctx, nullptr);
        ctx.deadline = deadline_in(&clock_system, nullptr, 30000, -1);
        assert_true(addr_parse("10.0.1.100", &s.vip.addresses.items[0]));
        (void)snprintf(s.nic.eni_id, sizeof(s.nic.eni_id), FAKE_ENI);
        s.owners[0] = cases[i].owner;
        fake_program("corosync-cmapctl", cases[i].cib == nullptr ? "exit 1" : CMAP);
        fake_program("cibadmin", cases[i].cib == nullptr ? "exit 102" : cases[i].cib);
        if (cases[i].answer != nullptr) {
            FAKE_SCRIPT(f, {.body = "&Filter.2.Value.1=10.0.1.10&Filter.2.Value.2=10.0.1.11",
                            .status = 200,
                            .answer = cases[i].answer});
        }
        assert_int_equal(owners_check(&ctx, &s, &e), cases[i].code);
        assert_int_equal(e.code, cases[i].code);
        assert_string_equal(e.text, cases[i].text);
        assert_int_equal(f->n_requests - before, cases[i].answer == nullptr ? 0 : 1);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(owners_check_takes_addresses_from_nodes_only),
    };

    return cmocka_run_group_tests_name("owners", tests, fake_program_setup, fake_program_teardown);
}
