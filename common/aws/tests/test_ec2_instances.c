/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_http.h"

#include "aws/ec2_instances.h"

#define ID    "i-0123456789abcdef0"
#define OTHER "i-0fedcba9876543210"

#define ANSWER(reservations, more)                                                                 \
    "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<DescribeInstancesResponse "                      \
    "xmlns=\"http://ec2.amazonaws.com/doc/2016-11-15/\"><requestId>r</"                            \
    "requestId><reservationSet>" reservations "</reservationSet>" more                             \
    "</DescribeInstancesResponse>"
#define RESERVATION(instances)                                                                     \
    "<item><reservationId>r-1</reservationId><instancesSet>" instances "</instancesSet></item>"
#define INSTANCE(id, state, tags)                                                                  \
    "<item><instanceId>" id "</instanceId><instanceState><code>0</code><name>" state               \
    "</name></instanceState><tagSet>" tags "</tagSet></item>"
#define TAG(key, value) "<item><key>" key "</key><value>" value "</value></item>"

/* An answer that does not name the state of an instance must never count as "stopped". */
static void
ec2_describe_instances_reads_every_state(void **state)
{
    static const struct {
        const char *answer;
        int code;
        enum ec2_instance_state state;
    } cases[] = {
        {ANSWER(RESERVATION(INSTANCE(ID, "pending", "")), ""), 0, EC2_INSTANCE_PENDING},
        {ANSWER(RESERVATION(INSTANCE(ID, "running", "")), ""), 0, EC2_INSTANCE_RUNNING},
        {ANSWER(RESERVATION(INSTANCE(ID, "stopping", "")), ""), 0, EC2_INSTANCE_STOPPING},
        {ANSWER(RESERVATION(INSTANCE(ID, "stopped", "")), ""), 0, EC2_INSTANCE_STOPPED},
        {ANSWER(RESERVATION(INSTANCE(ID, "shutting-down", "")), ""), 0, EC2_INSTANCE_SHUTTING_DOWN},
        {ANSWER(RESERVATION(INSTANCE(ID, "terminated", "")), ""), 0, EC2_INSTANCE_TERMINATED},
        {ANSWER(RESERVATION(INSTANCE(ID, "hibernated", "")), ""), -ERR_MALFORMED, 0},
        {"<html/>", -ERR_MALFORMED, 0},
    };
    static const char *const ids[] = {OTHER, ID};
    static const struct ec2_instance_query query = {
        .filter = EC2_FILTER_ID, .values = ids, .n_values = 2};
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct ec2_instance_list found = {};
        struct err e = {};

        FAKE_SCRIPT(f, {.status = 200, .answer = cases[i].answer});
        assert_int_equal(
            ec2_describe_instances(&f->session, &query, &found, fake_deadline(f, 30000), &e),
            cases[i].code);
        assert_int_equal(found.n, cases[i].code == 0 ? 1 : 0);
        if (found.n == 1) {
            assert_int_equal(found.items[0].state, cases[i].state);
            assert_non_null(strstr(cases[i].answer, ec2_instance_state_name(cases[i].state)));
        }
        ec2_instance_list_done(&found);
    }
    assert_non_null(strstr(f->requests[0].body, "&Filter.1.Name=instance-id&Filter.1.Value.1=" OTHER
                                                "&Filter.1.Value.2=" ID));
    assert_null(strstr(f->requests[0].body, "MaxResults"));
}

/* A filter ignores an unknown id, while the parameter InstanceId fails the whole request. */
static void
ec2_describe_instances_skips_unknown_ids_without_a_filter(void **state)
{
#define REFUSES(part, status_, code)                                                               \
    {.body = (part), .status = (status_), .answer = FAKE_EC2_ERROR(code, "m")}
#define ONE_IS_KNOWN                                                                               \
    REFUSES("InstanceId.2=", 400, "InvalidInstanceID.NotFound"),                                   \
    {                                                                                              \
        .body = "InstanceId.1=" ID, .status = 200,                                                 \
        .answer = ANSWER(RESERVATION(INSTANCE(ID, "running", "")), "")                             \
    }
    static const char *const ids[] = {OTHER, ID};
    static const struct ec2_instance_query query = {
        .filter = EC2_FILTER_ID, .values = ids, .n_values = 2};
    OCF_EC2_INSTANCES struct ec2_instance_list found = {};
    struct fake *f = *state;
    struct deadline d = fake_deadline(f, 30000);
    struct err e = {};

    FAKE_SCRIPT(f, REFUSES("Filter", 503, "Unavailable"), ONE_IS_KNOWN,
                REFUSES("InstanceId.1=" OTHER, 400, "InvalidInstanceID.NotFound"));
    assert_int_equal(ec2_describe_instances(&f->session, &query, &found, d, &e), 0);
    assert_int_equal(found.n, 1);
    assert_string_equal(found.items[0].id, ID);
    /* No other error means that the instance is unknown. */
    FAKE_SCRIPT(f, ONE_IS_KNOWN, REFUSES("InstanceId.1=" OTHER, 403, "UnauthorizedOperation"));
    assert_int_equal(ec2_describe_instances(&f->session, &query, &found, d, &e), -ERR_DENIED);
}

