/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_program.h"
#include "tests/harness.h"

#include "../ipsec_daemon.h"

/* Output of strongSwan 5.9.8, shortened. */
#define CONNECTIONS                                                                                \
    "list-conn event {paris {version=IKEv2 children {paris {mode=TUNNEL}}}}\n"                     \
    "list-conn event {osaka {local_addrs=[%any] remote_addrs=[52.9.2.1] version=IKEv2 "            \
    "children {own {mode=TUNNEL dpd_action=none} net {mode=TUNNEL dpd_action=none}}}}\n"           \
    "list-conn event {nara {version=IKEv2 children {other {mode=TUNNEL}}}}\n"                      \
    "list-conns reply {}\n"
#define SA(child, state) child "-1 {name=" child " uniqueid=1 state=" state " mode=TUNNEL}"
#define SAS(children)                                                                              \
    "list-sa event {osaka {uniqueid=1 version=2 state=ESTABLISHED child-sas {" children "}}}\n"    \
    "list-sas reply {}\n"
#define DOWN          "list-sas reply {}\n"
#define NOT_FOUND     "initiate failed: CHILD_SA config 'net' not found"
#define REFUSED       "Error: connecting to 'default' URI failed: Connection refused"
#define NO_STRONGSWAN REFUSED "\nstrongSwan 5.9.8 swanctl\nusage:\n  swanctl --list-sas"

/* Output of Libreswan 4.10, shortened. */
#define STATUS                                                                                     \
    "000 \"osaka\": 10.0.0.0/16===10.0.3.20...52.9.2.2===10.2.0.0/16; unrouted; eroute owner: "    \
    "#0\n000 \"osaka\":     oriented; my_ip=unset; their_ip=unset;\n"                              \
    "000 \"osaka2\": 10.0.0.0/16===10.0.3.20...52.9.2.3===10.7.0.0/16; unrouted\n"
#define STATUS_SUBNETS                                                                             \
    "000 \"osaka/1x1\": 10.0.0.0/16===10.0.3.20...52.9.2.2===10.2.0.0/16; unrouted\n"              \
    "000 \"osaka/1x1\":   aliases: osaka\n"                                                        \
    "000 \"osaka/1x2\": 10.0.0.0/16===10.0.3.20...52.9.2.2===10.1.2.0/24; unrouted\n"              \
    "000 \"osaka/1x2\":   aliases: osaka\n"
#define TRAFFIC(name) "006 #2: \"" name "\", type=ESP, add_time=1798013000, inBytes=0, outBytes=0\n"
#define NO_LIBRESWAN  "whack: Pluto is not running (no \"/run/pluto/pluto.ctl\")"

static struct connection osaka = {.name = "osaka", .child = "net"};

static struct deadline
soon(void)
{
    return deadline_in(&clock_system, nullptr, 10000, -1);
}

/* Make a program that prints a text, and ends with an exit code. */
static void
write_program(const char *name, const char *text, int exit_code)
{
    char script[2048];

    (void)snprintf(script, sizeof(script), "cat <<'E'\n%s\nE\nexit %d", text, exit_code);
    fake_program(name, script);
}

/* Make a Libreswan whose state does not change. */
static void
write_libreswan(const char *status, const char *traffic)
{
    char script[2048];

    (void)snprintf(script, sizeof(script),
                   "case $2 in\n--status) cat <<'E'\n%s\nE\n;;\n"
                   "--trafficstatus) cat <<'E'\n%s\nE\n;;\n"
                   "--initiate) echo 'refused'; exit 1\nesac",
                   status, traffic);
    fake_program("ipsec", script);
}

