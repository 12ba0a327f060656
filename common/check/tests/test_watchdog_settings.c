/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test the rules for fencing by watchdog, with the files of a real node in watchdog-node/. */
#include "tests/fake_instance.h"
#include "tests/fake_program.h"

#include "check/watchdog.h"

#define DROP_IN "systemd/system/corosync.service.d/fencing.conf"
#define ENABLED "systemd/system/corosync.service.requires/sbd.service"

/* Shell commands that change a copy of the node. */
#define CIB(script)      "sed -i '" script "' cib.xml;"
#define COROSYNC(script) "sed -i '" script "' corosync/corosync.conf;"
#define SBD(line)        "echo '" line "' >>default/sbd;"
#define SLEEP(seconds)   "sed -i 's/sleep 32/sleep " seconds "/' " DROP_IN ";"
#define SET(name, value) CIB("s/\\(name=\"" name "\" value=\"\\)[^\"]*/\\1" value "/")
#define UNSET(name)      CIB("/name=\"" name "\"/d")
#define ADD(after, name, value)                                                                    \
    CIB("/name=\"" after "\"/a <nvpair name=\"" name "\" value=\"" value "\"/>")
#define PROPERTY(name, value) ADD("dc-deadtime", name, value)
#define OPTION(name, value)   ADD("region", name, value)
#define NO_LEVELS             CIB("/<fencing-level/d")
#define NO_DEVICES            NO_LEVELS CIB("/<primitive/,/<.primitive/d")
#define NO_QUORUM_DEVICE      COROSYNC("/^    device {/,/^    }/d")
#define THIRD_NODE            COROSYNC("/^nodelist/a node {\\n}")
#define POLICY(value)         PROPERTY("no-quorum-policy", value)
#define NO_CLUSTER            "rm cib.xml;"

/* Copy the node, run `changes` in its /etc, and return what the check prints. */
static const char *
check(struct fake *f, const char *changes)
{
    static const char form[] =
        "W=$PWD/agents/watchdog/watchdog\n"
        "set -e; S=$PWD/cts/recorded/templates X=$PWD/xml/examples\n"
        "R=$PWD/common/check/tests/watchdog-node\n"
        "cd %s; rm -rf etc\n"
        "install -Dm644 $R/sbd etc/default/sbd; cd etc\n"
        "install -Dm644 $R/corosync.conf corosync/corosync.conf\n"
        "install -Dm644 $R/fencing.conf " DROP_IN "; install -Dm644 $R/configuration.xml cib.xml\n"
        "mkdir $(dirname " ENABLED "); ln -s /lib/systemd/system/sbd.service " ENABLED "\n"
        "%s\n";
    static char text[4096];
    const struct deadline d = deadline_in(&clock_system, nullptr, 30000, -1);
    OCF_BUF struct buf output = BUF_INIT(sizeof(text));
    OCF_CLEANUP(cib_done) struct cib c = {};
    struct findings findings = {};
    struct watchdog_node node;
    struct err e = {};

    (void)snprintf(text, sizeof(text), form, f->dir, changes);
    if (cib_ask((const char *[]){"sh", "-c", text, nullptr}, d, &output, &e) < 0) {
        fail_msg("%s: %s", e.text, buf_str(&output));
    }
    (void)snprintf(text, sizeof(text), "cat %s/etc/cib.xml", f->dir);
    fake_program("cibadmin", text);
    assert_int_equal(cib_read(d, &c, &e) < 0, strstr(changes, NO_CLUSTER) != nullptr);
    (void)snprintf(text, sizeof(text), "%s/etc", f->dir);
    node = watchdog_node_read(text);
    watchdog_check(&c, &node, &findings);
    return fake_instance_print(&findings);
}

