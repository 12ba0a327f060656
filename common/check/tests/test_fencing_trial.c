/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"
#include "tests/fake_program.h"

#include "check/device_client.h"
#include "check/fencing_trial.h"

#define I1  "i-0123456789abcdef1"
#define I2  "i-0123456789abcdef2"
#define OLD "i-0123456789abcdef9"

#define CMAP                                                                                       \
    "printf '%s\\n' 'nodelist.node.0.nodeid (u32) = 1' "                                           \
    "'nodelist.node.0.ring0_addr (str) = 10.0.2.10' 'nodelist.node.1.nodeid (u32) = 2' "           \
    "'nodelist.node.1.ring0_addr (str) = 10.0.4.10'"

#define N2_IS_MEMBER CMAP " 'runtime.members.2.status (str) = joined'"

#define PAIR(name, value) "<nvpair id='x' name='" name "' value='" value "'/>"
#define DEVICE(id, type, options)                                                                  \
    "<primitive id='" id "' class='stonith' type='" type "'><instance_attributes id='x'>" options  \
    "</instance_attributes></primitive>"

#define REMOTE(id) "<primitive id='" id "' class='ocf' provider='pacemaker' type='remote'/>"

#define INSTANCE(id, address, name)                                                                \
    "<item><instanceId>" id "</instanceId><instanceState><name>running</name></instanceState>"     \
    "<vpcId>" FAKE_VPC "</vpcId><networkInterfaceSet><item><privateIpAddress>" address             \
    "</privateIpAddress></item></networkInterfaceSet>"                                             \
    "<tagSet><item><key>Name</key><value>" name "</value></item></tagSet></item>"
#define DESCRIBED(instances)                                                                       \
    "<DescribeInstancesResponse><reservationSet><item><instancesSet>" instances                    \
    "</instancesSet></item></reservationSet></DescribeInstancesResponse>"

#define ANSWERS(part, status_, text)                                                               \
    {.body = (part), .times = FAKE_ALWAYS, .status = (status_), .answer = (text)}
#define VPC_IS_KNOWN                                                                               \
    IMDS_GIVES_TOKEN, IMDS_GIVES("/latest/meta-data/instance-id", I1),                             \
        IMDS_GIVES("/latest/meta-data/placement/region", FAKE_REGION)
#define DRY_RUN_SUCCEEDS ANSWERS("DryRun=true", 412, FAKE_EC2_ERROR("DryRunOperation", "m"))
#define MAY_NOT_READ                                                                               \
    ANSWERS("Action=DescribeInstanceAttribute", 403, FAKE_EC2_ERROR("UnauthorizedOperation", "")), \
        ANSWERS("Action=DescribeSpotInstanceRequests", 403,                                        \
                FAKE_EC2_ERROR("UnauthorizedOperation", "m"))
#define BOTH INSTANCE(I1, "10.0.2.10", "n1") INSTANCE(I2, "10.0.4.10", "n2")
#define BOTH_INSTANCES                                                                             \
    ANSWERS("Action=DescribeInstances", 200, DESCRIBED(BOTH INSTANCE(OLD, "10.0.4.11", "old")))

static char exit_reason[MESSAGE_MAX];
static const char *cmap = CMAP;
static const char *record_of_n2 = "";

/* Let the programs of the cluster answer, and try fencing. Returns what a validation prints.
 * Unless `is_fresh`, the trial is that of a monitor, which prints nothing.
 */
