/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "vip/forwarding.h"

#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#define V4   "192.168.0.0/16"
#define V6   "2001:db8::/32"
#define KEEP " | tee -a /etc/sysctl.d/90-forwarding.conf\n"

/* The settings of a host; nullptr: the file does not exist. */
struct host {
    const char *ip_forward;
    const char *interface4;
    const char *all6;
    const char *force6;
    const char *accept_ra;
};

static void
set_host(const char *dir, const struct host *h)
{
    fake_file_below(dir, "net/ipv4/ip_forward", h->ip_forward);
    fake_file_below(dir, "net/ipv4/conf/eth0.5/forwarding", h->interface4);
    fake_file_below(dir, "net/ipv6/conf/all/forwarding", h->all6);
    fake_file_below(dir, "net/ipv6/conf/eth0.5/force_forwarding", h->force6);
    fake_file_below(dir, "net/ipv6/conf/eth0.5/accept_ra", h->accept_ra);
}

static void
forwarding_is_judged_as_the_kernel_does(void **state)
{
    static const struct {
        const char *network;
        struct host host;
        enum ocf_state state;
        const char *told;
    } cases[] = {
        {V4, {"1", "1", "0", nullptr, nullptr}, OCF_ACTIVE, "ok: eth0.5 forwards IPv4\n"},
        {V4, {"0", "1", "0", nullptr, nullptr}, OCF_ACTIVE, "ok: "},
        {V4,
         {"0", "0", "1", nullptr, nullptr},
         OCF_DEGRADED,
         ": sysctl -w net.ipv4.ip_forward=1" KEEP},
        {V4,
         {"1", "0", "1", nullptr, nullptr},
         OCF_DEGRADED,
         ": sysctl -w net.ipv4.conf.eth0/5.forwarding=1" KEEP},
        {V4,
         {"1", nullptr, "1", nullptr, nullptr},
         OCF_ACTIVE,
         "IP forwarding not checked: cannot open"},
        {V6, {"0", "0", "1", nullptr, "1"}, OCF_ACTIVE, "ok: eth0.5 forwards IPv6\n"},
        {V6, {"0", "0", "0", "1", "1"}, OCF_ACTIVE, "ok: "},
        {V6,
         {"1", "1", "0", nullptr, "0"},
         OCF_DEGRADED,
         ": sysctl -w net.ipv6.conf.all.forwarding=1" KEEP},
        {V6,
         {"1", "1", "0", "0", "1"},
         OCF_DEGRADED,
         ": sysctl -w net.ipv6.conf.eth0/5.accept_ra=2 net.ipv6.conf.all.forwarding=1" KEEP},
    };
    struct fake *f = *state;
    const char *dir = fake_path(f, "sys");

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct param_addresses networks = {.n = 1};
        const struct forwarding_input in = {dir, "eth0.5", &networks, false};
        struct ocf_probe monitored = {.state = OCF_ACTIVE};
        struct ocf_probe started = {.state = OCF_ACTIVE};
        struct fake_instance_stderr caught;
        char told[2048];
        FAKE_INSTANCE ctx;

        assert_true(addr_parse_cidr(cases[i].network, &networks.items[0]));
        set_host(dir, &cases[i].host);
        fake_instance_init(f, &ctx, nullptr);
        fake_instance_stderr_begin(&caught);
        forwarding_check(&ctx, &in, &monitored);
        ctx.operation = OCF_OP_START;
        forwarding_check(&ctx, &in, &started);
        ctx.operation = OCF_OP_VALIDATE;
        forwarding_preflight(&ctx, &in);
        fake_instance_stderr_end(&caught, told, sizeof(told));
        assert_int_equal(monitored.state, cases[i].state);
        assert_int_equal(monitored.why.clients == CLIENTS_LOST, cases[i].state == OCF_DEGRADED);
        assert_int_equal(started.state, OCF_ACTIVE);
        assert_non_null(strstr(told, cases[i].told));
        assert_int_equal(fake_instance_exit_code(&ctx), 0);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {FAKE_TEST(forwarding_is_judged_as_the_kernel_does)};

    return cmocka_run_group_tests_name("forwarding", tests, nullptr, nullptr);
}
