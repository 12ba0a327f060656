/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"
#include "tests/fake_program.h"

#include "base/array.h"
#include "ocf/actions.h"
#include "ocf/client.h"
#include "ocf/link.h"
#include "vip/foreign_routes.h"
#include "vip/routes.h"

#define PEER_ENI "eni-0123456789abcdef2"
#define PEER     "i-0123456789abcdef2"
#define ADDRESS  "10.1.0.10/32"
#define NETWORK  "0.0.0.0/0"

/* The targets of routes. A case names each of them by a letter. */
static const struct {
    char letter;
    struct ec2_route route;
} targets[] = {
    {'h', {.target = FAKE_ENI, .instance_id = "i-0123456789abcdef1"}},   /* here */
    {'p', {.target = PEER_ENI, .instance_id = PEER}},                    /* the other node */
    {'P', {.target = PEER_ENI, .instance_id = PEER, .blackhole = true}}, /* stopped */
    {'T', {.target = PEER_ENI, .blackhole = true}},                      /* terminated */
    {'2', {.target = "eni-00000002", .instance_id = PEER}},              /* its second interface */
    {'s', {.target = "eni-00000009", .instance_id = "i-00000009"}},      /* a stranger */
    {'S', {.target = "eni-00000008", .instance_id = "i-00000008", .blackhole = true}},
    {'D', {.target = "eni-00000007", .blackhole = true}}, /* deleted */
    {'g', {.target = "igw-00000001"}},
    {'G', {.target = "nat-00000001", .blackhole = true}},
};

#define CMAP                                                                                       \
    "cat <<'END'\n"                                                                                \
    "nodelist.node.0.nodeid (u32) = 1\n"                                                           \
    "nodelist.node.0.ring0_addr (str) = 10.0.1.10\n"                                               \
    "nodelist.node.1.nodeid (u32) = 2\n"                                                           \
    "nodelist.node.1.ring0_addr (str) = 10.0.1.11\n"                                               \
    "END"
#define NODES(more) "<nodes><node id='1' uname='n1'/><node id='2' uname='n2'/>" more "</nodes>"
#define CIB(nodes, constraints)                                                                    \
    "case $2 in *nodes) echo \"" nodes "\";; *) echo \"<configuration>" nodes                      \
    "<resources/><constraints>" constraints "</constraints></configuration>\";; esac"
#define CLUSTER CIB(NODES(""), "")
#define TICKET  CIB(NODES(""), "<rsc_ticket/>")
#define REMOTE  CIB(NODES("<node id='r' uname='r'/>"), "")

#define ITEM(eni, instance, address)                                                               \
    "<item><networkInterfaceId>" eni "</networkInterfaceId><attachment><instanceId>" instance      \
    "</instanceId></attachment><privateIpAddressesSet><item><privateIpAddress>" address            \
    "</privateIpAddress></item></privateIpAddressesSet></item>"
#define INTERFACES(items)                                                                          \
    "<DescribeNetworkInterfacesResponse><networkInterfaceSet>" items                               \
    "</networkInterfaceSet></DescribeNetworkInterfacesResponse>"
#define OWN   ITEM(FAKE_ENI, "i-0123456789abcdef1", "10.0.1.10")
#define BOTH  INTERFACES(OWN ITEM(PEER_ENI, PEER, "10.0.1.11"))
#define ASKED .body = "Action=DescribeNetworkInterfaces"

/* Set up this node. `cib` is the script of cibadmin, or nullptr if no cluster runs. */
static void
begin(struct fake *f, struct ocf_ctx *ctx, const char *cib)
{
    fake_program("corosync-cmapctl", cib == nullptr ? "exit 1" : CMAP);
    fake_program("cibadmin", cib == nullptr ? "exit 102" : cib);
    fake_instance_init(f, ctx, nullptr);
}

/*
 * Make a table for each letter, and separate the routes. `expected` has the letters of the routes
 * that must be foreign.
 */
static int
separate(struct ocf_ctx *ctx, struct foreign_routes *found, const char *destination,
         const char *letters, const char *expected)
{
    static const struct instance_nic nic = {.eni_id = FAKE_ENI, .vpc_id = FAKE_VPC};
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables tables = {};
    struct param_addresses addresses = {.n = 1};
    struct foreign_routes_input in = {
        .deadline = ctx->deadline, .nic = &nic, .addresses = &addresses};
    struct err e = {};

    assert_true(addr_parse_cidr(ADDRESS, &addresses.items[0]));
    assert_int_equal(ocf_aws(ctx, &in.session, &e), 0);
    for (const char *letter = letters; *letter != '\0'; letter++) {
        struct ec2_route_table table = {.id = {*letter}, .vpc_id = FAKE_VPC};

        for (size_t i = 0; i < ARRAY_LEN(targets); i++) {
            if (targets[i].letter == *letter) {
                ARRAY_PUSH(&table.routes, &table.n_routes, &targets[i].route);
            }
        }
        assert_true(addr_parse_cidr(destination, &table.routes[0].destination));
        ARRAY_PUSH(&tables.tables, &tables.n, &table);
    }
    TRY(foreign_routes_separate(ctx, found, &in, &tables, &e));
    assert_int_equal(found->n, strlen(expected));
    assert_int_equal(tables.n, strlen(letters) - strlen(expected));
    for (size_t i = 0; i < found->n; i++) {
        assert_int_equal(found->items[i].table_id[0], expected[i]);
    }
    return 0;
}