static void
right_configurations_are_accepted(void **state)
{
    static const char *const changes[] = {
        "",
        NO_DEVICES SLEEP("22"),
        NO_DEVICES "rm " DROP_IN ";" SBD("SBD_DELAY_START=\"22s\" # reset"),
        NO_DEVICES SLEEP("12") SBD("SBD_DELAY_START=yes"),
        NO_DEVICES NO_QUORUM_DEVICE THIRD_NODE POLICY("fence")
            SET("stonith-watchdog-timeout", "11"),
        SET("pcmk_reboot_timeout", "30s"),
        UNSET("next_level_after") SET("pcmk_reboot_timeout", "10s"),
        UNSET("next_level_after") OPTION("power_timeout", "10") OPTION("disable_timeout", "0"),
        UNSET("next_level_after") PROPERTY("stonith-timeout", "151") SLEEP("202"),
        COROSYNC("s/ timeout: 4000/ timeout: 5499/"),
        COROSYNC("/sync_timeout/a heuristics {\\ntimeout: 9000\\nsync_timeout: 9000\\n}"),
        COROSYNC("/sync_timeout/a # sync_timeout: 30000"),
        "mv default sysconfig",
        /* These clusters do not fence by watchdog. */
        NO_CLUSTER NO_QUORUM_DEVICE "rm " ENABLED,
        NO_CLUSTER NO_QUORUM_DEVICE "rm default/sbd",
        NO_CLUSTER NO_QUORUM_DEVICE SBD("SBD_DEVICE=\"/dev/nvme1n1\""),
        NO_LEVELS UNSET("next_level_after") UNSET("stonith-watchdog-timeout"),
    };

    for (size_t i = 0; i < ARRAY_LEN(changes); i++) {
        print_message("  %zu\n", i);
        assert_string_equal(check(*state, changes[i]), "");
    }
}

#define ONE_DEVICE CIB("/<primitive id=\"fence-n2\"/,/<.primitive/d")