/* Each distribution has its own path for the daemon's socket, which its program knows. */
static void
connection_is_found_in_the_daemon_that_answers(void **)
{
    const struct {
        const char *name;
        const struct ipsec_daemon *daemon; /* the one that runs */
        const char *text;
        const char *wanted;
        const char *child;
        int rc;
        const char *reason;
    } cases[] = {
        {"strongSwan", &ipsec_strongswan, CONNECTIONS, "net", "net", 0, ""},
        {"strongSwan, first child", &ipsec_strongswan, CONNECTIONS, "own", "own", 0, ""},
        {"strongSwan, no such child", &ipsec_strongswan, CONNECTIONS, "ne", "own", 0, ""},
        {"strongSwan, child of another", &ipsec_strongswan, CONNECTIONS, "other", "own", 0, ""},
        {"strongSwan, unknown", &ipsec_strongswan, "list-conns reply {}", "net", "net",
         -ERR_PARAM_LOCAL, "connection=\"osaka\": strongSwan does not know it"},
        {"Libreswan", &ipsec_libreswan, STATUS, "", "", 0, ""},
        {"Libreswan, several subnets", &ipsec_libreswan, STATUS_SUBNETS, "", "", 0, ""},
        {"Libreswan, unknown", &ipsec_libreswan, "000 \"osaka2\": a...b; unrouted", "", "",
         -ERR_PARAM_LOCAL, "connection=\"osaka\": Libreswan does not know it"},
        {"no daemon", nullptr, "", "", "", -ERR_CONFLICT, "no IPsec daemon answers"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct connection c = {.name = "osaka"};
        struct err e = {};

        print_message("  %s\n", cases[i].name);
        (void)snprintf(c.child, sizeof(c.child), "%s", cases[i].wanted);
        write_program("swanctl", NO_STRONGSWAN, 111);
        write_program("ipsec", NO_LIBRESWAN, 33);
        if (cases[i].daemon != nullptr) {
            write_program(cases[i].daemon == &ipsec_strongswan ? "swanctl" : "ipsec", cases[i].text,
                          0);
        }
        assert_int_equal(ipsec_find_connection(&c, soon(), &e), cases[i].rc);
        assert_ptr_equal(c.daemon, cases[i].daemon);
        assert_string_equal(c.child, cases[i].child);
        assert_string_equal(e.text, cases[i].reason);
    }
}

static void
strongswan_needs_the_sa_of_the_child(void **)
{
    const struct {
        const char *name;
        const char *text;
        int exit_code;
        const char *reason; /* "": the tunnel is up */
    } cases[] = {
        {"up", SAS(SA("net", "INSTALLED")), 0, ""},
        {"new keys are being negotiated", SAS(SA("net", "REKEYING")), 0, ""},
        {"only another child is up", SAS(SA("own", "INSTALLED") " " SA("net2", "INSTALLED")), 0,
         "osaka: child net has no IPsec SA"},
        {"being deleted", SAS(SA("net", "DELETING") " " SA("own", "INSTALLED")), 0,
         "osaka: child net has no IPsec SA"},
        {"IKE SA only", SAS(""), 0, "osaka: child net has no IPsec SA"},
        {"down", DOWN, 0, "osaka: child net has no IPsec SA"},
        {"no daemon", NO_STRONGSWAN, 111, "swanctl: " REFUSED},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err e = {};

        print_message("  %s\n", cases[i].name);
        write_program("swanctl", cases[i].text, cases[i].exit_code);
        assert_int_equal(ipsec_strongswan.check(&osaka, soon(), &e),
                         cases[i].reason[0] == '\0' ? 0 : -ERR_CONNECT);
        assert_string_equal(e.text, cases[i].reason);
    }
}

static void
strongswan_initiates_the_child(void **)
{
    struct err e = {};

    (void)fake_program_arguments();
    write_program("swanctl", "initiate completed successfully", 0);
    assert_int_equal(ipsec_strongswan.change(&osaka, IPSEC_INITIATE, nullptr, soon(), &e), 0);
    assert_non_null(
        strstr(fake_program_arguments(), "--initiate\n--ike\nosaka\n--child\nnet\n--timeout\n"));
    write_program("swanctl", "plugin 'ldap': failed to load\n" NOT_FOUND, 22);
    assert_int_equal(ipsec_strongswan.change(&osaka, IPSEC_INITIATE, nullptr, soon(), &e),
                     -ERR_CONNECT);
    assert_string_equal(e.text, "swanctl: " NOT_FOUND);
}

/* An IKE SA whose other gateway does not answer would block a new one. */
static void
strongswan_ends_the_ike_sa_only_if_no_other_child_uses_it(void **)
{
    const struct {
        const char *name;
        const char *text;
        const char *arguments; /* nullptr: nothing is ended */
    } cases[] = {
        {"alone", SAS(SA("net", "INSTALLED")), "--terminate\n--force\n--ike\nosaka\n"},
        {"with others", SAS(SA("net", "INSTALLED") " " SA("own", "INSTALLED")),
         "--terminate\n--ike\nosaka\n--child\nnet\n--timeout\n"},
        {"others only", SAS(SA("own", "INSTALLED")), nullptr},
        {"down", DOWN, nullptr},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err e = {};
        const char *found = nullptr;

        print_message("  %s\n", cases[i].name);
        write_program("swanctl", cases[i].text, 0);
        (void)fake_program_arguments();
        assert_int_equal(ipsec_strongswan.change(&osaka, IPSEC_TERMINATE, nullptr, soon(), &e), 0);
        found = strstr(fake_program_arguments(), "--terminate");
        if (cases[i].arguments == nullptr) {
            assert_null(found);
        } else {
            assert_non_null(found);
            assert_memory_equal(found, cases[i].arguments, strlen(cases[i].arguments));
        }
    }
}

static void
libreswan_needs_the_sas_of_all_subnets(void **)
{
    const struct {
        const char *name;
        const char *status;
        const char *traffic;
        const char *reason; /* "": the tunnel is up */
    } cases[] = {
        {"up", STATUS, TRAFFIC("osaka"), ""},
        {"down", STATUS, TRAFFIC("osaka2"), "osaka has no IPsec SA"},
        {"several, up", STATUS_SUBNETS, TRAFFIC("osaka/1x1") TRAFFIC("osaka/1x2"), ""},
        {"several, one down", STATUS_SUBNETS, TRAFFIC("osaka/1x1"), "osaka/1x2 has no IPsec SA"},
        {"no message number", &STATUS[sizeof("000")], "", "osaka has no IPsec SA"},
    };
    struct err e = {};

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        e = (struct err){};
        print_message("  %s\n", cases[i].name);
        write_libreswan(cases[i].status, cases[i].traffic);
        assert_int_equal(ipsec_libreswan.check(&osaka, soon(), &e),
                         cases[i].reason[0] == '\0' ? 0 : -ERR_CONNECT);
        assert_string_equal(e.text, cases[i].reason);
    }
    write_program("ipsec", NO_LIBRESWAN, 33);
    assert_int_equal(ipsec_libreswan.check(&osaka, soon(), &e), -ERR_CONNECT);
}