static const char *
try_devices(struct fake *f, const char *devices, bool is_fresh)
{
    static const struct aws_params of_ocf_aws = {.client.metadata_url = FAKE_IMDS};
    OCF_CLEANUP(cib_done) struct cib c;
    FAKE_INSTANCE ctx;
    struct err e = {};
    char script[8192];

    (void)snprintf(script, sizeof(script),
                   "nodes=\"<nodes><node id='1' uname='n1'/><node id='2' uname='n2'>"
                   "<instance_attributes>%s</instance_attributes></node></nodes>\"\n"
                   "case \"$*\" in *nodes*) echo \"$nodes\"; exit;; esac\n"
                   "cat <<END\n<configuration><crm_config/>$nodes<resources>%s</resources>"
                   "</configuration>\nEND",
                   record_of_n2, devices);
    fake_program("cibadmin", script);
    fake_program("corosync-cmapctl", cmap);
    fake_program("crmadmin", "exit 0");
    fake_program("crm_attribute", "exit 0");
    fake_instance_init(f, &ctx, nullptr);
    fake_instance_set_params(&ctx, &of_ocf_aws);
    ctx.client.session = (struct aws_session){};
    fake_env("AWS_EC2_METADATA_SERVICE_ENDPOINT", FAKE_IMDS);
    fake_env("AWS_ACCESS_KEY_ID", FAKE_KEY_ID);
    fake_env("AWS_SECRET_ACCESS_KEY", FAKE_SECRET);
    ctx.deadline = deadline_in(&clock_system, nullptr, 30000, -1);
    assert_int_equal(cib_read(ctx.deadline, &c, &e), 0);
    ctx.deadline = fake_deadline(f, 30000);
    (void)fake_program_arguments();
    if (is_fresh) {
        fencing_trial(&ctx.client, &c, ctx.deadline, ctx.findings);
    } else {
        fencing_trial_if_due(&ctx.client, &c, ctx.deadline);
    }
    (void)snprintf(exit_reason, sizeof(exit_reason), "%s", fake_instance_exit_reason(&ctx));
    return fake_instance_print(ctx.findings);
}

