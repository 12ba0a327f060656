/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "../return_path.h"
#include "network.h"

/* A node in Tokyo, a client in Osaka, and a TGW in each. */
#define TOKYO "ap-northeast-1"
#define OSAKA "ap-northeast-3"

#define V4        "10.1.0.10/32"
#define NETWORK   "10.2.0.0/16"
#define NETWORK6  "2001:db8:102::/56"
#define RTB_T     "rtb-0000000a"
#define RTB_O     "rtb-0000000b"
#define VPC_O     "vpc-0000000b"
#define TGW_T     "tgw-0000000a"
#define TGW_O     "tgw-0000000b"
#define TGW_RTB_T "tgw-rtb-0000000a"
#define TGW_RTB_O "tgw-rtb-0000000b"
#define ATTACH_T  "tgw-attach-0000000a"
#define ATTACH_O  "tgw-attach-0000000b"
#define PEER      "tgw-attach-000000ab"
#define CLIENT    NETWORK " of " VPC_O " (" OSAKA ")"

#define ITEM(destination, kind, target)                                                            \
    "<item><destinationCidrBlock>" destination "</destinationCidrBlock><" kind ">" target          \
    "</" kind "><state>active</state></item>"
#define ITEM6(destination, kind, target)                                                           \
    "<item><destinationIpv6CidrBlock>" destination "</destinationIpv6CidrBlock><" kind ">" target  \
    "</" kind "><state>active</state></item>"
#define TABLE(id, vpc, items)                                                                      \
    "<DescribeRouteTablesResponse><routeTableSet><item><routeTableId>" id                          \
    "</routeTableId><vpcId>" vpc "</vpcId><routeSet>" items                                        \
    "</routeSet></item></routeTableSet></DescribeRouteTablesResponse>"
#define NO_TABLE "<DescribeRouteTablesResponse><routeTableSet/></DescribeRouteTablesResponse>"
#define LOCAL_T  ITEM("10.0.0.0/16", "gatewayId", "local")
#define LEADS_TO(attachment)                                                                       \
    "<transitGatewayAttachments><item><transitGatewayAttachmentId>" attachment                     \
    "</transitGatewayAttachmentId></item></transitGatewayAttachments>"
#define ROUTE(destination, attachment, state)                                                      \
    "<R><routeSet><item><destinationCidrBlock>" destination                                        \
    "</destinationCidrBlock>" LEADS_TO(attachment) "<type>static</type><state>" state              \
                                                   "</state></item></routeSet></R>"
#define LEADS(attachment) ROUTE(NETWORK, attachment, "active")
#define NOWHERE           "<R><routeSet/></R>"

#define AT(region) .url = "ec2." region "."

static void
make_network(struct network *w)
{
    struct addr vip;
    size_t tokyo = 0;
    size_t osaka = 0;

    memset(w, 0, sizeof(*w));
    tokyo = network_add_region(w, TOKYO);
    osaka = network_add_region(w, OSAKA);
    assert_true(addr_parse_cidr(V4, &vip));
    (void)network_add_table(w, tokyo, TGW_RTB_T, TGW_T);
    (void)network_add_table(w, osaka, TGW_RTB_O, TGW_O);
    (void)network_add_attachment(w, tokyo, ATTACH_T, TGW_T, FAKE_VPC, TGW_RTB_T);
    (void)network_add_attachment(w, tokyo, PEER, TGW_T, TGW_O, TGW_RTB_T);
    (void)network_add_attachment(w, osaka, ATTACH_O, TGW_O, VPC_O, TGW_RTB_O);
    (void)network_add_attachment(w, osaka, PEER, TGW_O, TGW_T, TGW_RTB_O);
    (void)network_add_route(network_add_vpc_table(w, tokyo, RTB_T, FAKE_VPC), &vip, FAKE_ENI);
    (void)network_add_route(network_add_vpc_table(w, osaka, RTB_O, VPC_O), &vip, TGW_O);
}

/* Write the findings into `output`, and the exit code of the worst one into *ret_code. */
static void
preflight(struct fake *f, struct network *w, char output[4096], int *ret_code)
{
    static const struct ocf_agent agent = {.metadata = {.name = "transit-gateway-vip"}};
    struct aws_session sessions[2] = {f->session, f->session};
    struct takeover t = {.nic = {.vpc_id = FAKE_VPC, .subnet_id = FAKE_SUBNET},
                         .vip = {.addresses = {.n = 1}},
                         .n_regions = w->n};
    struct fake_instance_stderr caught;
    FAKE_INSTANCE ctx;

    sessions[1].region = OSAKA;
    for (size_t i = 0; i < w->n; i++) {
        t.regions[i] = w->regions[i];
        t.regions[i].session = t.regions[i].tgw_session = &sessions[i];
    }
    assert_true(addr_parse("10.1.0.10", &t.vip.addresses.items[0]));
    fake_instance_init(f, &ctx, &agent);
    ctx.operation = OCF_OP_VALIDATE;
    fake_instance_stderr_begin(&caught);
    return_path_check(&ctx, &t);
    fake_instance_stderr_end(&caught, output, 4096);
    *ret_code = fake_instance_exit_code(&ctx);
}

