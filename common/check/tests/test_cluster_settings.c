/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"
#include "tests/fake_program.h"

#include "check/check.h"
#include "check/watchdog.h"
#include "cluster/resources.h"

#include <glob.h>
#include <limits.h>

#define TWO_NODES "echo 'Flags:            2Node Quorate WaitForAll '"
#define MAJORITY  "echo 'Flags:            Quorate '"
#define DEVICE    "echo 'Flags:            Quorate Qdevice '"

#define PAIR(name, value) "<nvpair id='x' name='" name "' value='" value "'/>"

#define OWN        "provider='aws' type='route-table-vip'"
#define MONITOR    "<op id='m' name='monitor' interval='10s' timeout='30s'/>"
#define OPERATIONS "<op id='s' name='start' interval='0s' timeout='180s'/>" MONITOR
#define STANDARD   PAIR("resource-stickiness", "100") PAIR("failure-timeout", "60s")

/* Settings of another resource, which do not count. */
#define OTHER PAIR("resource-stickiness", "1") PAIR("failure-timeout", "1s")

/* What `cibadmin --query --scope=configuration` prints, as far as it matters here. */
struct configuration {
    const char *properties;
    const char *defaults;
    const char *group;  /* meta attributes of the group that has the resource "vip" */
    const char *first;  /* attributes of the device fence-n1 */
    const char *second; /* attributes of the device fence-n2 */
    const char *third_node;
    const char *quorum;
    const char *operations; /* of "vip" */
    const char *vip;        /* attributes of the element */
    const char *constraints;
    const char *templates; /* and other resources */
    const char *more;      /* more elements of the configuration */
};

static const struct configuration complete = {
    .properties = PAIR("stonith-max-attempts", "INFINITY"),
    .defaults = STANDARD,
    .group = "",
    .first = PAIR("pcmk_reboot_timeout", "180s") PAIR("pcmk_delay_base", "5s"),
    .second = PAIR("pcmk_reboot_timeout", "3min"),
    .third_node = "",
    .quorum = TWO_NODES,
    .operations = OPERATIONS,
    .vip = OWN,
    .constraints = "",
    .templates = "",
    .more = "",
};

/* What validate-all prints about the settings. The trial of fencing has its own tests. */
static const char *
check(void **)
{
    const struct deadline d = deadline_in(&clock_system, nullptr, 30000, -1);
    const struct quorum quorum = quorum_read(d);
    OCF_CIB struct cib c = {};
    OCF_FREE const struct xml_node **of_aws = nullptr;
    struct findings findings = {};
    struct err e = {};

    assert_int_equal(cib_read(d, &c, &e), 0);
    of_aws = xml_select_all(c.resources, ".//primitive[@provider='aws'][@type!='instance-health']");
    for (size_t i = 0; of_aws[i] != nullptr; i++) {
        resource_settings_check(&c, of_aws[i], &findings);
    }
    cluster_settings_check(&c, &quorum, &findings);
    watchdog_check(&c, &(struct watchdog_node){}, &findings);
    volume_settings_check(&c, &findings);
    return fake_instance_print(&findings);
}

static const char *
check_configuration(void **state, const struct configuration *c)
{
    static const char form[] =
        "cat <<'END'\n"
        "<configuration>\n"
        "<crm_config><cluster_property_set id='x'>%s</cluster_property_set></crm_config>\n"
        "<nodes><node id='1' uname='n1'/><node id='2' uname='n2'/>%s</nodes>\n"
        "<resources>\n"
        "<primitive id='fence-n1' class='stonith' type='fence_ec2_instance'>\n"
        "<instance_attributes id='x'>%s" PAIR(
            "pcmk_host_list",
            "n1") "</instance_attributes></primitive>\n"
                  "<primitive id='fence-n2' class='stonith' type='fence_ec2_instance'>\n"
                  "<instance_attributes id='x'>%s" PAIR(
                      "pcmk_host_list",
                      "n2") "</instance_attributes></primitive>\n"
                            "<group id='g'>\n"
                            "<primitive id='other'><meta_attributes id='x'>" OTHER
                            "</meta_attributes></primitive>\n"
                            "<primitive id='vip' "
                            "%s><operations>%s</operations></primitive><meta_attributes "
                            "id='x'>%s</meta_attributes></group>\n"
                            "%s</resources>\n"
                            "<constraints>%s</constraints>%s\n"
                            "<rsc_defaults><meta_attributes "
                            "id='x'>%s</meta_attributes></rsc_defaults>\n"
                            "</configuration>\n"
                            "END";
    char script[8192];

    (void)snprintf(script, sizeof(script), form, c->properties, c->third_node, c->first, c->second,
                   c->vip, c->operations, c->group, c->templates, c->constraints, c->more,
                   c->defaults);
    fake_program("cibadmin", script);
    fake_program("corosync-quorumtool", c->quorum);
    return check(state);
}

