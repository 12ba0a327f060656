/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "ocf/client.h"
#include "vip/vip.h"

#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/resource.h>

#define VIP "10.1.0.10"
#define OWN "127.0.0.1" /* of the loopback, with the prefix of its network */

static bool isolated;
static char told[1024]; /* what was written to stderr */

/* Once, for all tests: addresses of a network namespace of the test's own. */
static int
isolate(void **)
{
    struct ifreq lo = {.ifr_name = FAKE_LINK, .ifr_flags = IFF_UP | IFF_RUNNING};
    int fd = -1;

    isolated = harness_unshare(CLONE_NEWNET);
    fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    isolated = isolated && fd >= 0 && ioctl(fd, SIOCSIFFLAGS, &lo) == 0;
    (void)close(fd);
    return 0;
}

static struct addr
address(const char *text)
{
    struct addr a;

    assert_true(addr_parse(text, &a));
    return a;
}

/* The prefix length of the address, 0 when no link has it. */
static int
prefix_len(const char *text)
{
    struct addr a = address(text);
    struct netif_hit hit = {};
    struct err e = {};

    assert_uint_in_range(netif_has_addr(&a, 0, &hit, &e), 0, 1);
    return hit.prefix_len;
}

static struct vip_params
vip_of(const char *first, const char *second)
{
    return (struct vip_params){.addresses = {.items = {address(first), address(second)}, .n = 2},
                               .assign_address = true};
}

static int
remove_all(struct fake *f, struct vip_params *v)
{
    struct fake_instance_stderr caught;
    struct err e = {};
    FAKE_INSTANCE ctx;
    int rc = 0;

    fake_instance_init(f, &ctx, nullptr);
    ctx.operation = OCF_OP_STOP;
    fake_instance_stderr_begin(&caught);
    rc = vip_remove(&ctx, v, &e);
    vip_warn_of_left(&ctx, v);
    fake_instance_stderr_end(&caught, told, sizeof(told));
    return rc;
}

static void
vip_remove_takes_off_what_a_start_put_there(void **state)
{
    struct vip_params v = vip_of(VIP, "2001:db8::10");
    struct netif_link lo;
    struct err e = {};
    FAKE_INSTANCE ctx;

    if (!isolated) {
        skip_because("cannot create a network namespace");
    }
    fake_instance_init(*state, &ctx, nullptr);
    assert_int_equal(netif_by_name(FAKE_LINK, &lo, &e), 0);
    assert_int_equal(vip_assign(&ctx, &v, &lo, &e), 0);
    assert_int_equal(prefix_len(VIP), 32);
    assert_int_equal(remove_all(*state, &v), 0);
    assert_string_equal(told, "");
    assert_int_equal(prefix_len(VIP), 0);
    assert_int_equal(prefix_len("2001:db8::10"), 0);
}

/* A spelling error in `ip` must not cost the node the address by which the cluster reaches it. */
static void
vip_remove_leaves_an_address_of_the_node(void **state)
{
    struct vip_params v = vip_of(OWN, VIP);
    struct addr vip = address(VIP);
    struct netif_link lo;
    struct err e = {};

    if (!isolated) {
        skip_because("cannot create a network namespace");
    }
    assert_int_equal(netif_by_name(FAKE_LINK, &lo, &e), 0);
    assert_int_equal(netif_add_addr(&vip, lo.index, nullptr, &e), 0);
    assert_int_equal(remove_all(*state, &v), 0);
    assert_int_equal(prefix_len(OWN), 8);
    assert_int_equal(prefix_len(VIP), 0);
    assert_string_equal(told, "WARNING: address kept on its interface: " OWN
                              "/8 was not added by this resource: check the ip "
                              "parameter, or remove it by hand\n");
}

/* Another has put it there, too: with the one beside it of the start, it is the resource's. */
static void
vip_remove_takes_off_what_a_start_has_taken_over(void **state)
{
    struct vip_params v = vip_of(OWN, VIP);
    struct netif_link lo;
    struct err e = {};
    FAKE_INSTANCE ctx;

    if (!isolated) {
        skip_because("cannot create a network namespace");
    }
    FAKE_SCRIPT(*state, IMDS_GIVES_TOKEN, IMDS_GIVES(FAKE_MACS "local-ipv4s", "10.0.2.10"));
    fake_instance_init(*state, &ctx, nullptr);
    assert_int_equal(netif_by_name(FAKE_LINK, &lo, &e), 0);
    assert_int_equal(vip_assign(&ctx, &v, &lo, &e), 0);
    assert_int_equal(remove_all(*state, &v), 0);
    assert_string_equal(told, "");
    assert_int_equal(prefix_len(OWN), 0);
    assert_int_equal(prefix_len(VIP), 0);
}

