/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_http.h"

#include "../options.h"

#define ID  "i-0123456789abcdef0"
#define OFF "action=off\nplug=" ID "\n"

/* Parse a text as standard input. */
static int
parse(struct fake *f, const char *text, struct fence_options *ret, struct err *e)
{
    char program[] = "fence_ec2_instance";
    char *argv[] = {program, nullptr};
    OCF_CLOSE int fd = open(fake_file(f, "stdin", text), O_RDONLY | O_CLOEXEC);

    assert_true(fd >= 0);
    return fence_options_read(1, argv, fd, ret, e);
}

/* What Pacemaker writes, and values of each type. */
static void
options_from_standard_input(void **state)
{
    struct fake *f = *state;
    struct fence_options o;
    struct err e = {};

    assert_int_equal(parse(f,
                           "# a comment=1\n"
                           "action=REBOOT\n"
                           "nodename=n1\n"
                           "  plug = " ID " \r\n"
                           "\n"
                           "region=eu-central-1\n"
                           "filter=\"tag:a=b\"\n"
                           "skip_race_check=1\n"
                           "skip-os-shutdown=false\n"
                           "power_timeout=20\n"
                           "power_timeout=240\n"
                           "delay=15\n"
                           "endpoint_url=https://vpce.example\n"
                           "boto3_debug=True\n"
                           "login_timeout=60\n"
                           "colour=secret\n"
                           "no value\n"
                           "retry_on=3",
                           &o, &e),
                     0);
    assert_int_equal(o.action, FENCE_REBOOT);
    assert_string_equal(o.nodename, "n1");
    assert_string_equal(o.plug, ID);
    assert_string_equal(o.region, "eu-central-1");
    assert_string_equal(o.filter, "tag:a=b");
    assert_true(o.skip_race_check);
    assert_false(o.skip_os_shutdown);
    assert_int_equal(o.power_timeout_ms, 240000);
    assert_int_equal(o.delay_ms, 15000);
    assert_string_equal(o.aws.client.endpoint_url, "https://vpce.example");
    assert_int_equal(o.retry_on, 3);
    assert_string_equal(o.unknown, "colour no value");
    fence_options_done(&o);
}

/* A device with the options of fence_aws needs no change. */
static void
options_of_fence_aws_are_known(void **)
{
    static const char *const names[] = {
        "action",           "plug",          "port",
        "region",           "access_key",    "secret_key",
        "filter",           "boto3_debug",   "skip_race_check",
        "skip_os_shutdown", "quiet",         "verbose",
        "verbose_level",    "debug",         "debug_file",
        "version",          "help",          "plug_separator",
        "separator",        "delay",         "login_timeout",
        "power_timeout",    "shell_timeout", "power_wait",
        "disable_timeout",  "retry_on",      "stonith_status_sleep"};
    OCF_BUF struct buf metadata = BUF_INIT(262144);

    fence_metadata_xml(&metadata);
    assert_false(metadata.overflowed);
    for (size_t i = 0; i < ARRAY_LEN(names); i++) {
        char element[64];

        (void)snprintf(element, sizeof(element), "<parameter name=\"%s\"", names[i]);
        if (strstr(buf_str(&metadata), element) == nullptr) {
            fail_msg("the metadata lacks %s", names[i]);
        }
    }
}

/* Each option has its texts in both languages. */
static void
options_have_texts(void **)
{
    const struct fence_option *all = fence_option_table();
    size_t n = 0;

    for (; all[n].param.name != nullptr; n++) {
        if (all[n].param.longdesc.en == nullptr || all[n].param.longdesc.ja == nullptr) {
            fail_msg("%s has no text", all[n].param.name);
        }
    }
    assert_true(n > 30); /* the shared parameters are found, too */
}