static void
missing_settings_are_named_with_their_command(void **state)
{
    static const char meta[] = "WARNING: a healthy service may move when another resource fails: "
                               "pcs resource defaults update resource-stickiness=100\n"
                               "WARNING: a node on which a start failed is not used again: "
                               "pcs resource defaults update failure-timeout=60s\n";
    static const char delay[] = "WARNING: two nodes that lose each other may fence each other: "
                                "pcs stonith update fence-n2 pcmk_delay_base=\"5s\"\n";
    static const char longer[] = "WARNING: two nodes that lose each other may fence each other: "
                                 "pcs stonith update fence-n2 pcmk_delay_base=\"10s\"\n";
    static const char ok[] = "";
    struct configuration c = complete;

    assert_string_equal(check_configuration(state, &c), ok);
    c.defaults = "";
    assert_string_equal(check_configuration(state, &c), meta);
    c.group = complete.defaults;
    assert_string_equal(check_configuration(state, &c), ok);

    c.first = c.second;
    assert_string_equal(check_configuration(state, &c), delay);
    c.properties = PAIR("stonith-max-attempts", "INFINITY") PAIR("priority-fencing-delay", "5s");
    assert_string_equal(check_configuration(state, &c), delay); /* no resource has a priority */
    c.group = STANDARD PAIR("priority", "1");
    assert_string_equal(check_configuration(state, &c), ok);
    c.properties = complete.properties;
    c.quorum = DEVICE;
    assert_string_equal(check_configuration(state, &c), ok);

    c = complete;
    c.first = c.second = complete.first;
    assert_string_equal(check_configuration(state, &c), longer);
    c.first = c.second = PAIR("pcmk_reboot_timeout", "180s") PAIR("pcmk_delay_base", "n1:5s;n2:0s");
    assert_string_equal(check_configuration(state, &c), ok);
    /* Pacemaker takes the first entry for both nodes, because their names begin with it. */
    c.first = c.second = PAIR("pcmk_reboot_timeout", "180s") PAIR("pcmk_delay_base", "n:5s;n2:0s");
    assert_string_equal(check_configuration(state, &c), longer);
    /* The first device is for both nodes, and so is its delay. */
    c.first = PAIR("pcmk_reboot_timeout", "180s") PAIR("pcmk_delay_base", "5s")
        PAIR("pcmk_host_list", "n1 n2");
    assert_non_null(
        strstr(check_configuration(state, &c), "update fence-n1 pcmk_delay_base=\"n1:5s;n2:0s\""));
    c.first = PAIR("pcmk_reboot_timeout", "180s") PAIR("delay", "15");
    c.second = complete.second;
    assert_string_equal(check_configuration(state, &c), ok);

    c = complete;
    c.second = PAIR("pcmk_reboot_timeout", "90s");
    assert_string_equal(check_configuration(state, &c),
                        "WARNING: fence-n2 may take only 90s, but EC2 can need longer: "
                        "pcs stonith update fence-n2 pcmk_reboot_timeout=180s\n");
    c.second = "";
    c.properties = PAIR("stonith-max-attempts", "INFINITY") PAIR("stonith-timeout", "300");
    assert_string_equal(check_configuration(state, &c), ok);
}