static void
ec2_describe_instances_passes_ids_if_the_filter_is_throttled(void **state)
{
    static const char *const id = ID;
    static const struct ec2_instance_query query = {
        .filter = EC2_FILTER_ID, .values = &id, .n_values = 1};
    OCF_EC2_INSTANCES struct ec2_instance_list found = {};
    struct fake *f = *state;
    struct err e = {};

    FAKE_SCRIPT(f, REFUSES("Filter", 503, "RequestLimitExceeded"),
                {.body = "InstanceId.1=" ID,
                 .status = 200,
                 .answer = ANSWER(RESERVATION(INSTANCE(ID, "running", "")), "")});
    assert_int_equal(
        ec2_describe_instances(&f->session, &query, &found, fake_deadline(f, 30000), &e), 0);
}

#define INTERFACES                                                                                 \
    "<item><instanceId>" ID "</instanceId><instanceState><name>running</name></instanceState>"     \
    "<vpcId>vpc-0123456789abcdef0</vpcId><tagSet>" TAG(                                            \
        "Name", "n1") "</tagSet>"                                                                  \
                      "<networkInterfaceSet><item><privateIpAddressesSet>"                         \
                      "<item><privateIpAddress>10.0.0.1</privateIpAddress></item>"                 \
                      "<item><privateIpAddress>10.0.0.10</privateIpAddress></item></"              \
                      "privateIpAddressesSet>"                                                     \
                      "<ipv6AddressesSet><item><ipv6Address>2001:db8::1</ipv6Address></item></"    \
                      "ipv6AddressesSet>"                                                          \
                      "</item></networkInterfaceSet></item>"

static void
ec2_describe_instances_reads_addresses_and_a_tag(void **state)
{
    static const char *const addresses[] = {"10.0.0.1", "10.0.0.10", "2001:db8::1"};
    struct ec2_instance_query query = {
        .filter = EC2_FILTER_IPV4, .values = addresses, .n_values = 1, .tag = "Name"};
    OCF_EC2_INSTANCES struct ec2_instance_list found = {};
    OCF_EC2_INSTANCES struct ec2_instance_list newer = {};
    struct fake *f = *state;
    struct err e = {};

    FAKE_SCRIPT(f, {.body = "MaxResults=1000",
                    .times = 2,
                    .status = 200,
                    .date_s = 1234,
                    .answer = ANSWER(RESERVATION(INTERFACES), "")});
    assert_int_equal(
        ec2_describe_instances(&f->session, &query, &found, fake_deadline(f, 30000), &e), 0);
    assert_int_equal(found.date_s, 1234);
    assert_string_equal(found.items[0].vpc_id, "vpc-0123456789abcdef0");
    assert_string_equal(found.items[0].tag, "n1");
    assert_int_equal(found.items[0].n_addresses, ARRAY_LEN(addresses));
    for (size_t i = 0; i < ARRAY_LEN(addresses); i++) {
        assert_string_equal(ADDR_TEXT(&found.items[0].addresses[i]), addresses[i]);
    }
    query.tag = "name";
    assert_int_equal(
        ec2_describe_instances(&f->session, &query, &newer, fake_deadline(f, 30000), &e), 0);
    ec2_instance_list_merge(&found, &newer);
    assert_int_equal(found.n, 1);
    assert_string_equal(found.items[0].tag, "");
}

#define WAS(state)                                                                                 \
    .status = 200, .answer = "<R><instancesSet><item><previousState><name>" state                  \
                             "</name></previousState></item></instancesSet></R>"