static void
each_wrong_setting_is_named_with_its_value_and_limit(void **state)
{
    static const struct {
        const char *changes;
        const char *says; /* a part of the only warning */
    } cases[] = {
        {NO_CLUSTER COROSYNC("/sync_timeout/d"),
         "WARNING: sbd refuses to start: quorum.device.sync_timeout is 30000, allowed is at most "
         "5000 (SBD_WATCHDOG_TIMEOUT); set \"sync_timeout: 4000\" in corosync.conf\n"},
        {SBD("SBD_WATCHDOG_TIMEOUT=3"), "sync_timeout is 4000, allowed is at most 3000"},
        {"mv default sysconfig; rm " ENABLED ";" COROSYNC("/ timeout:/d"),
         "can stop a healthy service: quorum.device.timeout is 10000, allowed is less than 5500; "
         "set \"timeout: 4000\""},
        {COROSYNC("/version/a token: 2000\\nconsensus: 2800"),
         "is 4000, allowed is less than 4000"},
        {NO_QUORUM_DEVICE, "corosync.conf has 2 votes, allowed are 3 or more"},
        {NO_CLUSTER NO_QUORUM_DEVICE, "sbd resets the other one too"},
        {SET("stonith-watchdog-timeout", "14s"),
         "stonith-watchdog-timeout is 14s, allowed is at least 15s: pcs property set "
         "stonith-watchdog-timeout=15s"},
        {SET("stonith-watchdog-timeout", "-1"), "timeout is -1, allowed is at least 15s"},
        {PROPERTY("fencing-watchdog-timeout", "10"),
         "pcs property set fencing-watchdog-timeout=15s"},
        {UNSET("stonith-watchdog-timeout"),
         "always fails: stonith-watchdog-timeout is 0, allowed is at least 15s"},
        {PROPERTY("stonith-timeout", "17"), "stonith-timeout is 17, allowed is at least 18s"},
        {"rm " DROP_IN, "the start delay of this node is 0s, allowed is at least 32"},
        {UNSET("pcmk_reboot_retries"), "is 32s, allowed is at least 43"},
        {THIRD_NODE POLICY("suicide"), "is 32s, allowed is at least 34"},
        {THIRD_NODE SLEEP("34"), "no-quorum-policy is stop, allowed with 3 nodes is suicide"},
        {ONE_DEVICE UNSET("next_level_after"),
         "fence-n1 may take 180s, allowed is less than 72s (1.2 x stonith-timeout): pcs stonith "
         "update fence-n1 next_level_after=10s pcmk_reboot_retries=1"},
        {ONE_DEVICE SET("next_level_after", "72"), "may take 72s"},
        {ONE_DEVICE SET("next_level_after", "40") UNSET("pcmk_reboot_retries"), "may take 81s"},
        {ONE_DEVICE SET("pcmk_reboot_timeout", "10s"),
         "pcmk_reboot_timeout is 10s, allowed is more than 10s (next_level_after)"},
        {ONE_DEVICE PROPERTY("stonith-action", "off") OPTION("pcmk_off_timeout", "5s"),
         "pcmk_off_timeout is 5s"},
        {ONE_DEVICE UNSET("pcmk_action_limit"), "pcmk_action_limit is 1, allowed is -1"},
        {CIB("/fence-n2-elsewhere/d"), "order start SERVICE then start fence-n2 kind=Optional"},
        {CIB("s/index=\"1\"/index=\"3\"/"),
         "the watchdog comes before fence-n1 on level 3, allowed is only the last level"},
        {ONE_DEVICE NO_LEVELS, "fence-n1 has no next fencing level, allowed is the watchdog as"},
        {CIB("/fl-n2-2/d"), "fence-n2 has no next fencing level"},
        {ONE_DEVICE NO_LEVELS UNSET("stonith-watchdog-timeout"),
         "next_level_after is 10s, allowed is only 0"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const char *text = check(*state, cases[i].changes);

        if (strstr(text, cases[i].says) == nullptr || strchr(text, '\n') != strrchr(text, '\n')) {
            fail_msg("not only \"%s\" in: %s", cases[i].says, text);
        }
    }
}

/* Set a node up with the recorded files and the values of `watchdog`, after `change` to them. */
static const char *
check_ready(struct fake *f, const char *settings, const char *change)
{
    static const char form[] =
        "set -- %s; eval \"$@\"; rm " DROP_IN "; DESTDIR=$PWD/.. $W install $@\n"
        "eval \"$($W values $@)\"; installed=$start_delay; %s\n"
        "sed -i \"s/sleep $installed/sleep $start_delay/\" systemd/system/corosync.service.d/*\n"
        "sed -e \"s/token: .*/token: $token/; s/timeout: .*/timeout: $device_timeout_ms/\" "
        "$X/watchdog-corosync.conf >corosync/corosync.conf\n"
        "if [ $nodes = 3 ]; then " NO_QUORUM_DEVICE THIRD_NODE " fi\n"
        "[ $next_level_after = 0 ] || with=-ec2\n"
        "sed -n 's/^ *//; /<configuration>/,/<.configuration>/p' $S/watchdog$with.xml >cib.xml\n"
        "sed -i \"/no-quorum-policy/s/stop/$no_quorum_policy/\" cib.xml\n"
        "put() { sed -i \"s/\\(name=.$1. value=.\\)[0-9]*/\\1$2/\" cib.xml; }\n"
        "put stonith-watchdog-timeout $stonith_watchdog_timeout\n"
        "put stonith-timeout $stonith_timeout; put next_level_after $next_level_after";
    char changes[2048];

    (void)snprintf(changes, sizeof(changes), form, settings, change);
    return check(f, changes);
}

/* The rules accept the values of the script, and refuse one second less. */
static void
rules_agree_with_the_ready_configurations(void **state)
{
    static const char *const settings[] = {
        "token=3000 nodes=2 next_level_after=0",  "token=3000 nodes=2 next_level_after=10",
        "token=3000 nodes=3 next_level_after=2",  "token=2000 nodes=2 next_level_after=50",
        "token=6500 nodes=2 next_level_after=0",  "token=15000 nodes=2 next_level_after=10",
        "token=15000 nodes=3 next_level_after=0", "token=60000 nodes=2 next_level_after=10",
    };

    for (size_t i = 0; i < ARRAY_LEN(settings); i++) {
        print_message("  %s\n", settings[i]);
        assert_string_equal(check_ready(*state, settings[i], ":"), "");
        assert_non_null(
            strstr(check_ready(*state, settings[i], ": $((start_delay -= 1))"), "is reset twice"));
        /* The script allows for a quorum device even if the cluster has three nodes. */
        if (strstr(settings[i], "nodes=2") != nullptr) {
            assert_non_null(
                strstr(check_ready(*state, settings[i], ": $((stonith_watchdog_timeout -= 1))"),
                       "a reset takes longer"));
        }
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        FAKE_TEST(right_configurations_are_accepted),
        FAKE_TEST(each_wrong_setting_is_named_with_its_value_and_limit),
        FAKE_TEST(rules_agree_with_the_ready_configurations),
    };

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
