/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test in which clusters a start is refused. This node is n1, on the instance OWN in FAKE_VPC. */
#include "tests/fake_instance.h"
#include "tests/fake_program.h"

#include "cluster/cib.h"
#include "cluster/cluster_copy.h"
#include "ocf/copy_guard.h"

#define OWN       "i-0123456789abcdef0"
#define I1        "i-0123456789abcdef1"
#define I2        "i-0123456789abcdef2"
#define OTHER_VPC "vpc-0fedcba9876543210"
#define THIRD_VPC "vpc-0fedcba9876543213"
#define A1        "127.0.0.1"
#define A2        "10.0.4.10"

#define PAIR(name, value) "<nvpair id='x' name='" name "' value='" value "'/>"
#define RECORD(id, place) PAIR("ec2-instance", id) PAIR("ec2-vpc", place)
#define WERE_IN(vpc)      .of_n1 = RECORD(I1, vpc " " A1), .of_n2 = RECORD(I2, vpc " " A2)
#define WAS_READDRESSED                                                                            \
    .of_n1 = RECORD(I1, FAKE_VPC " 10.0.2.77"), .of_n2 = RECORD(I2, FAKE_VPC " " A2)
#define HAD_OTHER_ADDRESSES                                                                        \
    .of_n1 = RECORD(I1, FAKE_VPC " 10.0.2.77"), .of_n2 = RECORD(I2, FAKE_VPC " 10.0.4.77")

#define IN_TUNNEL .of_n1 = RECORD(I1, FAKE_VPC), .of_n2 = RECORD(I2, FAKE_VPC)
#define IN_TWO_REGIONS                                                                             \
    .of_n1 = RECORD(I1, FAKE_VPC " 10.0.2.77"),                                                    \
    .of_n2 = RECORD(I2, OTHER_VPC " 10.2.2.77") PAIR("ec2-region", "eu-west-3")

#define INSTANCE(id, state, vpc, address)                                                          \
    "<item><instanceId>" id "</instanceId><instanceState><name>" state "</name></instanceState>"   \
    "<vpcId>" vpc "</vpcId><networkInterfaceSet><item><privateIpAddress>" address                  \
    "</privateIpAddress></item></networkInterfaceSet></item>"
#define RUNS(id, vpc, address) INSTANCE(id, "running", vpc, address)
#define ANSWER(instances)                                                                          \
    .body = "Action=DescribeInstances", .status = 200,                                             \
    .answer = "<DescribeInstancesResponse><reservationSet><item><instancesSet>" instances          \
              "</instancesSet></item></reservationSet></DescribeInstancesResponse>"
#define SHOWS(instances)     .ec2 = {ANSWER(instances)}
#define FAR_SHOWS(instances) .far = {.url = "ec2.eu-west-3.", ANSWER(instances)}
#define FAR_DENIES                                                                                 \
    .far = {.url = "ec2.eu-west-3.",                                                               \
            .status = 403,                                                                         \
            .answer = FAKE_EC2_ERROR("UnauthorizedOperation", "m")}
#define BOTH_RUN_IN_TUNNEL SHOWS(RUNS(I1, FAKE_VPC, "10.9.0.1") RUNS(I2, FAKE_VPC, "10.9.0.2"))
#define N1_RUNS            SHOWS(RUNS(I1, FAKE_VPC, "10.0.2.77"))
#define FAILS(status_, code)                                                                       \
    .ec2 = {.body = "Action=DescribeInstances",                                                    \
            .times = FAKE_ALWAYS,                                                                  \
            .status = (status_),                                                                   \
            .answer = FAKE_EC2_ERROR(code, "m")}

struct copy_case {
    const char *name;
    const char *of_n1; /* the attributes of the nodes */
    const char *of_n2;
    bool is_alone;        /* n2 has never been a member */
    bool has_left;        /* n2 was a member */
    struct fake_rule ec2; /* not set if EC2 must not be asked */
    const char *original; /* the instance that the refusal names; NULL if the start goes on */
    struct fake_rule far; /* the answer of another region */
    const char *told;     /* the instance that n2 says it is, or NULL */
    bool is_joining;      /* n2 runs Corosync, but not yet Pacemaker */
    bool keeps_records;   /* although the start goes on */
    const char *running;  /* if set, adopt must refuse and name this instance */
};

