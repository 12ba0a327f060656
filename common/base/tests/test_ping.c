/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test ping.c with the real kernel, in a network namespace that has only a loopback interface. */
#include "tests/harness.h"

#include "base/ping.h"

#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <sys/ioctl.h>

#define BOTH (PING_ICMP | PING_TCP)
constexpr int PORT = 2224;

static bool have_net;

static int
enter(void **)
{
    struct ifreq lo = {.ifr_name = "lo", .ifr_flags = IFF_UP};
    OCF_CLOSE int fd =
        harness_unshare(CLONE_NEWNET) ? socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0) : -1;

    have_net = fd >= 0 && ioctl(fd, SIOCSIFFLAGS, &lo) == 0;
    return 0;
}

static struct ping
ping_to(const char *address, unsigned methods)
{
    struct ping p = {.methods = methods, .port = PORT};

    if (!have_net) {
        skip_because("cannot create a network namespace");
    }
    assert_true(addr_parse(address, &p.to));
    return p;
}

static int
run(struct ping *pings, size_t n, uint64_t limit_ms)
{
    return ping_all(pings, n, deadline_in(&clock_system, nullptr, limit_ms, -1), nullptr);
}

static void
each_host_has_its_own_result(void **)
{
    struct ping p[] = {ping_to("127.0.0.1", BOTH),     ping_to("10.1.0.10", BOTH),
                       ping_to("::1", BOTH),           ping_to("::1", PING_TCP),
                       ping_to("127.0.0.1", 0),        ping_to("127.0.0.2", PING_ICMP),
                       ping_to("127.0.0.1", PING_ICMP)};
    const unsigned expected[] = {PING_ICMP, 0, PING_ICMP, PING_TCP, 0, PING_ICMP, 0};

    p[5].size = 1301;
    assert_true(addr_parse("127.0.0.3", &p[5].from));
    assert_true(addr_parse("10.1.0.10", &p[6].from));
    assert_int_equal(run(p, ARRAY_LEN(p), 60000), 0);
    for (size_t i = 0; i < ARRAY_LEN(p); i++) {
        assert_int_equal(p[i].answered, expected[i]);
        assert_int_equal(p[i].error, i == 6 ? EADDRNOTAVAIL : 0);
    }
}

static void
a_ping_that_cannot_last_long_enough_is_an_error(void **)
{
    struct ping p = ping_to("10.1.0.10", BOTH);

    assert_int_equal(run(&p, 1, PING_MS - 1), -ERR_DEADLINE);
    assert_false(ping_default_source(AF_INET, &p.from));
}

/* The raw socket also receives its own echo requests here, which must not count as answers. */
static void
tcp_replaces_icmp_with_and_without_a_server(void **)
{
    struct ping p[] = {ping_to("127.0.0.1", BOTH), ping_to("127.0.0.2", BOTH),
                       ping_to("127.0.0.1", PING_ICMP)};
    struct sockaddr_in a = {AF_INET, htons(PORT), p[0].to.ip.v4, {}};
    OCF_CLOSE int server = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    OCF_CLOSE int ignore = open("/proc/sys/net/ipv4/icmp_echo_ignore_all", O_WRONLY | O_CLOEXEC);

    if (ignore < 0) {
        skip_because("cannot write to /proc/sys: %s", strerror(errno));
    }
    assert_int_equal(write(ignore, "1", 1), 1);
    assert_int_equal(bind(server, (struct sockaddr *)&a, sizeof(a)), 0);
    assert_int_equal(listen(server, 1), 0);
    assert_int_equal(run(p, ARRAY_LEN(p), 60000), 0);
    assert_int_equal(p[0].answered, PING_TCP);
    assert_int_equal(p[1].answered, PING_TCP);
    assert_int_equal(p[2].answered, 0);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_host_has_its_own_result),
        cmocka_unit_test(a_ping_that_cannot_last_long_enough_is_an_error),
        cmocka_unit_test(tcp_replaces_icmp_with_and_without_a_server),
    };

    return cmocka_run_group_tests(tests, enter, nullptr);
}
