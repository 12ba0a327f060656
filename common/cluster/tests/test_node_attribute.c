/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_program.h"
#include "tests/harness.h"

#include "cluster/node_attribute.h"

#include <stdlib.h>
#include <string.h>

#define QUERY "--query\n--lifetime=reboot\n--quiet\n--name="

constexpr int MINUTE_MS = 60000;

static struct deadline
in_ms(uint64_t ms)
{
    return deadline_in(&clock_system, nullptr, ms, -1);
}

static void
node_attribute_set_passes_name_and_value(void **)
{
    struct err e = {};

    fake_program("attrd_updater", "exit 0");
    fake_program("crm_attribute", "echo i-1");
    assert_int_equal(node_attribute_set("fencing-n1", "i-1 \"stops\"; $HOME", in_ms(MINUTE_MS), &e),
                     0);
    assert_string_equal(fake_program_arguments(),
                        QUERY "fencing-n1\n--name=fencing-n1\n--update=i-1 \"stops\"; $HOME\n");
    assert_int_equal(node_attribute_set("fencing-n1", nullptr, in_ms(MINUTE_MS), &e), 0);
    assert_string_equal(fake_program_arguments(), "--name=fencing-n1\n--delete\n");
}

#define BY_FORMAT(xml, text) "case $* in *--output-as=xml*) " xml ";; *) " text ";; esac"
#define HELD(node, value)                                                                          \
    "echo '<pacemaker-result><attribute name=\"a\" value=\"" value "\" host=\"" node               \
    "\"/></pacemaker-result>'"

/* Set an attribute of n1 that the CIB lacks. Returns the arguments from those of the update on. */
static const char *
set_absent(const char *attrd_updater, const char *value)
{
    struct err e = {};

    fake_program("crm_attribute", "exit 105");
    fake_program("crm_node", "echo n1");
    fake_program("attrd_updater", attrd_updater);
    assert_int_equal(node_attribute_set("a", value, in_ms(MINUTE_MS), &e), 0);
    return strstr(fake_program_arguments(), "--update=");
}

static void
node_attribute_set_writes_a_lost_value_again(void **)
{
    struct err e = {};

    assert_string_equal(set_absent(HELD("n1", "1"), "1"), "--update=1\n--name=a\n--refresh\n");
    assert_string_equal(set_absent(HELD("n1", "b &quot;c&quot;"), "b \"c\""),
                        "--update=b \"c\"\n--name=a\n--refresh\n");
    assert_string_equal(
        set_absent(BY_FORMAT("exit 64", "echo 'name=\"a\" host=\"n1\" value=\"1\"'"), "1"),
        "--update=1\n--name=a\n--refresh\n");
    fake_program("crm_attribute", "echo 1");
    assert_int_equal(node_attribute_set("a", "1", in_ms(MINUTE_MS), &e), 0);
    assert_string_equal(fake_program_arguments(), QUERY "a\n");
}

/* A refresh can undo the change of any attribute on another node. */
static void
node_attribute_set_does_not_refresh_for_a_new_value(void **)
{
    static const char *const answers[] = {
        BY_FORMAT("exit 78", "exit 0"),
        BY_FORMAT("exit 102", "exit 0"),
        HELD("n1", ""),
        HELD("n1", "10"),
        HELD("n2", "1"),
        HELD("n10", "1"),
    };

    for (size_t i = 0; i < ARRAY_LEN(answers); i++) {
        assert_string_equal(set_absent(answers[i], "1"), "--update=1\n");
    }
    assert_string_equal(set_absent(HELD("n1", "b &quot;c&quot;"), "b \"d\""), "--update=b \"d\"\n");
}

/* Pacemaker does not escape other characters safely, and AWS sends some of the texts. */
static void
node_attribute_set_converts_the_value_to_ascii(void **)
{
    struct err e = {};

    fake_program("attrd_updater", "exit 0");
    fake_program("crm_attribute", "echo spot");
    assert_int_equal(
        node_attribute_set("aws-event", "maintenance\n\xc3\xa9\xe3\x81\x82", in_ms(MINUTE_MS), &e),
        0);
    assert_string_equal(fake_program_arguments(), QUERY
                        "aws-event\n--name=aws-event\n--update=maintenance <U+00E9><U+3042>\n");
}

static void
node_attribute_set_permanent_names_the_node(void **)
{
    struct err e = {};

    fake_program("crm_attribute", "exit 0");
    assert_int_equal(
        node_attribute_set_permanent("n1", "ec2-instance", "i-1", in_ms(MINUTE_MS), &e), 0);
    assert_string_equal(fake_program_arguments(),
                        "--node=n1\n--lifetime=forever\n--name=ec2-instance\n--update=i-1\n");
    fake_program("crm_attribute", "exit 6");
    assert_true(node_attribute_set_permanent("n9", "ec2-instance", "i-1", in_ms(MINUTE_MS), &e) <
                0);
    assert_string_equal(e.text, "crm_attribute cannot set ec2-instance of n9 (exit code 6)");
}