/* Each of these would only show in the emergency. */
static void
wrong_maps_are_named_with_the_right_one(void **state)
{
#define N2_IS_FINE DEVICE("b", "fence_ec2_instance", PAIR("pcmk_host_map", "n2:" I2))
    static const struct {
        const char *devices;
        const char *problems;
    } cases[] = {
        {DEVICE("fence", "fence_ec2_instance", ""), ""},
        {DEVICE("fence", "fence_ec2_instance", PAIR("pcmk_host_map", "n1:;n2:" I2)), ""},
        {DEVICE("fence", "fence_aws", PAIR("pcmk_host_map", "n1:" I1 ";n2:" I2)), ""},
        {DEVICE("a", "fence_ec2_instance", PAIR("port", "n1")) N2_IS_FINE, ""},
        {DEVICE("ipmi", "fence_ipmilan", ""), ""},
        {"<clone id='c'>" DEVICE("fence", "fence_ec2_instance", "") "</clone>", ""},
        {"<group id='g'>" DEVICE("a", "fence_aws", PAIR("pcmk_host_map", "n1:" OLD)) N2_IS_FINE
         "</group>",
         "ERROR: n1 cannot be fenced, it is " I1 ", but a has \"" OLD
         "\" for it: pcs stonith update a pcmk_host_map=\"n1:" I1 "\"\n"},
        {DEVICE("a", "fence_aws", PAIR("pcmk_host_map", "n1:" OLD)) N2_IS_FINE,
         "ERROR: n1 cannot be fenced, it is " I1 ", but a has \"" OLD
         "\" for it: pcs stonith update a pcmk_host_map=\"n1:" I1 "\"\n"},
        {DEVICE("a", "fence_ec2_instance", PAIR("pcmk_host_map", "n1:" OLD)) N2_IS_FINE,
         "ERROR: n1 cannot be fenced, the instance of n1 is uncertain: its address is on " I1
         " (" FAKE_VPC "), the map names " OLD " (running); if n1 is " I1
         ", run pcs node attribute n1 ec2-instance=" I1 "\n"},
        {DEVICE("a", "fence_ec2_instance", PAIR("pcmk_host_map", "n1:" I1 ";n2:" OLD)),
         "WARNING: n2 is " I2 ", but a has \"" OLD
         "\" for it: pcs stonith update a pcmk_host_map=\"n1:" I1 ";n2:" I2 "\"\n"},
        {DEVICE("a", "fence_aws", PAIR("pcmk_host_map", "n1:")) N2_IS_FINE,
         "ERROR: n1 cannot be fenced, it is " I1
         ", but a has \"\" for it: pcs stonith update a pcmk_host_map=\"n1:" I1 "\"\n"},
        {DEVICE("a", "fence_aws", PAIR("pcmk_host_map", "n1:" I2 " n2:" I1)),
         "ERROR: n1 cannot be fenced, it is " I1 ", but a has \"" I2
         "\" for it: pcs stonith update a pcmk_host_map=\"n1:" I1 ";n2:" I2 "\"\n"
         "ERROR: n2 cannot be fenced, it is " I2 ", but a has \"" I1
         "\" for it: pcs stonith update a pcmk_host_map=\"n1:" I1 ";n2:" I2 "\"\n"},
        {DEVICE("a", "fence_ec2_instance", PAIR("pcmk_host_map", "n1.corp.example:" I1)) N2_IS_FINE,
         "ERROR: n1 has no fence device; a is for n1.corp.example, which is no node: pcs stonith "
         "update a "
         "pcmk_host_map=\"n1:" I1 "\"\n"},
        {N2_IS_FINE, "ERROR: n1 has no fence device: pcs stonith create fence fence_ec2_instance "
                     "pcmk_reboot_timeout=180s\n"},
        {DEVICE("fence", "fence_ec2_instance", PAIR("pcmk_host_map", "n2:" I2)),
         "ERROR: n1 has no fence device: pcs stonith create fence-n1 fence_ec2_instance "
         "pcmk_reboot_timeout=180s\n"},
        {DEVICE("a", "fence_ec2_instance", PAIR("pcmk_host_list", "n1")) N2_IS_FINE, ""},
        {DEVICE("fence", "fence_ec2_instance", "") REMOTE("r1"),
         "ERROR: r1 has no known instance in this VPC: pcs stonith update fence "
         "pcmk_host_map=\"n1:" I1 ";n2:" I2 ";r1:i-...\"\n"},
        {DEVICE("a", "fence_ec2_instance", "")
             DEVICE("fence", "fence_ec2_instance", PAIR("pcmk_host_map", "r1:" OLD)) REMOTE("r1"),
         ""},
        {DEVICE("fence", "fence_ec2_instance", PAIR("pcmk_host_map", "r1:" OLD)) REMOTE("r1"),
         "ERROR: n1 has no fence device: pcs stonith create fence-n1 fence_ec2_instance "
         "pcmk_reboot_timeout=180s\n"
         "ERROR: n2 has no fence device: pcs stonith create fence-n2 fence_ec2_instance "
         "pcmk_reboot_timeout=180s\n"},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, VPC_IS_KNOWN, DRY_RUN_SUCCEEDS, MAY_NOT_READ, BOTH_INSTANCES);
    record_of_n2 = PAIR("ec2-instance", I2);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        assert_string_equal(try_devices(f, cases[i].devices, true), cases[i].problems);
    }
    record_of_n2 = "";
}

/* The result is kept for a day, so the attribute must outlive a reboot of the node. */
#define NODE_ATTRIBUTE "--node=n1\n--lifetime=forever\n--name=fencing-problem\n"