static void
foreign_routes_are_those_of_gateways_and_strangers(void **state)
{
    static const struct {
        const char *name;
        const char *destination;
        const char *routes;
        const char *foreign;
        const char *cib;
        const char *interfaces; /* EC2's answer; nullptr if EC2 must not be asked */
    } cases[] = {
        {"gateways, even deleted ones", NETWORK, "hgG", "gG", CLUSTER, nullptr},
        {"only a gateway", ADDRESS, "g", "g", CLUSTER, nullptr},
        {"a move of an address", ADDRESS, "pp", "", CLUSTER, nullptr},
        {"a failover after fencing", NETWORK, "PPg", "g", CLUSTER, nullptr},
        {"a deleted interface", NETWORK, "hD", "", CLUSTER, nullptr},
        {"the previous owner of an address", ADDRESS, "ssg", "g", CLUSTER, nullptr},
        {"a move of a network", NETWORK, "pp", "", CLUSTER, BOTH},
        {"the second interface of a node", NETWORK, "h2", "", CLUSTER, BOTH},
        {"only a stranger", NETWORK, "s", "s", CLUSTER, BOTH},
        {"a stranger beside a node", ADDRESS, "ps", "s", CLUSTER, BOTH},
        {"a stopped stranger beside a stopped node", NETWORK, "PS", "S", CLUSTER, BOTH},
        {"a stopped predecessor beside a stranger", NETWORK, "Ss", "s", CLUSTER, BOTH},
        {"a stranger beside a terminated node", ADDRESS, "Ds", "s", CLUSTER, INTERFACES(OWN)},
        {"a network without a cluster", NETWORK, "hsg", "sg", nullptr, nullptr},
        {"an address without a cluster", ADDRESS, "hsg", "g", nullptr, nullptr},
        {"a network with a ticket", NETWORK, "ps", "s", TICKET, BOTH},
        {"a network of a stranger with a ticket", NETWORK, "s", "s", TICKET, BOTH},
        {"a network of a stopped instance with a ticket", NETWORK, "S", "", TICKET, nullptr},
        {"an address of another site", ADDRESS, "ss", "", TICKET, nullptr},
        {"an address that another site was moving", ADDRESS, "sS", "", TICKET, nullptr},
        {"an address that a node has half taken from another site", ADDRESS, "ps", "", TICKET,
         nullptr},
        {"the same, by this node", ADDRESS, "hs", "", TICKET, nullptr},
        {"a network with a remote node", NETWORK, "hs", "s", REMOTE, BOTH},
        {"an address with a remote node", ADDRESS, "hs", "", REMOTE, BOTH},
        {"a network with Corosync on an overlay", NETWORK, "hp", "p", CLUSTER, INTERFACES("")},
        {"an address with Corosync on an overlay", ADDRESS, "hp", "", CLUSTER, INTERFACES("")},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_CLEANUP(foreign_routes_done) struct foreign_routes found = {};
        size_t n_before = fake_count(f, "Action=");
        FAKE_INSTANCE ctx;

        print_message("  %s\n", cases[i].name);
        begin(f, &ctx, cases[i].cib);
        if (cases[i].interfaces != nullptr) {
            FAKE_SCRIPT(f, {ASKED, .status = 200, .answer = cases[i].interfaces});
        }
        assert_int_equal(
            separate(&ctx, &found, cases[i].destination, cases[i].routes, cases[i].foreign), 0);
        assert_int_equal(fake_count(f, "Action=") - n_before, cases[i].interfaces != nullptr);
    }
}

static void
foreign_routes_let_a_half_done_takeover_go_on(void **state)
{
    OCF_CLEANUP(foreign_routes_done) struct foreign_routes found = {};
    FAKE_INSTANCE ctx;

    begin(*state, &ctx, CLUSTER);
    assert_int_equal(separate(&ctx, &found, ADDRESS, "ssg", "g"), 0);
    assert_int_equal(separate(&ctx, &found, ADDRESS, "hsg", "g"), 0);
}

/* A policy without the permission must not keep an address from moving. An outage decides nothing.
 */