static void
return_path_check_follows_the_path_to_each_client(void **state)
{
    static const struct {
        const char *name;
        const char *own;   /* routes of the node's subnet */
        const char *tokyo; /* the search result of the region's TGW table; nullptr: no request */
        const char *osaka;
        int code;
        const char *output;
        const char *command; /* a part of the output; nullptr: none */
    } cases[] = {
        {"routes to the network", ITEM(NETWORK, "transitGatewayId", TGW_T), LEADS(PEER),
         LEADS(ATTACH_O), 0, "ok: " TOKYO ": replies reach " CLIENT "\n", nullptr},
        {"a route to a larger network", ITEM("10.0.0.0/8", "transitGatewayId", TGW_T),
         ROUTE("10.0.0.0/8", PEER, "active"), LEADS(ATTACH_O), 0,
         "ok: " TOKYO ": replies reach " CLIENT "\n", nullptr},
        {"routes to parts of the network",
         ITEM("10.2.0.0/17", "transitGatewayId", TGW_T)
             ITEM("10.2.128.0/17", "transitGatewayId", TGW_T),
         LEADS(PEER), LEADS(ATTACH_O), 0, "ok: ", nullptr},
        {"no route in the VPC", "", nullptr, nullptr, 1,
         "ERROR: " TOKYO ": replies to clients stop at " RTB_T " (no route to " CLIENT,
         "aws ec2 create-route --region " TOKYO " --route-table-id " RTB_T
         " --destination-cidr-block " NETWORK " --transit-gateway-id " TGW_T "\n"},
        {"a route to the internet", ITEM("0.0.0.0/0", "gatewayId", "igw-0000000a"), nullptr,
         nullptr, 1,
         "ERROR: " TOKYO ": replies to clients stop at " RTB_T " (a wrong route to " CLIENT,
         "--transit-gateway-id " TGW_T "\n"},
        {"a VPC peering", ITEM(NETWORK, "vpcPeeringConnectionId", "pcx-0000000a"), nullptr, nullptr,
         0, "", nullptr},
        {"no route in the first TGW", ITEM(NETWORK, "transitGatewayId", TGW_T), NOWHERE, nullptr, 1,
         "ERROR: " TOKYO ": replies to clients stop at " TGW_RTB_T " (no route to " CLIENT,
         "aws ec2 create-transit-gateway-route --region " TOKYO
         " --transit-gateway-route-table-id " TGW_RTB_T " --destination-cidr-block " NETWORK
         " --transit-gateway-attachment-id " PEER "\n"},
        {"no route in the second TGW", ITEM(NETWORK, "transitGatewayId", TGW_T), LEADS(PEER),
         NOWHERE, 1,
         "ERROR: " OSAKA ": replies to clients stop at " TGW_RTB_O " (no route to " CLIENT,
         "--transit-gateway-attachment-id " ATTACH_O "\n"},
        {"a blackhole", ITEM(NETWORK, "transitGatewayId", TGW_T), ROUTE(NETWORK, PEER, "blackhole"),
         nullptr, 1,
         "ERROR: " TOKYO ": replies to clients stop at " TGW_RTB_T " (a blackhole route to " CLIENT,
         PEER "\n"},
        {"a route to an unknown attachment", ITEM(NETWORK, "transitGatewayId", TGW_T),
         LEADS("tgw-attach-000000ff"), nullptr, 1,
         "ERROR: " TOKYO ": replies to clients stop at " TGW_RTB_T " (a wrong route to " CLIENT,
         PEER "\n"},
        {"a route to another VPC", ITEM(NETWORK, "transitGatewayId", TGW_T), LEADS(ATTACH_T),
         nullptr, 1,
         "ERROR: " TOKYO ": replies to clients stop at " TGW_RTB_T " (a wrong route to " CLIENT,
         PEER "\n"},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        static struct network w;
        char own[2048];
        char output[4096];
        int code = 0;

        print_message("  %s\n", cases[i].name);
        make_network(&w);
        f->n_rules = 0;
        memset(f->used, 0, sizeof(f->used));
        (void)snprintf(own, sizeof(own), TABLE(RTB_T, FAKE_VPC, LOCAL_T "%s"), cases[i].own);
        FAKE_SCRIPT(f,
                    {AT(OSAKA), .body = "RouteTableId.1=" RTB_O, .status = 200,
                     .answer = TABLE(RTB_O, VPC_O,
                                     ITEM(NETWORK, "gatewayId", "local")
                                         ITEM6(NETWORK6, "gatewayId", "local")
                                             ITEM(V4, "transitGatewayId", TGW_O))},
                    {AT(TOKYO),
                     .body = "Filter.2.Name=association.subnet-id&Filter.2.Value.1=" FAKE_SUBNET,
                     .status = 200, .answer = own});
        if (cases[i].tokyo != nullptr) {
            FAKE_SCRIPT(f, {AT(TOKYO), .body = "Filter.1.Value.1=10.2.0.0%2F32", .status = 200,
                            .answer = cases[i].tokyo});
        }
        if (cases[i].osaka != nullptr) {
            FAKE_SCRIPT(f, {AT(OSAKA), .body = "Filter.1.Name=route-search.longest-prefix-match",
                            .status = 200, .answer = cases[i].osaka});
        }
        preflight(f, &w, output, &code);
        assert_int_equal(code, cases[i].code);
        assert_int_equal(strncmp(output, cases[i].output, strlen(cases[i].output)), 0);
        assert_true(cases[i].output[0] != '\0' || output[0] == '\0');
        if (cases[i].command != nullptr) {
            assert_non_null(strstr(output, cases[i].command));
        }
    }
}