static void
ec2_stop_and_start_send_the_documented_parameters(void **state)
{
    struct fake *f = *state;
    struct deadline d = fake_deadline(f, 30000);
    enum ec2_instance_state before = EC2_INSTANCE_PENDING;
    struct err e = {};

    FAKE_SCRIPT(f, {.error = ERR_NETWORK, .sent = true}, {WAS("running")}, {WAS("stopping")},
                {WAS("stopped")});
    assert_int_equal(ec2_stop_instance(&f->session, ID, true, &before, d, &e), -ERR_NETWORK);
    assert_int_equal(ec2_stop_instance(&f->session, ID, true, &before, d, &e), 0);
    assert_int_equal(before, EC2_INSTANCE_RUNNING);
    assert_int_equal(ec2_stop_instance(&f->session, ID, false, &before, d, &e), 0);
    assert_int_equal(ec2_start_instance(&f->session, ID, &before, d, &e), 0);
    assert_int_equal(before, EC2_INSTANCE_STOPPED);
    assert_string_equal(f->requests[1].body,
                        "Action=StopInstances&Version=2016-11-15&InstanceId.1=" ID
                        "&Force=true&SkipOsShutdown=true");
    assert_string_equal(f->requests[2].body,
                        "Action=StopInstances&Version=2016-11-15&InstanceId.1=" ID "&Force=true");
    assert_string_equal(f->requests[3].body,
                        "Action=StartInstances&Version=2016-11-15&InstanceId.1=" ID);
}

static void
ec2_describe_instances_reads_all_pages(void **state)
{
    static const char *const vpc = "vpc-1";
    const struct ec2_instance_query of_vpc = {
        .filter = "vpc-id", .values = &vpc, .n_values = 1, .is_broad = true};
    struct fake *f = *state;
    struct ec2_instance_list all = {};
    struct err e = {};

    FAKE_SCRIPT(f,
                {.status = 200,
                 .answer = ANSWER(
                     RESERVATION(INSTANCE(ID, "running", TAG("Owner", "me") TAG("Name", "n1"))),
                     "<nextToken>more</nextToken>")},
                {.body = "NextToken=more",
                 .status = 200,
                 .answer = ANSWER(RESERVATION(INSTANCE(OTHER, "stopped", "")), "")});
    assert_int_equal(
        ec2_describe_instances(&f->session, &of_vpc, &all, fake_deadline(f, 30000), &e), 0);
    assert_non_null(strstr(f->requests[0].body, "&Filter.1.Name=vpc-id&Filter.1.Value.1=vpc-1&"));
    assert_int_equal(all.n, 2);
    assert_string_equal(all.items[0].id, ID);
    assert_string_equal(all.items[0].name, "n1");
    assert_int_equal(all.items[0].state, EC2_INSTANCE_RUNNING);
    assert_string_equal(all.items[1].id, OTHER);
    assert_string_equal(all.items[1].name, "");
    assert_int_equal(all.items[1].state, EC2_INSTANCE_STOPPED);
    ec2_instance_list_done(&all);
}

static void
ec2_describe_instances_fails_with_the_error_of_any_page(void **state)
{
    static const struct ec2_instance_query of_all = {.filter = nullptr};
    struct fake *f = *state;
    struct ec2_instance_list all = {.n = 7};
    struct err e = {};

    FAKE_SCRIPT(
        f,
        {.status = 200,
         .answer = ANSWER(RESERVATION(INSTANCE(ID, "running", "")), "<nextToken>more</nextToken>")},
        {.status = 403, .answer = FAKE_EC2_ERROR("UnauthorizedOperation", "m")},
        {.status = 200, .answer = ANSWER(RESERVATION(INSTANCE("x", "running", "")), "")});
    assert_int_equal(
        ec2_describe_instances(&f->session, &of_all, &all, fake_deadline(f, 30000), &e),
        -ERR_DENIED);
    assert_null(strstr(f->requests[0].body, "Filter"));
    assert_int_equal(
        ec2_describe_instances(&f->session, &of_all, &all, fake_deadline(f, 30000), &e),
        -ERR_MALFORMED);
    assert_int_equal(all.n, 7);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        FAKE_TEST(ec2_describe_instances_reads_every_state),
        FAKE_TEST(ec2_describe_instances_skips_unknown_ids_without_a_filter),
        FAKE_TEST(ec2_describe_instances_passes_ids_if_the_filter_is_throttled),
        FAKE_TEST(ec2_describe_instances_reads_addresses_and_a_tag),
        FAKE_TEST(ec2_stop_and_start_send_the_documented_parameters),
        FAKE_TEST(ec2_describe_instances_reads_all_pages),
        FAKE_TEST(ec2_describe_instances_fails_with_the_error_of_any_page),
    };

    return cmocka_run_group_tests_name("ec2_instances", tests, nullptr, nullptr);
}