static void
foreign_routes_need_an_answer_unless_it_is_denied(void **state)
{
    OCF_CLEANUP(foreign_routes_done) struct foreign_routes found = {};
    struct fake *f = *state;
    FAKE_INSTANCE ctx;

    begin(f, &ctx, CLUSTER);
    FAKE_SCRIPT(f, {ASKED, .status = 403, .answer = FAKE_EC2_ERROR("UnauthorizedOperation", "m")},
                {ASKED, .times = FAKE_ALWAYS, .status = 503});
    assert_int_equal(separate(&ctx, &found, ADDRESS, "psg", "g"), 0);
    assert_int_equal(separate(&ctx, &found, NETWORK, "psg", "psg"), 0);
    foreign_routes_done(&found);
    assert_true(separate(&ctx, &found, NETWORK, "psg", "") < 0);
}

static void
foreign_routes_know_a_recorded_node_despite_a_denial(void **state)
{
    OCF_CLEANUP(foreign_routes_done) struct foreign_routes found = {};
    struct fake *f = *state;
    FAKE_INSTANCE ctx;

    begin(f, &ctx,
          CIB("<nodes><node id='1' uname='n1'/><node id='2' uname='n2'><instance_attributes>"
              "<nvpair name='ec2-instance' value='" PEER "'/></instance_attributes></node></nodes>",
              ""));
    FAKE_SCRIPT(f, {ASKED, .status = 403, .answer = FAKE_EC2_ERROR("UnauthorizedOperation", "m")});
    assert_int_equal(separate(&ctx, &found, NETWORK, "sp", "s"), 0);
}

static void
add_link(struct ocf_ctx *ctx, const char *table_id, char letter)
{
    struct link l = route_link(table_id, &(struct addr){}, FAKE_ENI);

    assert_true(addr_parse_cidr(ADDRESS, &l.address));
    for (size_t i = 0; i < ARRAY_LEN(targets); i++) {
        if (targets[i].letter == letter) {
            route_add_link(ctx, &l, &targets[i].route);
        }
    }
}

/* Let a start leave the route of a table at a target, because IAM denies the change. */
static void
leave(struct fake *f, struct ocf_ctx *ctx, const char *table_id, char letter, struct buf *ret)
{
    static const struct link_ops links = {.call = route_call};
    static const struct ocf_agent agent = {.metadata.name = "test", .links = &links};
    struct aws_session *session = nullptr;
    struct err e = {};

    begin(f, ctx, CLUSTER);
    ctx->agent = &agent;
    ctx->left_links = ret;
    assert_int_equal(ocf_aws(ctx, &session, &e), 0);
    add_link(ctx, "h", 'h');
    add_link(ctx, table_id, letter);
    FAKE_SCRIPT(f, {.status = 403, .answer = FAKE_EC2_ERROR("UnauthorizedOperation", "m")});
    assert_int_equal(link_take(ctx, false, &e), OCF_ACQUIRE_NOTHING);
    ocf_entry_put(ctx, OCF_LEFT_KEY, ret);
    ctx->left_links = nullptr;
    link_clear(ctx);
}

static void
left_route_is_unchanged_by_the_end_of_its_instance(void **state)
{
    OCF_BUF struct buf left = BUF_INIT(CACHE_ENTRY_MAX);
    FAKE_INSTANCE ctx;

    leave(*state, &ctx, "P", 'P', &left);
    add_link(&ctx, "P", 'T');
    add_link(&ctx, "P", 's');
    assert_true(link_is_listed(&left, &ctx.links.items[0]));
    assert_false(link_is_listed(&left, &ctx.links.items[1]));
}

static void
left_route_is_not_foreign_beside_those_that_have_moved(void **state)
{
    OCF_CLEANUP(foreign_routes_done) struct foreign_routes found = {};
    OCF_BUF struct buf left = BUF_INIT(CACHE_ENTRY_MAX);
    FAKE_INSTANCE ctx;

    leave(*state, &ctx, "S", 'S', &left);
    FAKE_SCRIPT(*state, {ASKED, .status = 200, .answer = BOTH});
    assert_int_equal(separate(&ctx, &found, ADDRESS, "hSs", "s"), 0);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(foreign_routes_are_those_of_gateways_and_strangers),
        FAKE_TEST(foreign_routes_let_a_half_done_takeover_go_on),
        FAKE_TEST(left_route_is_unchanged_by_the_end_of_its_instance),
        FAKE_TEST(left_route_is_not_foreign_beside_those_that_have_moved),
        FAKE_TEST(foreign_routes_need_an_answer_unless_it_is_denied),
        FAKE_TEST(foreign_routes_know_a_recorded_node_despite_a_denial),
    };

    return cmocka_run_group_tests_name("foreign_routes", tests, fake_program_setup,
                                       fake_program_teardown);
}