static void
set_cluster(const struct copy_case *c)
{
    char script[2048];

    (void)snprintf(script, sizeof(script),
                   "printf '%%s\\n' 'nodelist.node.0.nodeid (u32) = 1' "
                   "'nodelist.node.0.ring0_addr (str) = " A1 "' 'nodelist.node.1.nodeid (u32) = 2' "
                   "'nodelist.node.1.ring0_addr (str) = " A2 "' "
                   "'runtime.members.1.status (str) = joined' "
                   "'runtime.members.%d.status (str) = %s'",
                   c->is_alone ? 3 : 2, c->has_left ? "left" : "joined");
    fake_program("corosync-cmapctl", script);
    (void)snprintf(script, sizeof(script),
                   "case \"$*\" in *node_state*) exit %d;; esac; "
                   "echo \"<nodes><node id='1' uname='n1'><instance_attributes>%s"
                   "</instance_attributes></node><node id='2' uname='n2'><instance_attributes>%s"
                   "</instance_attributes></node></nodes>\"",
                   c->is_joining ? 105 : 0, c->of_n1, c->of_n2);
    fake_program("cibadmin", script);
    (void)snprintf(script, sizeof(script), "echo \"<r><attribute host='n2' value='%s'/></r>\"",
                   c->told == nullptr ? "" : c->told);
    fake_program("attrd_updater", script);
}

static void
add_rule(struct fake *f, struct fake_rule rule, unsigned n_calls)
{
    rule.times = rule.times == 0 ? n_calls : rule.times;
    FAKE_SCRIPT(f, rule);
}

static void
check_records_and_adoption(struct ocf_ctx *ctx, const struct copy_case *c)
{
    OCF_CLEANUP(cluster_nodes_done) struct cluster_nodes nodes = {};
    const struct deadline d = cib_deadline(ctx->deadline);
    struct own_instance own;
    struct err e = {};

    assert_int_equal(cluster_nodes_read(d, &nodes, &e), 0);
    own_instance_guess(&ctx->client, &nodes, ctx->deadline, &own);
    if (c->keeps_records) {
        (void)cluster_copy_check(&ctx->client, &nodes, &own, ctx->deadline, &e);
        assert_true(nodes.keeps_records);
    } else if (cluster_copy_require_original_off(&ctx->client, &nodes, &own, ctx->deadline, &e) ==
                   0 ||
               strstr(e.text, c->running) == nullptr) {
        fail_msg("%s: adopt says \"%s\"", c->name, e.text);
    }
}

static void
run_case(struct fake *f, const struct copy_case *c)
{
    static const struct link_ops links = {};
    static const struct ocf_agent agent = {.metadata.name = "test", .links = &links};
    struct fake_rule imds[] = {IMDS_GIVES_TOKEN, IMDS_GIVES("/latest/meta-data/instance-id", OWN),
                               IMDS_GIVES("/latest/meta-data/mac", FAKE_MAC), IMDS_GIVES_IDS};
    size_t n_before = fake_count(f, "DescribeInstances");
    unsigned n_calls = c->keeps_records || c->running != nullptr ? 2 : 1;
    FAKE_INSTANCE ctx;
    struct err e = {};
    int rc = 0;

    set_cluster(c);
    for (size_t i = 0; i < ARRAY_LEN(imds); i++) {
        imds[i].times = FAKE_ALWAYS;
    }
    fake_script(f, imds, ARRAY_LEN(imds));
    fake_env("AWS_ACCESS_KEY_ID", FAKE_KEY_ID);
    fake_env("AWS_SECRET_ACCESS_KEY", FAKE_SECRET);
    if (c->far.url != nullptr) {
        add_rule(f, c->far, n_calls);
    }
    if (c->ec2.body != nullptr) {
        add_rule(f, c->ec2, n_calls);
    }
    fake_instance_init(f, &ctx, &agent);
    rc = ocf_refuse_in_copy(&ctx, &e);
    if (rc != (c->original == nullptr ? 0 : -ERR_CONFLICT) ||
        (c->original != nullptr && strstr(e.text, c->original) == nullptr) ||
        (fake_count(f, "DescribeInstances") > n_before) != (c->ec2.body != nullptr)) {
        fail_msg("%s: result %d, \"%s\"", c->name, rc, e.text);
    }
    if (n_calls == 2) {
        check_records_and_adoption(&ctx, c);
    }
}