static void
clusters_that_do_not_fence_or_lose_quorum_are_reported(void **state)
{
    struct configuration c = complete;

    c.properties = PAIR("stonith-enabled", "false") PAIR("no-quorum-policy", "ignore");
    assert_string_equal(
        check_configuration(state, &c),
        "WARNING: without fencing, two nodes may run the service: "
        "pcs property set stonith-enabled=true\n"
        "WARNING: after some failed attempts, Pacemaker stops fencing a node: "
        "pcs property set stonith-max-attempts=INFINITY\n"
        "WARNING: a node without quorum runs services that another node may run, too: "
        "pcs property set no-quorum-policy=stop\n");
    c.properties = PAIR("stonith-enabled", "No");
    assert_non_null(strstr(check_configuration(state, &c), "without fencing"));
    c = complete;
    c.quorum = MAJORITY;
    assert_string_equal(check_configuration(state, &c),
                        "WARNING: when one of the two nodes is lost, the other one has no quorum; "
                        "add \"two_node: 1\" to the section quorum of corosync.conf\n");
    c.third_node = "<node id='3' uname='n3'/>";
    assert_string_equal(check_configuration(state, &c), "");
}

/* pcs sets the operations that an agent recommends, and crmsh does not. */
static void
missing_operations_are_named_with_their_command(void **state)
{
    static const char none[] =
        "WARNING: a start may take only 20s, but AWS can need longer: "
        "pcs resource op defaults update timeout=180s, or crm configure op_defaults timeout=180s\n"
        "WARNING: without a monitor, nobody notices when this resource fails: pcs resource op add "
        "vip monitor interval=10s timeout=30s, or crm configure monitor vip 10s:30s\n";
    struct configuration c = complete;

    c.operations = "<op id='p' name='monitor' interval='0s'/>";
    assert_string_equal(check_configuration(state, &c), none);
    c.operations = MONITOR;
    c.more = "<op_defaults><meta_attributes id='x'>" PAIR("timeout", "180s") "</meta_attributes>"
                                                                             "</op_defaults>";
    assert_string_equal(check_configuration(state, &c), "");
    c = complete;
    c.operations = "";
    c.vip = "template='t'";
    c.templates = "<template id='t' " OWN "><meta_attributes id='x'>" STANDARD "</meta_attributes>"
                  "<operations>" OPERATIONS "</operations></template>";
    c.defaults = "";
    assert_string_equal(check_configuration(state, &c), "");
}

/* The stickiness of the group is 101. */
static void
preferences_stronger_than_the_stickiness_are_reported(void **state)
{
#define PREFERS(rsc, node, score)                                                                  \
    "<rsc_location id='l-" node "' rsc='" rsc "' node='" node "' score='" score "'/>"
#define RULE(score, expressions)                                                                   \
    "<rsc_location id='l' rsc='g'><rule id='r' score='" score "'>" expressions "</rule>"           \
    "</rsc_location>"
#define IS(name) "<expression id='x' attribute='" name "' operation='eq' value='1'/>"
#define STOPS                                                                                      \
    " is stronger than the stickiness: a healthy service stops whenever the preferred node is "    \
    "tried again"
    static const struct {
        const char *constraints;
        const char *expected;
    } cases[] = {
        {PREFERS("g", "n1", "101"), nullptr},
        {PREFERS("g", "n1", "1000"),
         "WARNING: l-n1" STOPS ": pcs constraint delete l-n1; pcs constraint location g rule "
         "score=1000 '#uname' eq n1 and ready-vip eq 1\n"},
        {PREFERS("other", "n1", "INFINITY"),
         "WARNING: l-n1" STOPS ": pcs constraint delete l-n1; pcs constraint location other rule "
         "score=INFINITY '#uname' eq n1 and ready-vip eq 1\n"},
        {PREFERS("g", "n1", "INFINITY") PREFERS("g", "n2", "INFINITY"), nullptr},
        {PREFERS("g", "n1", "1000") PREFERS("g", "n2", "950"), nullptr},
        {PREFERS("g", "n1", "-INFINITY"), nullptr},
        {PREFERS("fence-n1", "n1", "INFINITY"), nullptr},
        {"<rsc_location id='cli-prefer-g' rsc='g' node='n2' score='INFINITY'/>",
         "WARNING: cli-prefer-g" STOPS ": pcs resource clear g\n"},
        {"<rsc_location id='cli-ban-g-on-n1' rsc='g' node='n1' score='-INFINITY'/>",
         "WARNING: n1 cannot take over g because of cli-ban-g-on-n1: pcs resource clear g\n"},
        {RULE("1000", IS("#uname")),
         "WARNING: l" STOPS "; add \"and ready-vip eq 1\" to its rule\n"},
        {RULE("1000", IS("#uname") IS("ready-vip")), nullptr},
        {RULE("100", IS("#uname")), nullptr},
    };
    struct configuration c = complete;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        c.constraints = cases[i].constraints;
        assert_string_equal(check_configuration(state, &c),
                            cases[i].expected == nullptr ? "" : cases[i].expected);
    }
}