/* A stop would remove it, and the node with it from the network. */
static void
vip_assign_refuses_the_address_of_the_node(void **state)
{
    struct vip_params v = vip_of(VIP, OWN);
    struct netif_link lo;
    struct err e = {};
    FAKE_INSTANCE ctx;

    if (!isolated) {
        skip_because("cannot create a network namespace");
    }
    FAKE_SCRIPT(*state, IMDS_GIVES_TOKEN, IMDS_GIVES(FAKE_MACS "local-ipv4s", OWN));
    fake_instance_init(*state, &ctx, nullptr);
    assert_int_equal(netif_by_name(FAKE_LINK, &lo, &e), 0);
    assert_int_equal(vip_assign(&ctx, &v, &lo, &e), -ERR_PARAM_LOCAL);
    assert_string_equal(e.text,
                        "ip=\"" OWN
                        "\" is the primary address of this node: use one that belongs to no node");
    assert_int_equal(prefix_len(VIP), 0);
    assert_int_equal(remove_all(*state, &v), 0);
    assert_int_equal(prefix_len(OWN), 8);
}

static void
vip_preflight_says_where_each_address_lies(void **state)
{
    const struct vip_params v = vip_of("10.0.1.100", "10.0.2.100");
    const struct instance_nic nic = {
        .link = {.mac = FAKE_MAC}, .vpc_id = FAKE_VPC, .subnet_id = FAKE_SUBNET};
    struct fake_instance_stderr caught;
    struct ec2_instance *instance = nullptr;
    struct err e = {};
    FAKE_INSTANCE ctx;

    FAKE_SCRIPT(
        *state, IMDS_GIVES_TOKEN,
        {.url = "subnet-ipv4-cidr-block", .status = 200, .answer = "10.0.1.0/24", .times = 2},
        {.url = "vpc-ipv4-cidr-blocks",
         .status = 200,
         .answer = "10.9.0.0/16\n10.0.1.0/24",
         .times = 2});
    fake_instance_init(*state, &ctx, nullptr);
    assert_int_equal(ocf_ec2_instance(&ctx, &instance, &e), 0);
    fake_instance_stderr_begin(&caught);
    vip_preflight(&ctx, &v, &nic, VIP_INSIDE_SUBNET);
    vip_preflight(&ctx, &v, &nic, VIP_OUTSIDE_VPC);
    fake_instance_stderr_end(&caught, told, sizeof(told));
    assert_string_equal(told, "ok: 10.0.1.100 lies inside " FAKE_SUBNET "\n"
                              "ERROR: ip=\"10.0.2.100\" lies outside " FAKE_SUBNET
                              "; choose an address of that subnet\n"
                              "ERROR: ip=\"10.0.1.100\" lies inside 10.0.1.0/24 of " FAKE_VPC
                              "; choose an address outside the VPC\n"
                              "ok: 10.0.2.100 lies outside " FAKE_VPC "\n");
}

/* Without a free descriptor, the kernel cannot be asked. */
static void
a_failed_lookup_in_the_kernel_is_not_taken_for_no_fault(void **state)
{
    const struct vip_params v = vip_of("10.0.1.100", "10.0.2.100");
    const struct instance_nic nic = {.eni_id = FAKE_ENI};
    struct ocf_probe monitored = {.state = OCF_ACTIVE};
    struct fake_instance_stderr caught;
    struct rlimit before;
    int rc = 0;
    FAKE_INSTANCE ctx;

    fake_instance_init(*state, &ctx, nullptr);
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &before), 0);
    fake_instance_stderr_begin(&caught);
    rc = setrlimit(RLIMIT_NOFILE, &(struct rlimit){0, before.rlim_max});
    replies_check(&ctx, &v.addresses, &nic, &monitored);
    ctx.operation = OCF_OP_VALIDATE;
    findings_done(ctx.findings);
    replies_preflight(&ctx, &v.addresses, &nic);
    rc |= setrlimit(RLIMIT_NOFILE, &before);
    fake_instance_stderr_end(&caught, told, sizeof(told));
    assert_int_equal(rc, 0);
    assert_int_equal(monitored.state, OCF_ACTIVE);
    assert_non_null(strstr(told, "WARNING: path of replies not checked: "));
    assert_int_equal(findings_severity(ctx.findings), SEVERITY_UNKNOWN);
    assert_int_equal(fake_instance_exit_code(&ctx), 0);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(vip_remove_takes_off_what_a_start_put_there),
        FAKE_TEST(vip_remove_leaves_an_address_of_the_node),
        FAKE_TEST(vip_assign_refuses_the_address_of_the_node),
        FAKE_TEST(vip_remove_takes_off_what_a_start_has_taken_over),
        FAKE_TEST(vip_preflight_says_where_each_address_lies),
        FAKE_TEST(a_failed_lookup_in_the_kernel_is_not_taken_for_no_fault),
    };

    return cmocka_run_group_tests_name("vip", tests, isolate, nullptr);
}