static void
run_cases(const struct copy_case *cases, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        void *f = nullptr;

        assert_int_equal(fake_setup(&f), 0);
        run_case(f, &cases[i]);
        assert_int_equal(fake_teardown(&f), 0);
    }
}

static void
copy_is_refused(void **)
{
    static const struct copy_case cases[] = {
        {"another VPC with the same addresses", WERE_IN(OTHER_VPC),
         SHOWS(RUNS(I1, OTHER_VPC, A1) RUNS(I2, OTHER_VPC, A2)), .original = I1},
        {"one node, whose own original is stopped", WERE_IN(OTHER_VPC), .is_alone = true,
         SHOWS(INSTANCE(I1, "stopped", OTHER_VPC, A1) RUNS(I2, OTHER_VPC, A2)), .original = I2},
        {"the same VPC with new addresses", HAD_OTHER_ADDRESSES,
         SHOWS(RUNS(I1, FAKE_VPC, "10.0.2.77") RUNS(I2, FAKE_VPC, "10.0.4.77")), .original = I1},
        {"the original has moved to new addresses after the backup", WERE_IN(FAKE_VPC),
         SHOWS(RUNS(I1, FAKE_VPC, "10.0.2.77") RUNS(I2, FAKE_VPC, "10.0.4.77")), .original = I2},
        {"a node of the original was replaced after the backup", HAD_OTHER_ADDRESSES,
         SHOWS(RUNS(I1, FAKE_VPC, "10.0.2.77")), .original = I1},
        {"one node in the same VPC, with the address of the original's n2",
         RECORD(I1, FAKE_VPC " 10.0.2.77"), RECORD(I2, FAKE_VPC " " A2), .is_alone = true,
         SHOWS(RUNS(I1, FAKE_VPC, "10.0.2.77") RUNS(I2, FAKE_VPC, A2)), .original = I1},
        {"the same VPC with new addresses, after its own n2 has left", HAD_OTHER_ADDRESSES,
         .has_left = true,
         SHOWS(RUNS(I1, FAKE_VPC, "10.0.2.77") INSTANCE(I2, "stopped", FAKE_VPC, "10.0.4.77")),
         .original = I1},
        {"the same addresses, after its own n2 has left", WERE_IN(OTHER_VPC), .has_left = true,
         SHOWS(RUNS(I1, OTHER_VPC, A1) INSTANCE(I2, "stopped", OTHER_VPC, A2)), .original = I1},
        {"one node that has never met the stopped n2", WAS_READDRESSED, .is_alone = true,
         SHOWS(RUNS(I1, FAKE_VPC, "10.0.2.77") INSTANCE(I2, "stopped", FAKE_VPC, A2)),
         .original = I1},
        {"a cluster of two regions", RECORD(I1, OTHER_VPC " " A1), RECORD(I2, THIRD_VPC " " A2),
         SHOWS(RUNS(I1, OTHER_VPC, A1)), .original = I1},
        {"a tunnel", RECORD(I1, OTHER_VPC), RECORD(I2, OTHER_VPC),
         SHOWS(RUNS(I1, OTHER_VPC, "10.9.0.1") RUNS(I2, OTHER_VPC, "10.9.0.2")), .original = I1},
    };

    run_cases(cases, ARRAY_LEN(cases));
}