static void
a_node_that_waits_for_the_other_one_is_reported(void **state)
{
    struct configuration c = complete;

    c.quorum = "echo 'Quorum:           1 Activity blocked'; echo 'Flags:    2Node WaitForAll'";
    assert_string_equal(check_configuration(state, &c),
                        "WARNING: this node has not seen the other one since it started, and runs "
                        "nothing before that; start the other node, or if it runs, open the "
                        "port of Corosync (UDP 5405) between the nodes; only if EC2 shows it as "
                        "stopped, run pcs quorum unblock\n");
}

/* Pacemaker 3.0.2 calls stonith-enabled fencing-enabled. */
static void
renamed_properties_are_known(void **state)
{
    struct configuration c = complete;

    c.properties = PAIR("fencing-max-attempts", "INFINITY") PAIR("fencing-timeout", "300s");
    c.second = "";
    assert_string_equal(check_configuration(state, &c), "");
    c.properties = PAIR("fencing-max-attempts", "10") PAIR("stonith-max-attempts", "INFINITY");
    c.second = complete.second;
    assert_string_equal(check_configuration(state, &c),
                        "WARNING: after some failed attempts, Pacemaker stops fencing a node: "
                        "pcs property set fencing-max-attempts=INFINITY\n");
}

/* fence_kdump on the first level tells that a node has crashed. It fences nothing. */
static void
a_kdump_device_does_not_count(void **state)
{
    struct configuration c = complete;

    c.templates = "<primitive id='kdump' class='stonith' type='fence_kdump'/>";
    assert_string_equal(check_configuration(state, &c), "");
    c.first = c.second;
    assert_string_equal(check_configuration(state, &c),
                        "WARNING: two nodes that lose each other may fence each other: "
                        "pcs stonith update fence-n2 pcmk_delay_base=\"5s\"\n");
    c.first = c.second = complete.first;
    assert_string_equal(check_configuration(state, &c),
                        "WARNING: two nodes that lose each other may fence each other: "
                        "pcs stonith update fence-n2 pcmk_delay_base=\"10s\"\n");
}

static void
a_watchdog_counts_as_fencing(void **state)
{
#define LEVEL(node, index, device)                                                                 \
    "<fencing-level target='" node "' index='" index "' devices='" device "'/>"
    struct configuration c = complete;

    c.properties = PAIR("stonith-max-attempts", "INFINITY") PAIR("stonith-watchdog-timeout", "15");
    c.first = c.second = PAIR("pcmk_reboot_timeout", "30s") PAIR("pcmk_action_limit", "-1");
    c.quorum = DEVICE;
    c.more = "<constraints><rsc_order first='vip' then='fence-n1'/></constraints>"
             "<fencing-topology>" LEVEL("n1", "1", "fence-n1") LEVEL("n1", "2", "watchdog")
                 LEVEL("n2", "1", "fence-n2") "</fencing-topology>";
    assert_null(strstr(check_configuration(state, &c), "fence-n1"));
    assert_non_null(strstr(check_configuration(state, &c), "fence-n2 may take only 30s"));
    assert_non_null(strstr(check_configuration(state, &c), "fence-n2 has no next fencing level"));
    fake_program("cibadmin", "sed '/<primitive id=.fence-/,/<.primitive/d' "
                             "common/check/tests/watchdog-node/configuration.xml");
    assert_null(strstr(check(state), "no fence device"));
    fake_program("cibadmin", "sed '/<primitive id=.fence-/,/<.primitive/d; /watchdog-timeout/d' "
                             "common/check/tests/watchdog-node/configuration.xml");
    assert_non_null(strstr(check(state), "there is no fence device"));
}