/* A subnet without a route table of its own uses the main table of the VPC. */
static void
return_path_check_uses_the_main_table(void **state)
{
    struct fake *f = *state;
    struct network w;
    char output[4096];
    int code = 0;

    make_network(&w);
    FAKE_SCRIPT(f,
                {AT(OSAKA), .status = 200,
                 .answer = TABLE(RTB_O, VPC_O, ITEM(NETWORK, "gatewayId", "local"))},
                {AT(TOKYO), .body = "association.subnet-id", .status = 200, .answer = NO_TABLE},
                {AT(TOKYO), .body = "Filter.2.Name=association.main&Filter.2.Value.1=true",
                 .status = 200, .answer = TABLE(RTB_T, FAKE_VPC, LOCAL_T)});
    preflight(f, &w, output, &code);
    assert_int_equal(code, 1);
    assert_non_null(strstr(output, RTB_T " (no route to " CLIENT));
}

static void
return_path_check_without_clients_sends_no_request(void **state)
{
    struct fake *f = *state;
    struct network w;
    char output[4096];
    int code = 0;

    make_network(&w);
    w.regions[1].vpc_tables.n = 0;
    preflight(f, &w, output, &code);
    assert_int_equal(f->n_requests, 0);
    assert_string_equal(output, "");
    make_network(&w);
    w.regions[1] = (struct tgw_region){.name = OSAKA}; /* the preflight reports that itself */
    preflight(f, &w, output, &code);
    assert_int_equal(f->n_requests, 0);
    assert_string_equal(output, "");
}

/* A failed request is a finding, and does not stop the check. */
static void
return_path_check_reports_failed_requests(void **state)
{
    static const char denied[] = FAKE_EC2_ERROR("UnauthorizedOperation", "m");
    struct fake *f = *state;
    struct network w;
    char output[4096];
    int code = 0;

    make_network(&w);
    FAKE_SCRIPT(f, {AT(OSAKA), .status = 403, .answer = denied});
    preflight(f, &w, output, &code);
    assert_int_equal(code, 4);
    assert_non_null(strstr(output, "ERROR: " OSAKA ": IAM denies ec2:DescribeRouteTables"));
    f->n_rules = 0;
    memset(f->used, 0, sizeof(f->used));
    FAKE_SCRIPT(f,
                {AT(OSAKA), .status = 200,
                 .answer = TABLE(RTB_O, VPC_O, ITEM(NETWORK, "gatewayId", "local"))},
                {AT(TOKYO), .body = "Action=DescribeRouteTables", .status = 200,
                 .answer = TABLE(RTB_T, FAKE_VPC, ITEM(NETWORK, "transitGatewayId", TGW_T))},
                {AT(TOKYO), .status = 403, .answer = denied});
    preflight(f, &w, output, &code);
    assert_int_equal(code, 4);
    assert_non_null(strstr(output, "ERROR: " TOKYO ": IAM denies ec2:SearchTransitGatewayRoutes"));
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(return_path_check_follows_the_path_to_each_client),
        FAKE_TEST(return_path_check_uses_the_main_table),
        FAKE_TEST(return_path_check_without_clients_sends_no_request),
        FAKE_TEST(return_path_check_reports_failed_requests),
    };

    return cmocka_run_group_tests_name("return_path", tests, nullptr, nullptr);
}