static void
original_and_its_successors_go_on(void **)
{
    static const struct copy_case cases[] = {
        {"no records", "", "", .original = nullptr},
        {"the recorded instance", RECORD(OWN, FAKE_VPC " " A1), RECORD(I2, FAKE_VPC " " A2),
         .original = nullptr},
        {"a replaced node whose predecessor still runs", WERE_IN(FAKE_VPC),
         SHOWS(RUNS(I1, FAKE_VPC, "10.0.2.77") RUNS(I2, FAKE_VPC, A2))},
        {"the same, after its peer was fenced", WERE_IN(FAKE_VPC), .is_alone = true,
         SHOWS(RUNS(I1, FAKE_VPC, "10.0.2.77") INSTANCE(I2, "stopped", FAKE_VPC, A2))},
        {"the same, with a peer in another region", RECORD(I1, FAKE_VPC " " A1),
         RECORD(I2, OTHER_VPC " " A2), SHOWS(RUNS(I1, FAKE_VPC, "10.0.2.77"))},
        {"the same, in a tunnel", IN_TUNNEL, .told = I2},
        {"a new address, and the peer was fenced", WAS_READDRESSED, .has_left = true,
         SHOWS(RUNS(I1, FAKE_VPC, "10.0.2.77") INSTANCE(I2, "stopped", FAKE_VPC, A2))},
        {"a new address, and the peer hangs", WAS_READDRESSED, .has_left = true,
         SHOWS(RUNS(I1, FAKE_VPC, "10.0.2.77") RUNS(I2, FAKE_VPC, A2))},
        {"a tunnel, and the peer was fenced", RECORD(I1, FAKE_VPC), RECORD(I2, FAKE_VPC),
         .has_left = true,
         SHOWS(RUNS(I1, FAKE_VPC, "10.9.0.1") INSTANCE(I2, "stopped", FAKE_VPC, "10.9.0.2"))},
        {"a node that has moved to a peered VPC", RECORD(I1, OTHER_VPC " 10.0.2.77"),
         RECORD(I2, OTHER_VPC " " A2),
         SHOWS(RUNS(I1, OTHER_VPC, "10.0.2.77") RUNS(I2, OTHER_VPC, A2))},
        {"a replaced node whose peer hangs", WERE_IN(FAKE_VPC), .is_alone = true,
         SHOWS(INSTANCE(I1, "terminated", "", "") RUNS(I2, FAKE_VPC, A2))},
        {"an added node whose peer hangs", "", RECORD(I2, FAKE_VPC " " A2), .is_alone = true,
         SHOWS(RUNS(I2, FAKE_VPC, A2))},
        {"all nodes were replaced", WERE_IN(FAKE_VPC), SHOWS("")},
        {"a restore after the original was stopped", WERE_IN(OTHER_VPC),
         SHOWS(INSTANCE(I1, "stopped", OTHER_VPC, A1) INSTANCE(I2, "stopped", OTHER_VPC, A2))},
        {"IAM denies the read", WERE_IN(OTHER_VPC), FAILS(403, "UnauthorizedOperation")},
        {"EC2 fails", WERE_IN(OTHER_VPC), FAILS(503, "Unavailable")},
    };

    run_cases(cases, ARRAY_LEN(cases));
}

static void
copy_in_another_region_asks_the_region_of_its_original(void **state)
{
    struct copy_case c = {
        "another region", RECORD(I1, OTHER_VPC " " A1) PAIR("ec2-region", "eu-west-3"),
        RECORD(I2, OTHER_VPC " " A2), SHOWS(RUNS(I1, OTHER_VPC, A1)), .original = I1};

    run_case(*state, &c);
    assert_int_equal(fake_count(*state, "ec2.eu-west-3."), 1);
}

#define OTHER "i-0123456789abcdef9"