/* The exit code of whack says little, so the agent asks for the SA afterwards. */
static void
libreswan_changes_only_what_is_needed(void **)
{
    static const char ask[] = "whack\n--status\nwhack\n--trafficstatus\n";
    static const char both[] = TRAFFIC("osaka/1x1") TRAFFIC("osaka/1x2");
    struct addr target = {};
    const struct {
        const char *name;
        const char *traffic;
        enum ipsec_change change;
        const struct addr *target;
        const char *changes;
        const char *reason;
    } cases[] = {
        {"initiate the missing one", TRAFFIC("osaka/1x1"), IPSEC_INITIATE, nullptr,
         "whack\n--initiate\n--name\nosaka/1x2\nwhack\n--trafficstatus\n", "ipsec: refused"},
        {"nothing is missing", both, IPSEC_INITIATE, nullptr, "", ""},
        {"terminate the one that carries the ping", both, IPSEC_TERMINATE, &target,
         "whack\n--terminate\n--name\nosaka/1x2\nwhack\n--trafficstatus\n",
         "ipsec whack --terminate: no effect"},
        {"terminate all", both, IPSEC_TERMINATE, nullptr,
         "whack\n--terminate\n--name\nosaka/1x1\nwhack\n--trafficstatus\n"
         "whack\n--terminate\n--name\nosaka/1x2\nwhack\n--trafficstatus\n",
         "ipsec whack --terminate: no effect"},
        {"all are down", TRAFFIC("osaka2"), IPSEC_TERMINATE, nullptr, "", ""},
    };

    assert_true(addr_parse("10.1.2.250", &target));
    (void)fake_program_arguments();
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err e = {};
        const char *arguments = nullptr;

        print_message("  %s\n", cases[i].name);
        write_libreswan(STATUS_SUBNETS, cases[i].traffic);
        (void)ipsec_libreswan.change(&osaka, cases[i].change, cases[i].target, soon(), &e);
        assert_string_equal(e.text, cases[i].reason);
        arguments = fake_program_arguments();
        assert_memory_equal(arguments, ask, strlen(ask));
        assert_string_equal(arguments + strlen(ask), cases[i].changes);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(connection_is_found_in_the_daemon_that_answers),
        cmocka_unit_test(strongswan_needs_the_sa_of_the_child),
        cmocka_unit_test(strongswan_initiates_the_child),
        cmocka_unit_test(strongswan_ends_the_ike_sa_only_if_no_other_child_uses_it),
        cmocka_unit_test(libreswan_needs_the_sas_of_all_subnets),
        cmocka_unit_test(libreswan_changes_only_what_is_needed),
    };

    return cmocka_run_group_tests(tests, fake_program_setup, fake_program_teardown);
}