static void
nothing_is_found_without_a_cluster(void **state)
{
    static const char *const scripts[] = {"echo 'Could not connect to the CIB'; exit 102",
                                          "echo '<configuration/>'"};
    FAKE_INSTANCE ctx;

    fake_instance_init(*state, &ctx, nullptr);
    for (size_t i = 0; i < ARRAY_LEN(scripts); i++) {
        fake_program("cibadmin", scripts[i]);
        check_all("vip", &ctx.client, ctx.deadline, ctx.findings);
        assert_int_equal(ctx.findings->n, 0);
    }
}

/* Each of these is written in the CIB, but has no effect or the wrong one. */
static void
settings_count_as_they_are_in_effect(void **state)
{
#define START(attributes) "<op id='s' name='start' interval='0s' " attributes "/>"
#define WITH_START(attributes)                                                                     \
    START("timeout='180s'") "<op id='m' name='monitor' interval='10s' " attributes "/>"
    static const struct {
        const char *operations;
        const char *properties;
        const char *group;
        const char *expected;
    } cases[] = {
        {START("on-fail='restart'") MONITOR, "", "", "<op id=\"s\" timeout=\"180s\"/>"},
        {START("timeout='15'") MONITOR, "", "", "may take only 15,"},
        {WITH_START("enabled='false'"), "", "", "<op id=\"m\" enabled=\"true\"/>"},
        {WITH_START("on-fail='ignore'"), "", "", "<op id=\"m\" on-fail=\"restart\"/>"},
        {WITH_START("role='Stopped'"), "", "", "pcs resource op add vip monitor"},
        {OPERATIONS, "", PAIR("resource-stickiness", "0"),
         "pcs resource meta g resource-stickiness=100"},
        {OPERATIONS, PAIR("start-failure-is-fatal", "false"), "", "start-failure-is-fatal=true"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct configuration c = complete;

        c.operations = cases[i].operations;
        c.properties = cases[i].properties;
        c.group = cases[i].group;
        assert_non_null(strstr(check_configuration(state, &c), cases[i].expected));
    }
}

/* The variable OCF_AWS_CONFIGURATIONS names a directory with other configurations to check. */
static void
ready_configurations_lack_nothing(void **state)
{
    const char *other = getenv("OCF_AWS_CONFIGURATIONS");
    char pattern[PATH_MAX];
    size_t lacking = 0;
    glob_t files;

    (void)snprintf(pattern, sizeof(pattern), "%s/*.xml",
                   other != nullptr ? other : "cts/recorded/templates");
    if (glob(pattern, 0, nullptr, &files) != 0) {
        fail_msg("no file matches %s", pattern);
    }
    fake_program("cibadmin",
                 "sed -n 's/^ *//; /<configuration>/,/<.configuration>/p' \"$READY_FILE\"");
    fake_program("corosync-quorumtool",
                 "grep -q stonith-watchdog \"$READY_FILE\" && " DEVICE " && exit\n"
                 "[ $(grep -c '<node ' \"$READY_FILE\") -gt 2 ] || " TWO_NODES);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        const char *found = nullptr;

        assert_int_equal(setenv("READY_FILE", files.gl_pathv[i], 1), 0);
        found = check(state);
        print_message("  %s\n%s", files.gl_pathv[i], found);
        lacking += found[0] != '\0';
    }
    globfree(&files);
    assert_int_equal(lacking, 0);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        FAKE_TEST(missing_settings_are_named_with_their_command),
        FAKE_TEST(clusters_that_do_not_fence_or_lose_quorum_are_reported),
        FAKE_TEST(missing_operations_are_named_with_their_command),
        FAKE_TEST(preferences_stronger_than_the_stickiness_are_reported),
        FAKE_TEST(a_node_that_waits_for_the_other_one_is_reported),
        FAKE_TEST(renamed_properties_are_known),
        FAKE_TEST(a_kdump_device_does_not_count),
        FAKE_TEST(a_watchdog_counts_as_fencing),
        FAKE_TEST(nothing_is_found_without_a_cluster),
        FAKE_TEST(settings_count_as_they_are_in_effect),
        FAKE_TEST(ready_configurations_lack_nothing),
    };

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