static void
instances_that_ec2_would_not_stop_are_named(void **)
{
    static const char on_demand[] = "<R><spotInstanceRequestSet/></R>";
    static const struct {
        struct fake_rule stop;
        const char *protection;
        const char *spot;
        const char *problem;
    } cases[] = {
        {DRY_RUN_SUCCEEDS, "<R><disableApiStop><value>false</value></disableApiStop></R>",
         on_demand, nullptr},
        {ANSWERS("DryRun=true", 403, FAKE_EC2_ERROR("UnauthorizedOperation", "m")), "<R/>",
         on_demand, "ERROR: n1 cannot be fenced, IAM denies it; allow ec2:StopInstances for " I1},
        {DRY_RUN_SUCCEEDS, "<R><disableApiStop><value>true</value></disableApiStop></R>", on_demand,
         "ERROR: n1 cannot be fenced, its instance has stop protection: aws ec2 "
         "modify-instance-attribute --instance-id " I1 " --no-disable-api-stop"},
        {DRY_RUN_SUCCEEDS, "<R/>",
         "<R><spotInstanceRequestSet><item><type>one-time</type></item></spotInstanceRequestSet>"
         "</R>",
         "ERROR: n1 cannot be fenced, its Spot Instance cannot be stopped"},
        {DRY_RUN_SUCCEEDS, "<R/>",
         "<R><spotInstanceRequestSet><item><type>persistent</type></item></spotInstanceRequestSet>"
         "</R>",
         nullptr},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        void *fixture = nullptr;
        const char *found = nullptr;
        const char *attributes = nullptr;

        assert_int_equal(fake_setup(&fixture), 0);
        FAKE_SCRIPT((struct fake *)fixture, VPC_IS_KNOWN, cases[i].stop,
                    ANSWERS("Action=DescribeInstanceAttribute", 200, cases[i].protection),
                    ANSWERS("Action=DescribeSpotInstanceRequests", 200, cases[i].spot),
                    BOTH_INSTANCES);
        found = try_devices(fixture, DEVICE("fence", "fence_ec2_instance", ""), true);
        attributes = fake_program_arguments();
        if (cases[i].problem == nullptr) {
            assert_string_equal(found, "");
            assert_null(strstr(attributes, "fencing-problem"));
        } else {
            assert_ptr_equal(strstr(found, cases[i].problem), found);
            assert_null(strstr(exit_reason, "aws ec2")); /* only a part of the command would fit */
            assert_non_null(strstr(attributes, NODE_ATTRIBUTE "--update=cannot be fenced, "));
        }
        assert_int_equal(fake_teardown(&fixture), 0);
    }
}

static void
start_is_tried_unless_the_device_only_switches_off(void **state)
{
    struct fake *f = *state;

    FAKE_SCRIPT(f, VPC_IS_KNOWN,
                ANSWERS("Action=StartInstances", 403, FAKE_EC2_ERROR("UnauthorizedOperation", "m")),
                DRY_RUN_SUCCEEDS, MAY_NOT_READ, BOTH_INSTANCES);
    assert_non_null(strstr(try_devices(f, DEVICE("fence", "fence_ec2_instance", ""), true),
                           "ec2:StartInstances for " I2));
    assert_string_equal(
        try_devices(f, DEVICE("fence", "fence_ec2_instance", PAIR("pcmk_reboot_action", "off")),
                    true),
        "");
}

/* The keys of the resources say nothing about those of a device. */
static void
device_is_tried_with_its_own_credentials(void **state)
{
#define KEYS(profile, key) "[" profile "]\naws_access_key_id=" key "\naws_secret_access_key=s\n"
    struct fake *f = *state;

    FAKE_SCRIPT(f, VPC_IS_KNOWN,
                {.body = "DryRun=true",
                 .header = "Credential=AKIDDENIED",
                 .times = FAKE_ALWAYS,
                 .status = 403,
                 .answer = FAKE_EC2_ERROR("UnauthorizedOperation", "m")},
                DRY_RUN_SUCCEEDS, MAY_NOT_READ, BOTH_INSTANCES);
    fake_env("AWS_SHARED_CREDENTIALS_FILE",
             fake_file(f, "keys", KEYS("denied", "AKIDDENIED") KEYS("good", "AKIDGOOD")));
    assert_string_equal(
        try_devices(f, DEVICE("fence", "fence_ec2_instance", PAIR("profile", "good")), true), "");
    assert_non_null(strstr(
        try_devices(f, DEVICE("fence", "fence_ec2_instance", PAIR("profile", "denied")), true),
        "IAM denies"));
    assert_non_null(
        strstr(try_devices(f,
                           DEVICE("fence", "fence_aws",
                                  PAIR("access_key", "AKIDDENIED") PAIR("secret_key", "s")),
                           true),
               "IAM denies"));
    assert_non_null(
        strstr(try_devices(f, DEVICE("fence", "fence_ec2_instance", PAIR("profile", "none")), true),
               "ERROR: n1 cannot be fenced by fence: "));
}