static void
node_attribute_set_reports_what_failed(void **)
{
    struct err e = {};

    fake_program("crm_attribute", "exit 102");
    fake_program("attrd_updater", "exit 102");
    assert_true(node_attribute_set("fencing-n1", "x", in_ms(MINUTE_MS), &e) < 0);
    assert_string_equal(e.text,
                        "attrd_updater cannot set the node attribute fencing-n1 (exit code 102)");
    fake_program("attrd_updater", "kill -KILL $$");
    assert_true(node_attribute_set("fencing-n1", "x", in_ms(MINUTE_MS), &e) < 0);
    assert_string_equal(e.text, "attrd_updater was ended by signal 9");
    harness_need_spawn_errors();
    assert_int_equal(setenv("PATH", "/nonexistent", 1), 0);
    assert_true(node_attribute_set("fencing-n1", "x", in_ms(MINUTE_MS), &e) < 0);
    assert_string_equal(e.text, "cannot run attrd_updater: No such file or directory");
}

/* The tools would succeed well within their own time limit, but after the end of the action. */
static void
node_attribute_set_gives_up_at_the_deadline_of_the_action(void **)
{
    struct err e = {};

    fake_program("crm_attribute", "exec sleep 1");
    fake_program("attrd_updater", "exec sleep 1");
    assert_int_equal(node_attribute_set("vpn-a", "1", in_ms(50), &e), -ERR_TIMEOUT);
    assert_int_equal(node_attribute_set("vpn-a", nullptr, in_ms(50), &e), -ERR_TIMEOUT);
    assert_int_equal(node_attribute_set_permanent("n1", "a", "1", in_ms(50), &e), -ERR_TIMEOUT);
    (void)fake_program_arguments();
}

/* --- the values of all nodes --- */

#define VALUES "n1: <report a=\"\\\"/>\n"

/* What the versions print for VALUES, and for n2, whose attribute was deleted. */
#define TEXT_OF_2_1_2                                                                              \
    "cat <<'END'\n"                                                                                \
    "name=\"a\" host=\"n1\" value=\"<report a=\"\\\"/>\"\n"                                        \
    "name=\"a\" host=\"n2\" value=\"\"\nEND\n"
#define TEXT_OF_2_1_8                                                                              \
    "cat <<'END'\n"                                                                                \
    "name=\"a\" host=\"n1\" value=\"<report a=\\\"\\\\\"/>\"\n"                                    \
    "name=\"a\" host=\"n2\" value=\"\"\nEND\n"
#define XML                                                                                        \
    "cat <<'END'\n"                                                                                \
    "<pacemaker-result api-version=\"2.38\" request=\"attrd_updater\">\n"                          \
    "  <attribute name=\"a\" value=\"&lt;report a=&quot;\\&quot;/&gt;\" host=\"n1\"/>\n"           \
    "  <attribute name=\"a\" value=\"\" host=\"n2\"/>\n"                                           \
    "  <status code=\"0\" message=\"OK\"/>\n"                                                      \
    "</pacemaker-result>\nEND\n"

static void
add_value(void *arg, const char *node, const char *value)
{
    buf_addf(arg, "%s: %s\n", node, value);
}

static void
node_attribute_each_tells_values_from_absence_and_from_failure(void **)
{
    static const struct {
        const char *name;
        const char *program;
        int rc;
        const char *values;
    } cases[] = {
        {"2.1.2", BY_FORMAT("echo Usage; exit 64", TEXT_OF_2_1_2), 0, VALUES},
        {"2.1.8 and later", BY_FORMAT(XML, TEXT_OF_2_1_8), 0, VALUES},
        {"with warnings", "echo 'warning: a' >&2\n" XML "echo 'warning: b' >&2", 0, VALUES},
        {"absent in 2.1.2", BY_FORMAT("exit 64", "exit 105"), 0, ""},
        {"absent in 2.1.4", "exit 105", 0, ""},
        {"absent in 2.1.5 and later", "exit 78", 0, ""},
        {"a general error", "exit 1", -ERR_SYSTEM, ""},
        {"no permission", "exit 4", -ERR_SYSTEM, ""},
        {"wrong usage", "exit 64", -ERR_SYSTEM, ""},
        {"a protocol error", "exit 76", -ERR_SYSTEM, ""},
        {"not connected", "exit 102", -ERR_SYSTEM, ""},
        {"no output", "exit 0", -ERR_MALFORMED, ""},
        {"no output in 2.1.2", BY_FORMAT("exit 64", "exit 0"), -ERR_MALFORMED, ""},
        {"cut off", "{ " XML "} | head -n 2", -ERR_MALFORMED, ""},
        {"other elements", "echo '<pacemaker-result><a/></pacemaker-result>'", -ERR_MALFORMED, ""},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_BUF struct buf values = BUF_INIT(NODE_DATA_MAX);
        struct err e = {};
        int rc = 0;

        fake_program("attrd_updater", cases[i].program);
        rc = node_attribute_each("a", in_ms(MINUTE_MS), add_value, &values, &e);
        if (rc != cases[i].rc || strcmp(buf_str(&values), cases[i].values) != 0) {
            fail_msg("%s: %d (%s), %s", cases[i].name, rc, e.text, buf_str(&values));
        }
    }
    (void)fake_program_arguments();
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(node_attribute_set_passes_name_and_value),
        cmocka_unit_test(node_attribute_set_writes_a_lost_value_again),
        cmocka_unit_test(node_attribute_set_does_not_refresh_for_a_new_value),
        cmocka_unit_test(node_attribute_set_converts_the_value_to_ascii),
        cmocka_unit_test(node_attribute_set_permanent_names_the_node),
        cmocka_unit_test(node_attribute_set_gives_up_at_the_deadline_of_the_action),
        cmocka_unit_test(node_attribute_each_tells_values_from_absence_and_from_failure),
        cmocka_unit_test(node_attribute_set_reports_what_failed),
    };

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