static void
options_have_defaults(void **state)
{
    struct fake *f = *state;
    struct fence_options o;
    struct err e = {};

    assert_int_equal(parse(f, "port=" ID "\nregion=\n", &o, &e), 0);
    assert_int_equal(o.action, FENCE_REBOOT);
    assert_string_equal(o.plug, ID);
    assert_null(o.region);
    assert_true(o.skip_os_shutdown);
    assert_false(o.skip_race_check);
    assert_int_equal(o.aws.client.api_timeout_ms, 5000);
    assert_int_equal(o.retry_on, 1);
    fence_options_done(&o);
}

/* `stonith_admin --validate` passes the name of a node as plug. */
static void
plug_may_be_the_name_of_the_node(void **state)
{
    struct fake *f = *state;
    struct fence_options o;
    struct err e = {};

    assert_int_equal(parse(f, "action=validate-all\nplug=n1\nnodename=n1", &o, &e), 0);
    fence_options_done(&o);
    /* A device without pcmk_host_map, and an entry of the map without an id. */
    assert_int_equal(parse(f, "action=off\nplug=n1\nnodename=n1", &o, &e), 0);
    fence_options_done(&o);
    assert_int_equal(parse(f, "action=off\nplug=\nnodename=n1", &o, &e), 0);
    fence_options_done(&o);
}

static void
wrong_options_are_refused_with_what_is_allowed(void **state)
{
    static const struct {
        const char *text;
        const char *error; /* a part of it */
    } cases[] = {
        {"action=of\nplug=" ID, "action=\"of\": unrecognized action; allowed is on, off"},
        {"action=off", "plug is not set, but required"},
        {"action=status\nplug=", "plug is not set, but required"},
        {"action=off\nplug=" ID "," ID,
         "allowed is the name of one cluster node, or one instance id"},
        {OFF "region=Tokyo", "region=\"Tokyo\": allowed is a region like ap-northeast-1"},
        {OFF "power_timeout=soon", "power_timeout=\"soon\": allowed is a duration"},
        {OFF "delay=-1", "delay=\"-1\": allowed is a duration"},
        {OFF "skip_race_check=maybe", "skip_race_check=\"maybe\": allowed is true or false"},
        {OFF "disable_timeout=maybe", "disable_timeout=\"maybe\": allowed is true or false"},
        {OFF "retry_on=1.5", "retry_on=\"1.5\": allowed is a number from 0 to 100"},
        {OFF "access_key=AKID", "access_key and secret_key: set both or none"},
        {OFF "access_key=AKID\nsecret_key=s\nprofile=p", "set only one of them"},
        {"action=list\nfilter=vpc-1", "filter=\"vpc-1\": allowed is NAME=VALUE"},
        {OFF "role_arn=admin", "role_arn=\"admin\": allowed is ARN"},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct fence_options o;
        struct err e = {};

        assert_int_equal(parse(f, cases[i].text, &o, &e), -ERR_PARAM);
        if (strstr(e.text, cases[i].error) == nullptr) {
            fail_msg("no \"%s\" in: %s", cases[i].error, e.text);
        }
        fence_options_done(&o);
    }
}

static void
wrong_options_show_no_secret(void **state)
{
    struct fake *f = *state;
    char program[] = "fence_ec2_instance";
    char misspelt[] = "--secret-kye=" FAKE_SECRET;
    char *argv[] = {program, misspelt, nullptr};
    struct fence_options o;
    struct err e = {};

    assert_int_equal(parse(f, OFF "access_key=AKID\nsecret_key=" FAKE_SECRET "\001", &o, &e),
                     -ERR_PARAM);
    assert_null(strstr(e.text, FAKE_SECRET));
    fence_options_done(&o);
    assert_int_equal(fence_options_read(2, argv, -1, &o, &e), -ERR_PARAM);
    assert_non_null(strstr(e.text, "--secret-kye is not an option"));
    assert_null(strstr(e.text, FAKE_SECRET));
    fence_options_done(&o);
}