/* boto3 takes [default] before the role of the instance. */
static void
fence_aws_is_tried_with_the_default_profile(void **state)
{
    struct fake *f = *state;
    struct device_client *client = nullptr;
    OCF_XML struct xml_document *x = nullptr;
    static const char text[] = DEVICE("fence", "fence_aws", "");
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    assert_int_equal(xml_parse(text, strlen(text), &x, nullptr), 0);
    client = device_client_new(xml_root(x, nullptr), &ctx.client);
    assert_null(client->options.profile);
    device_client_free(client);
    fake_env("AWS_SHARED_CREDENTIALS_FILE", fake_file(f, "keys", KEYS("default", "AKIDGOOD")));
    client = device_client_new(xml_root(x, nullptr), &ctx.client);
    assert_string_equal(client->options.profile, "default");
    device_client_free(client);
}

/* A rebuilt node has left its tag on its predecessor. */
static void
instance_without_the_tag_is_reported(void **state)
{
    struct fake *f = *state;

    FAKE_SCRIPT(f, VPC_IS_KNOWN, DRY_RUN_SUCCEEDS, MAY_NOT_READ,
                ANSWERS("Action=DescribeInstances", 200,
                        DESCRIBED(INSTANCE(I1, "10.0.2.10", "n1") INSTANCE(I2, "10.0.4.10", "")
                                      INSTANCE(OLD, "10.0.4.11", "n2"))));
    record_of_n2 = PAIR("ec2-instance", I2);
    assert_string_equal(
        try_devices(f, DEVICE("fence", "fence_ec2_instance", PAIR("tag", "Name")), true),
        "WARNING: n2 is " I2 ", which lacks the tag Name=n2; set the tag there, and remove it from "
        "all other instances\n");
    record_of_n2 = "";
}

/* The trial shows what fencing would do, and only a member proves that it has a new instance. */
static void
record_of_another_instance_is_reported_or_renewed(void **state)
{
    static const char one[] = DEVICE("fence", "fence_ec2_instance", "");
    struct fake *f = *state;

    FAKE_SCRIPT(f, VPC_IS_KNOWN, DRY_RUN_SUCCEEDS, MAY_NOT_READ,
                ANSWERS("Action=DescribeInstances", 200, DESCRIBED(BOTH)));
    record_of_n2 = PAIR("ec2-instance", OLD);
    assert_string_equal(
        try_devices(f, one, true),
        "ERROR: n2 cannot be fenced, the instance of n2 is uncertain: its address is on " I2
        " (" FAKE_VPC "), the record names " OLD " (not listed); if n2 is " I2
        ", run pcs node attribute n2 ec2-instance=" I2 "\n");
    assert_null(strstr(fake_program_arguments(), "--name=ec2-instance"));
    cmap = N2_IS_MEMBER;
    assert_string_equal(try_devices(f, one, true), "");
    assert_non_null(strstr(fake_program_arguments(), "--name=ec2-instance\n--update=" I2));
    cmap = CMAP;
    record_of_n2 = "";
}

/* Without an address in EC2, nothing but this warning stands against an old record. */
static void
member_that_would_count_as_fenced_is_reported(void **state)
{
    struct fake *f = *state;

    FAKE_SCRIPT(f, VPC_IS_KNOWN, DRY_RUN_SUCCEEDS, MAY_NOT_READ,
                ANSWERS("Action=DescribeInstances", 200,
                        DESCRIBED(INSTANCE(I1, "10.0.2.10",
                                           "n1") "<item><instanceId>" OLD
                                                 "</instanceId><instanceState><name>terminated</"
                                                 "name></instanceState></item>")));
    record_of_n2 = PAIR("ec2-instance", OLD);
    cmap = N2_IS_MEMBER;
    assert_non_null(strstr(try_devices(f, DEVICE("fence", "fence_ec2_instance", ""), true),
                           "ERROR: n2 is running, but would count as fenced because " OLD));
    cmap = CMAP;
    record_of_n2 = "";
}