static void
copy_beside_its_original_is_refused_with_all_its_members(void **)
{
    static const struct copy_case cases[] = {
        {"two regions", IN_TWO_REGIONS, N1_RUNS, FAR_SHOWS(RUNS(I2, OTHER_VPC, "10.2.2.77")),
         .original = I1},
        {"only the other region runs", IN_TWO_REGIONS, SHOWS(""),
         FAR_SHOWS(RUNS(I2, OTHER_VPC, "10.2.2.77")), .original = I2},
        {"the other region does not answer", IN_TWO_REGIONS, N1_RUNS, FAR_DENIES, .told = OTHER,
         .original = I1},
        {"two accounts", IN_TWO_REGIONS, N1_RUNS, FAR_SHOWS(""), .told = OTHER, .original = I1},
        {"a tunnel", IN_TUNNEL, BOTH_RUN_IN_TUNNEL, .told = OTHER, .original = I1},
        {"a tunnel, while n2 boots", IN_TUNNEL, BOTH_RUN_IN_TUNNEL, .is_joining = true,
         .original = I1},
    };

    run_cases(cases, ARRAY_LEN(cases));
}

static void
unknown_member_stops_no_start_and_changes_no_record(void **)
{
    static const struct copy_case cases[] = {
        {"a tunnel", IN_TUNNEL, BOTH_RUN_IN_TUNNEL, .keeps_records = true},
        {"another account", IN_TWO_REGIONS, N1_RUNS, FAR_SHOWS(""), .keeps_records = true},
        {"a silent region", IN_TWO_REGIONS, N1_RUNS, FAR_DENIES, .keeps_records = true},
    };

    run_cases(cases, ARRAY_LEN(cases));
}

static void
known_copy_sees_the_original_of_a_node_that_was_not_restored(void **state)
{
#define ONLY_N1 RECORD(I1, FAKE_VPC " 10.0.2.77"), RECORD(I2, FAKE_VPC " " A2), .is_alone = true
    static const struct copy_case steps[] = {
        {"both run", ONLY_N1, SHOWS(RUNS(I1, FAKE_VPC, "10.0.2.77") RUNS(I2, FAKE_VPC, A2)),
         .original = I1},
        {"n1 is stopped", ONLY_N1,
         SHOWS(INSTANCE(I1, "stopped", FAKE_VPC, "10.0.2.77") RUNS(I2, FAKE_VPC, A2)),
         .original = "", .running = I2},
        {"n1 is gone", ONLY_N1, SHOWS(RUNS(I2, FAKE_VPC, A2)), .original = I2},
    };

    for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
        run_case(*state, &steps[i]);
    }
}

/* Pacemaker repeats a failed start, so one of the attempts would meet an error of EC2. */
static void
known_copy_stays_one_until_ec2_shows_its_original_gone(void **state)
{
    static const struct copy_case steps[] = {
        {"the original runs", WERE_IN(OTHER_VPC), SHOWS(RUNS(I1, OTHER_VPC, A1)), .original = I1},
        {"no answer", WERE_IN(OTHER_VPC),
         .ec2 = {.body = "Action=DescribeInstances",
                 .status = 403,
                 .answer = FAKE_EC2_ERROR("UnauthorizedOperation", "m")},
         .original = I1},
        {"the original is stopped", WERE_IN(OTHER_VPC),
         SHOWS(INSTANCE(I1, "stopped", OTHER_VPC, A1)), .original = I1},
        {"the original is gone", WERE_IN(OTHER_VPC), SHOWS("")},
        {"no answer again", WERE_IN(OTHER_VPC), FAILS(503, "Unavailable")},
    };

    for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
        run_case(*state, &steps[i]);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(copy_is_refused),
        cmocka_unit_test(original_and_its_successors_go_on),
        cmocka_unit_test(copy_beside_its_original_is_refused_with_all_its_members),
        cmocka_unit_test(unknown_member_stops_no_start_and_changes_no_record),
        FAKE_TEST(known_copy_sees_the_original_of_a_node_that_was_not_restored),
        FAKE_TEST(copy_in_another_region_asks_the_region_of_its_original),
        FAKE_TEST(known_copy_stays_one_until_ec2_shows_its_original_gone),
    };

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