static void
options_from_the_command_line(void **)
{
    char program[] = "fence_ec2_instance";
    char words[][32] = {"-o",        "off",
                        "-n",        ID,
                        "-r",        "eu-central-1",
                        "-v",        "--skip-race-check",
                        "--delay=5", "--power_timeout",
                        "30",        "--skip-os-shutdown=0"};
    char *argv[ARRAY_LEN(words) + 2] = {program};
    struct fence_options o;
    struct err e = {};

    for (size_t i = 0; i < ARRAY_LEN(words); i++) {
        argv[i + 1] = words[i];
    }
    assert_int_equal(fence_options_read(ARRAY_LEN(words) + 1, argv, -1, &o, &e), 0);
    assert_int_equal(o.action, FENCE_OFF);
    assert_string_equal(o.plug, ID);
    assert_string_equal(o.region, "eu-central-1");
    assert_true(o.verbose);
    assert_true(o.skip_race_check);
    assert_false(o.skip_os_shutdown);
    assert_int_equal(o.delay_ms, 5000);
    assert_int_equal(o.power_timeout_ms, 30000);
    fence_options_done(&o);
}

static void
superfluous_arguments_are_refused(void **)
{
    char program[] = "fence_ec2_instance";
    char extra[] = "off";
    char option[] = "-n";
    char *one[] = {program, extra, nullptr};
    char *other[] = {program, option, nullptr};
    struct fence_options o;
    struct err e = {};

    assert_int_equal(fence_options_read(2, one, -1, &o, &e), -ERR_PARAM);
    fence_options_done(&o);
    assert_int_equal(fence_options_read(2, other, -1, &o, &e), -ERR_PARAM);
    assert_non_null(strstr(e.text, "-n is not an option, or its value is missing"));
    fence_options_done(&o);
}

/* Pacemaker kills the agent at a timeout that the agent does not know. */
static void
power_timeout_counts_unless_pacemaker_has_the_limit(void **state)
{
    static const struct {
        const char *service; /* PCMK_service; nullptr: not set */
        const char *text;
        bool has_timeout;
    } cases[] = {
        {nullptr, OFF, true},
        {nullptr, OFF "disable_timeout=1", false},
        {nullptr, OFF "power_timeout=0", false},
        {"pacemaker-fenced", OFF, false},
        {"pacemaker-fenced", OFF "power_timeout=60", false},
        {"pacemaker-fenced", OFF "disable_timeout=false", true},
        {"pacemaker-execd", OFF, true},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct fence_options o;
        struct err e = {};

        assert_int_equal(cases[i].service == nullptr ? unsetenv("PCMK_service")
                                                     : setenv("PCMK_service", cases[i].service, 1),
                         0);
        assert_int_equal(parse(f, cases[i].text, &o, &e), 0);
        assert_int_equal(o.has_timeout, cases[i].has_timeout);
        fence_options_done(&o);
    }
    assert_int_equal(unsetenv("PCMK_service"), 0);
}

static void
options_plug_may_be_the_arn_of_an_instance(void **state)
{
    struct fence_options o;
    struct err e = {};

    assert_int_equal(
        parse(*state, "action=off\nplug=arn:aws:ec2:us-east-1:123456789012:instance/" ID, &o, &e),
        0);
    assert_string_equal(o.plug_id, ID);
    fence_options_done(&o);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        FAKE_TEST(options_from_standard_input),
        FAKE_TEST(options_of_fence_aws_are_known),
        FAKE_TEST(options_have_texts),
        FAKE_TEST(options_have_defaults),
        FAKE_TEST(plug_may_be_the_name_of_the_node),
        FAKE_TEST(wrong_options_are_refused_with_what_is_allowed),
        FAKE_TEST(wrong_options_show_no_secret),
        FAKE_TEST(options_from_the_command_line),
        FAKE_TEST(superfluous_arguments_are_refused),
        FAKE_TEST(power_timeout_counts_unless_pacemaker_has_the_limit),
        FAKE_TEST(options_plug_may_be_the_arn_of_an_instance),
    };

    return cmocka_run_group_tests_name("fence_options", tests, nullptr, nullptr);
}