/* Refused calls fill audit logs, so only a change or an operator has them repeated. */
static void
result_is_kept_for_a_day(void **state)
{
    static const char one[] = DEVICE("fence", "fence_ec2_instance", "");
    static const char other[] = DEVICE("fence", "fence_ec2_instance", PAIR("tag", "Name"));
    static const char problem[] = "ERROR: n1 cannot be fenced, IAM denies it";
    struct fake *f = *state;

    FAKE_SCRIPT(f, VPC_IS_KNOWN,
                ANSWERS("DryRun=true", 403, FAKE_EC2_ERROR("UnauthorizedOperation", "m")),
                MAY_NOT_READ, BOTH_INSTANCES);
    (void)try_devices(f, one, false);
    assert_int_equal(fake_count(f, "DryRun"), 2);
    (void)try_devices(f, one, false);
    assert_int_equal(fake_count(f, "DryRun"), 2);
    assert_non_null(strstr(try_devices(f, one, true), problem));
    assert_int_equal(fake_count(f, "DryRun"), 4);
    (void)try_devices(f, other, false);
    assert_int_equal(fake_count(f, "DryRun"), 6);
    f->mono_ms += 86400000;
    (void)try_devices(f, other, false);
    assert_int_equal(fake_count(f, "DryRun"), 8);
}

/* A trial without an answer says so, leaves the attribute as it is, and is repeated in an hour. */
static void
failed_search_is_not_taken_for_a_result(void **state)
{
    static const char one[] = DEVICE("fence", "fence_ec2_instance", "");
    struct fake *f = *state;

    FAKE_SCRIPT(f, VPC_IS_KNOWN,
                {.body = "Action=DescribeInstances",
                 .times = 3,
                 .status = 400,
                 .answer = FAKE_EC2_ERROR("InvalidAction", "m")},
                DRY_RUN_SUCCEEDS, MAY_NOT_READ, BOTH_INSTANCES);
    record_of_n2 = PAIR("fencing-problem", "cannot be fenced");
    assert_non_null(strstr(try_devices(f, one, true),
                           "WARNING: whether fence could fence n2 was not checked: "));
    assert_null(strstr(fake_program_arguments(), "fencing-problem"));
    (void)try_devices(f, one, false);
    assert_int_equal(fake_count(f, "DryRun"), 0);
    f->mono_ms += 3600000;
    (void)try_devices(f, one, false);
    assert_non_null(strstr(fake_program_arguments(),
                           "--node=n2\n--lifetime=forever\n--name=fencing-problem\n--delete\n"));
    record_of_n2 = "";
}

#define N2_WITH(more)                                                                              \
    INSTANCE(I1, "10.0.2.10", "n1")                                                                \
    "<item><instanceId>" I2 "</instanceId><instanceState><name>running</name></instanceState>"     \
    "<vpcId>" FAKE_VPC "</vpcId><networkInterfaceSet><item><privateIpAddress>10.0.4.10"            \
    "</privateIpAddress></item></networkInterfaceSet>" more "</item>"
#define CAN_HIBERNATE "<hibernationOptions><configured>true</configured></hibernationOptions>"

/* Such a node can be fenced, so the attribute that tells of obstacles stays away. */
static void
hibernation_is_reported(void **state)
{
    struct fake *f = *state;

    FAKE_SCRIPT(f, VPC_IS_KNOWN, DRY_RUN_SUCCEEDS, MAY_NOT_READ,
                ANSWERS("Action=DescribeInstances", 200, DESCRIBED(N2_WITH(CAN_HIBERNATE))));
    assert_string_equal(try_devices(f, DEVICE("fence", "fence_ec2_instance", ""), true),
                        "WARNING: n2 can hibernate, and would then resume its services beside the "
                        "new active node; replace " I2 " by an instance without hibernation, "
                        "because EC2 cannot turn that off\n");
    assert_null(strstr(fake_program_arguments(), "fencing-problem"));
}

static void
group_is_reported_unless_it_is_known_to_replace_nothing(void **state)
{
#define IN_GROUP                                                                                   \
    "<tagSet><item><key>aws:autoscaling:groupName</key><value>web</value></item></tagSet>"
#define GROUPS(groups)                                                                             \
    "<DescribeAutoScalingGroupsResponse><DescribeAutoScalingGroupsResult><"                        \
    "AutoScalingGroups>" groups                                                                    \
    "</AutoScalingGroups></DescribeAutoScalingGroupsResult></DescribeAutoScalingGroupsResponse>"
#define PROCESS(name) "<member><ProcessName>" name "</ProcessName></member>"
#define SUSPENDS(processes)                                                                        \
    GROUPS("<member><SuspendedProcesses>" processes "</SuspendedProcesses></member>")
#define WOULD_REPLACE "WARNING: the Auto Scaling group web would replace n2"
#define MAY_REPLACE   "WARNING: the Auto Scaling group web may replace n2"
    static const struct {
        long status;
        const char *answer;
        const char *problem; /* its beginning; "" for none */
    } cases[] = {
        {200, SUSPENDS(""), WOULD_REPLACE},
        {200, SUSPENDS(PROCESS("AZRebalance")), WOULD_REPLACE},
        {200, SUSPENDS(PROCESS("AZRebalance") PROCESS("ReplaceUnhealthy")), ""},
        {200, SUSPENDS(PROCESS("Terminate")), ""},
        {200, GROUPS(""), ""},
        {200, "<DescribeAutoScalingGroupsResponse/>", MAY_REPLACE},
        {403, "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>",
         MAY_REPLACE},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, VPC_IS_KNOWN, DRY_RUN_SUCCEEDS, MAY_NOT_READ,
                ANSWERS("Action=DescribeInstances", 200, DESCRIBED(N2_WITH(IN_GROUP))));
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const char *said = nullptr;

        FAKE_SCRIPT(f, {.body = "AutoScalingGroupNames.member.1=web",
                        .status = cases[i].status,
                        .answer = cases[i].answer});
        said = try_devices(f, DEVICE("fence", "fence_aws", ""), true);
        if (cases[i].problem[0] == '\0' ? said[0] != '\0'
                                        : strstr(said, cases[i].problem) != said) {
            fail_msg("case %zu: %s", i, said);
        }
        assert_string_equal(exit_reason, "");
    }
}

/* This host is n2, and a watchdog fences it. */
static void
node_without_a_device_records_and_checks_itself(void **state)
{
    static const char address[] =
        "<primitive id='a' class='ocf' provider='aws' type='elastic-ip'/>";
    struct fake *f = *state;

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES("/latest/meta-data/instance-id", I2),
                IMDS_GIVES("/latest/meta-data/placement/region", FAKE_REGION),
                {.body = "Action=DescribeInstances",
                 .status = 403,
                 .answer = FAKE_EC2_ERROR("UnauthorizedOperation", "m")},
                ANSWERS("Action=DescribeInstances", 200, DESCRIBED(N2_WITH(CAN_HIBERNATE))));
    cmap = "printf '%s\\n' 'nodelist.node.0.nodeid (u32) = 2' "
           "'nodelist.node.0.ring0_addr (str) = 127.0.0.1'";
    assert_string_equal(try_devices(f, "", true), "");
    assert_non_null(strstr(try_devices(f, address, true), "WARNING: n2 cannot read its instance"));
    assert_string_equal(exit_reason, "");
    assert_non_null(strstr(try_devices(f, address, true), "WARNING: n2 can hibernate"));
    assert_non_null(strstr(fake_program_arguments(), "--name=ec2-instance\n--update=" I2));
    assert_int_equal(f->requests[f->n_requests - 1].attempt_ms, 5000);
    cmap = CMAP;
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        FAKE_TEST(wrong_maps_are_named_with_the_right_one),
        FAKE_TEST(instances_that_ec2_would_not_stop_are_named),
        FAKE_TEST(start_is_tried_unless_the_device_only_switches_off),
        FAKE_TEST(device_is_tried_with_its_own_credentials),
        FAKE_TEST(fence_aws_is_tried_with_the_default_profile),
        FAKE_TEST(instance_without_the_tag_is_reported),
        FAKE_TEST(record_of_another_instance_is_reported_or_renewed),
        FAKE_TEST(member_that_would_count_as_fenced_is_reported),
        FAKE_TEST(result_is_kept_for_a_day),
        FAKE_TEST(failed_search_is_not_taken_for_a_result),
        FAKE_TEST(hibernation_is_reported),
        FAKE_TEST(group_is_reported_unless_it_is_known_to_replace_nothing),
        FAKE_TEST(node_without_a_device_records_and_checks_itself),
    };

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
