/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test netif.c and routing.c with the real kernel, in a network namespace of their own. */
#include "tests/harness.h"

#include "base/netif.h"
#include "base/netlink.h"
#include "base/routing.h"

#include <linux/fib_rules.h>
#include <linux/veth.h>
#include <netinet/ether.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/socket.h>

#define MAC_A "02:00:00:00:00:0a"
#define MAC_B "02:00:00:00:00:0b"

#define CREATE (NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL)

/* "a0" and "b0" are the ends of a veth pair, "lo" the loopback of a new network namespace. */
static bool have_net;
static int a0;
static int b0;

static struct addr
address(const char *text)
{
    struct addr a = {};

    assert_true(addr_parse(text, &a));
    return a;
}

static void
put_name_and_mac(struct nlmsghdr *h, const char *name, const char *mac)
{
    mnl_attr_put_strz(h, IFLA_IFNAME, name);
    if (mac != nullptr) {
        mnl_attr_put(h, IFLA_ADDRESS, sizeof(struct ether_addr), ether_aton(mac));
    }
}

/* Add a "veth" with the peer b0, a "vlan" on a0, or a "bridge". Returns 0 or an errno. */
static int
add_link(const char *kind, const char *name, const char *mac, uint16_t vlan_id)
{
    struct ifinfomsg none = {.ifi_family = AF_UNSPEC};
    OCF_NETLINK struct netlink n;
    struct nlattr *info = nullptr;
    struct nlattr *data = nullptr;

    netlink_init(&n, RTM_NEWLINK, CREATE, &none, sizeof(none));
    put_name_and_mac(n.request, name, mac);
    if (vlan_id != 0) {
        mnl_attr_put_u32(n.request, IFLA_LINK, (uint32_t)a0);
    }
    info = mnl_attr_nest_start(n.request, IFLA_LINKINFO);
    mnl_attr_put_str(n.request, IFLA_INFO_KIND, kind);
    data = mnl_attr_nest_start(n.request, IFLA_INFO_DATA);
    if (vlan_id != 0) {
        mnl_attr_put_u16(n.request, IFLA_VLAN_ID, vlan_id);
    } else if (strcmp(kind, "veth") == 0) {
        struct nlattr *peer = mnl_attr_nest_start(n.request, VETH_INFO_PEER);

        (void)mnl_nlmsg_put_extra_header(n.request, sizeof(none));
        put_name_and_mac(n.request, "b0", MAC_B);
        mnl_attr_nest_end(n.request, peer);
    }
    mnl_attr_nest_end(n.request, data);
    mnl_attr_nest_end(n.request, info);
    return netlink_send(&n);
}

/* RTM_SETLINK: up or down, with a master (0 for none). RTM_DELLINK: delete the link. */
static int
change_link(uint16_t type, int index, bool up, int master)
{
    struct ifinfomsg info = {
        .ifi_index = index, .ifi_flags = up ? IFF_UP : 0, .ifi_change = IFF_UP};
    OCF_NETLINK struct netlink n;

    netlink_init(&n, type, NLM_F_ACK, &info, sizeof(info));
    mnl_attr_put_u32(n.request, IFLA_MASTER, (uint32_t)master);
    return netlink_send(&n);
}

struct address {
    const char *local;
    const char *peer; /* nullptr for none */
    int index;
    uint8_t prefix_len;
    uint8_t flags;
};

static int
change_address(uint16_t type, const struct address *a)
{
    struct addr local = address(a->local);
    struct addr peer = a->peer == nullptr ? local : address(a->peer);
    struct ifaddrmsg info = {.ifa_family = (uint8_t)local.family,
                             .ifa_index = (uint32_t)a->index,
                             .ifa_prefixlen = a->prefix_len,
                             .ifa_flags = a->flags};
    OCF_NETLINK struct netlink n;

    netlink_init(&n, type, type == RTM_NEWADDR ? CREATE : NLM_F_ACK, &info, sizeof(info));
    mnl_attr_put(n.request, IFA_LOCAL, addr_len(&local), local.ip.bytes);
    mnl_attr_put(n.request, IFA_ADDRESS, addr_len(&peer), peer.ip.bytes);
    return netlink_send(&n);
}

static void
add_with_prefix(const char *text, int index, uint8_t prefix_len)
{
    struct address a = {
        .local = text, .index = index, .prefix_len = prefix_len, .flags = IFA_F_NODAD};

    assert_int_equal(change_address(RTM_NEWADDR, &a), 0);
}

static int
enter(void **)
{
    int lo = 0;

    if (!harness_unshare(CLONE_NEWNET)) {
        return 0;
    }
    lo = (int)if_nametoindex("lo");
    if (add_link("veth", "a0", MAC_A, 0) != 0 || change_link(RTM_SETLINK, lo, true, 0) != 0) {
        print_message("[  NOTE    ] cannot make a veth pair\n");
        return 0;
    }
    a0 = (int)if_nametoindex("a0");
    b0 = (int)if_nametoindex("b0");
    have_net =
        change_link(RTM_SETLINK, a0, true, 0) == 0 && change_link(RTM_SETLINK, b0, true, 0) == 0;
    return 0;
}

static void
need_net(void)
{
    if (!have_net) {
        skip_because("cannot create a network namespace with a veth pair");
    }
}

/* What netif_has_addr() says of an address on any link. */
static int
has(const char *text, int index)
{
    struct addr a = address(text);
    struct err e = {};

    return netif_has_addr(&a, index, nullptr, &e);
}

static void
add(const char *text, int index, const char *label)
{
    struct addr a = address(text);
    struct err e = {};

    assert_int_equal(netif_add_addr(&a, index, label, &e), 0);
}

static void
del(const char *text)
{
    struct addr a = address(text);
    struct err e = {};

    assert_int_equal(netif_del_addr(&a, &e), 0);
    assert_int_equal(has(text, 0), 0);
}

static void
netif_known_name_or_mac_fills_link(void **)
{
    struct netif_link link = {};
    struct err e = {};

    need_net();
    assert_int_equal(netif_by_name("a0", &link, &e), 0);
    assert_int_equal(link.index, a0);
    assert_string_equal(link.name, "a0");
    assert_string_equal(link.mac, MAC_A);
    assert_int_equal(netif_by_mac("02:00:00:00:00:0B", &link, &e), 0); /* in any case */
    assert_int_equal(link.index, b0);
    assert_string_equal(link.mac, MAC_B);
}

/* Newer systems name an interface eth0 and ens5 at the same time. */
static void
netif_by_name_alternative_name_finds(void **)
{
    static const char longest[] = "a-name-that-is-longer-than-the-15-characters-of-a-first-name";
    struct ifinfomsg info = {.ifi_index = b0};
    struct netif_link link = {};
    struct nlattr *list = nullptr;
    OCF_NETLINK struct netlink n = {};
    struct err e = {};

    need_net();
    netlink_init(&n, RTM_NEWLINKPROP, CREATE, &info, sizeof(info));
    list = mnl_attr_nest_start(n.request, IFLA_PROP_LIST);
    mnl_attr_put_strz(n.request, IFLA_ALT_IFNAME, "ens6");
    mnl_attr_put_strz(n.request, IFLA_ALT_IFNAME, longest);
    mnl_attr_nest_end(n.request, list);
    assert_int_equal(netlink_send(&n), 0);
    assert_int_equal(netif_by_name("ens6", &link, &e), 0);
    assert_int_equal(link.index, b0);
    assert_string_equal(link.name, "b0");
    assert_int_equal(netif_by_name(longest, &link, &e), 0);
    assert_int_equal(netif_by_name("ens", &link, &e), -ERR_NO_LINK);
    assert_non_null(strstr(e.text, "b0, ens6"));
}

static void
netif_by_name_unknown_names_the_links(void **)
{
    static const char *const similar[] = {"", "a", "a00", "A0", "a0 "};
    struct netif_link link = {.index = 99};
    struct err e = {};

    need_net();
    for (size_t i = 0; i < ARRAY_LEN(similar); i++) {
        assert_int_equal(netif_by_name(similar[i], &link, nullptr), -ERR_NO_LINK);
    }
    assert_int_equal(netif_by_name("eth9", &link, &e), -ERR_NO_LINK);
    assert_int_equal(link.index, 99);
    assert_non_null(strstr(e.text, "named \"eth9\""));
    assert_non_null(strstr(e.text, "a0"));
    assert_non_null(strstr(e.text, "b0"));
    assert_non_null(strstr(e.text, "lo"));
}

static void
netif_by_mac_unknown_or_malformed_is_no_link(void **)
{
    static const char *const macs[] = {"",
                                       "02",
                                       "02:00:00:00:00:0c",
                                       "02:00:00:00:00:0",
                                       "02:00:00:00:00:0a:",
                                       "02-00-00-00-00-0a",
                                       "02000000000a"};
    struct netif_link link = {};
    struct err e = {};

    need_net();
    for (size_t i = 0; i < ARRAY_LEN(macs); i++) {
        assert_int_equal(netif_by_mac(macs[i], &link, &e), -ERR_NO_LINK);
        assert_non_null(strstr(e.text, "with MAC address"));
        assert_non_null(strstr(e.text, macs[i]));
    }
}

static void
netif_by_mac_vlans_on_it_finds_lower(void **)
{
    struct netif_link link = {};
    int error = 0;

    need_net();
    error = add_link("vlan", "a0.7", nullptr, 7);
    if (error != 0) {
        skip_because("no VLANs in this kernel: %s", strerror(error));
    }
    assert_int_equal(add_link("vlan", "a0.8", nullptr, 8), 0);
    assert_int_equal(netif_by_mac(MAC_A, &link, nullptr), 0);
    assert_string_equal(link.name, "a0");
    assert_int_equal(change_link(RTM_DELLINK, (int)if_nametoindex("a0.7"), false, 0), 0);
    assert_int_equal(change_link(RTM_DELLINK, (int)if_nametoindex("a0.8"), false, 0), 0);
}

static void
netif_by_mac_bridge_over_it_finds_port(void **)
{
    struct netif_link link = {};
    int error = 0;
    int bridge = 0;

    need_net();
    error = add_link("bridge", "br0", MAC_A, 0);
    if (error != 0) {
        skip_because("no bridges in this kernel: %s", strerror(error));
    }
    bridge = (int)if_nametoindex("br0");
    assert_int_equal(change_link(RTM_SETLINK, a0, true, bridge), 0);
    assert_int_equal(netif_by_mac(MAC_A, &link, nullptr), 0);
    assert_string_equal(link.name, "a0");
    assert_int_equal(change_link(RTM_SETLINK, a0, true, 0), 0);
    assert_int_equal(change_link(RTM_DELLINK, bridge, false, 0), 0);
}

static void
netif_absent_address_is_not_found_and_can_be_removed(void **)
{
    struct addr a = address("10.1.0.10");
    struct netif_hit hit = {.index = 99};
    struct err e = {};

    need_net();
    assert_int_equal(netif_has_addr(&a, 0, &hit, &e), 0);
    assert_int_equal(hit.index, 99);
    assert_int_equal(has("2001:db8::1", 0), 0);
    del("10.1.0.10");
    del("2001:db8::1");
}

static void
netif_has_addr_compares_exactly(void **)
{
    need_net();
    add("10.1.0.100", a0, nullptr);
    add("2001:db8::10", a0, nullptr);
    assert_int_equal(has("10.1.0.100", 0), 1);
    assert_int_equal(has("10.1.0.10", 0), 0);
    assert_int_equal(has("10.1.0.1", 0), 0);
    assert_int_equal(has("110.1.0.100", 0), 0);
    assert_int_equal(has("2001:db8::10", 0), 1);
    assert_int_equal(has("2001:db8::1", 0), 0);
    assert_int_equal(has("::10.1.0.100", 0), 0);
    assert_int_equal(has("::ffff:10.1.0.100", 0), 0);
    del("10.1.0.100");
    del("2001:db8::10");
}

static void
netif_has_addr_other_link_depends_on_index(void **)
{
    struct addr a = address("10.1.0.10");
    struct netif_hit hit = {};
    struct err e = {};

    need_net();
    add("10.1.0.10", b0, nullptr);
    assert_int_equal(has("10.1.0.10", a0), 0);
    assert_int_equal(has("10.1.0.10", 12345), 0);
    assert_int_equal(netif_has_addr(&a, 0, &hit, &e), 1);
    assert_int_equal(hit.index, b0);
    assert_int_equal(hit.prefix_len, 32);
    del("10.1.0.10");
}

static void
netif_has_addr_peer_is_not_ours(void **)
{
    struct address p = {.local = "192.0.2.1", .peer = "192.0.2.2", .index = a0, .prefix_len = 32};

    need_net();
    p.index = a0;
    assert_int_equal(change_address(RTM_NEWADDR, &p), 0);
    assert_int_equal(has("192.0.2.1", 0), 1);
    assert_int_equal(has("192.0.2.2", 0), 0);
    del("192.0.2.1");
}

static void
netif_has_addr_tentative_is_absent_and_add_mends_it(void **)
{
    struct address t = {.local = "2001:db8::77", .index = a0, .prefix_len = 64};

    need_net();
    /* Without a carrier, duplicate address detection does not begin: tentative for good. */
    assert_int_equal(change_link(RTM_SETLINK, b0, false, 0), 0);
    assert_int_equal(change_address(RTM_NEWADDR, &t), 0);
    assert_int_equal(has("2001:db8::77", 0), 0);
    add("2001:db8::77", a0, nullptr);
    assert_int_equal(has("2001:db8::77", a0), 1);
    assert_int_equal(change_link(RTM_SETLINK, b0, true, 0), 0);
    del("2001:db8::77");
}

static void
netif_has_addr_many_addresses_reads_all_chunks(void **)
{
    char text[32];
    struct netif_hit hit = {};
    struct addr last = address("10.9.7.207");

    need_net();
    for (int i = 0; i < 2000; i++) {
        (void)snprintf(text, sizeof(text), "10.9.%d.%d", i / 256, i % 256);
        add_with_prefix(text, a0, 32);
    }
    assert_int_equal(netif_has_addr(&last, 0, &hit, nullptr), 1);
    assert_int_equal(has("10.9.7.208", 0), 0);
    for (int i = 0; i < 2000; i++) {
        (void)snprintf(text, sizeof(text), "10.9.%d.%d", i / 256, i % 256);
        assert_int_equal(
            change_address(RTM_DELADDR,
                           &(struct address){.local = text, .index = a0, .prefix_len = 32}),
            0);
    }
}

static void
netif_add_addr_twice_is_success(void **)
{
    need_net();
    add("10.1.0.10", a0, nullptr);
    add("10.1.0.10", a0, nullptr);
    add("2001:db8::1", a0, nullptr);
    add("2001:db8::1", a0, nullptr);
    del("10.1.0.10");
    del("2001:db8::1");
}

/* The label that the kernel shows for an address of a link (SIOCGIFADDR by label finds it). */
static bool
label_has_address(const char *label, const char *text)
{
    struct ifreq request = {.ifr_addr = {.sa_family = AF_INET}};
    struct sockaddr_in got;
    struct addr want = address(text);
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    int rc = 0;

    (void)snprintf(request.ifr_name, sizeof(request.ifr_name), "%s", label);
    rc = ioctl(fd, SIOCGIFADDR, &request);
    (void)close(fd);
    memcpy(&got, &request.ifr_addr, sizeof(got));
    return rc == 0 && got.sin_addr.s_addr == want.ip.v4.s_addr;
}

static void
netif_add_addr_label_is_set(void **)
{
    need_net();
    add("10.1.0.10", a0, "a0:vip");
    assert_true(label_has_address("a0:vip", "10.1.0.10"));
    del("10.1.0.10");
}

static void
netif_add_addr_long_label_refused(void **)
{
    struct addr a = address("10.1.0.10");
    struct err e = {};

    need_net();
    assert_int_equal(netif_add_addr(&a, a0, "a0:6789012345678", &e), -ERR_BUG);
    assert_int_equal(has("10.1.0.10", 0), 0);
    add("10.1.0.10", a0, "a0:678901234567");
    del("10.1.0.10");
}

static void
netif_add_addr_v6_is_usable_at_once_but_no_source(void **)
{
    struct sockaddr_in6 there = {.sin6_family = AF_INET6, .sin6_port = 9};
    struct sockaddr_in6 here = {};
    socklen_t len = sizeof(here);
    struct addr own = address("2001:db8::5");
    struct addr peer = address("2001:db8::6");
    int fd = -1;

    need_net();
    add("2001:db8::1", a0, nullptr);
    assert_int_equal(has("2001:db8::1", a0), 1);
    add_with_prefix("2001:db8::5", a0, 64);
    fd = socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    there.sin6_addr = peer.ip.v6;
    assert_int_equal(connect(fd, (struct sockaddr *)&there, sizeof(there)), 0);
    assert_int_equal(getsockname(fd, (struct sockaddr *)&here, &len), 0);
    (void)close(fd);
    assert_memory_equal(&here.sin6_addr, &own.ip.v6, sizeof(own.ip.v6));
    del("2001:db8::1");
    del("2001:db8::5");
}

static void
netif_add_addr_no_such_link_tells(void **)
{
    struct addr a = address("10.1.0.10");
    struct err e = {};

    need_net();
    assert_int_equal(netif_add_addr(&a, 12345, nullptr, &e), -ERR_SYSTEM);
    assert_non_null(strstr(e.text, "10.1.0.10"));
    assert_non_null(strstr(e.text, "12345"));
    assert_non_null(strstr(e.text, strerror(ENODEV)));
}

static void
netif_add_addr_v6_switched_off_says_so(void **)
{
    struct addr a = address("2001:db8::1");
    struct err e = {};

    need_net();
    if (!harness_write("/proc/sys/net/ipv6/conf/a0/disable_ipv6", "1")) {
        skip_because("cannot switch IPv6 off: %s", strerror(errno));
    }
    assert_int_equal(netif_add_addr(&a, a0, nullptr, &e), -ERR_SYSTEM);
    assert_non_null(strstr(e.text, "disable_ipv6"));
    assert_non_null(strstr(e.text, "\"a0\""));
    assert_true(harness_write("/proc/sys/net/ipv6/conf/a0/disable_ipv6", "0"));
}

static void
netif_del_addr_on_two_links_with_other_prefixes_removes_all(void **)
{
    need_net();
    add("10.1.0.10", a0, nullptr);
    add("10.1.0.11", a0, nullptr);
    add_with_prefix("10.1.0.10", a0, 24);
    add_with_prefix("10.1.0.10", b0, 16);
    del("10.1.0.10");
    assert_int_equal(has("10.1.0.11", a0), 1);
    del("10.1.0.11");
}

static void
netif_del_addr_v6_tentative_removes(void **)
{
    struct address t = {.local = "2001:db8::77", .index = a0, .prefix_len = 64};

    need_net();
    assert_int_equal(change_link(RTM_SETLINK, b0, false, 0), 0);
    assert_int_equal(change_address(RTM_NEWADDR, &t), 0);
    del("2001:db8::77");
    assert_int_equal(change_address(RTM_DELADDR, &t), EADDRNOTAVAIL);
    assert_int_equal(change_link(RTM_SETLINK, b0, true, 0), 0);
}

/* `network` is nullptr for a default route. */
static void
add_route(const char *network, int index, uint8_t table)
{
    struct rtmsg route = {.rtm_family = AF_INET,
                          .rtm_dst_len = network == nullptr ? 0 : 24,
                          .rtm_table = table,
                          .rtm_scope = RT_SCOPE_LINK,
                          .rtm_type = RTN_UNICAST};
    OCF_NETLINK struct netlink n;

    netlink_init(&n, RTM_NEWROUTE, CREATE, &route, sizeof(route));
    mnl_attr_put_u32(n.request, RTA_OIF, (uint32_t)index);
    if (network != nullptr) {
        mnl_attr_put(n.request, RTA_DST, 4, address(network).ip.bytes);
    }
    assert_int_equal(netlink_send(&n), 0);
}

/* `network` is nullptr for a rule that matches a firewall mark. */
static void
add_rule(const char *network, uint8_t table)
{
    struct fib_rule_hdr rule = {.family = AF_INET,
                                .src_len = network == nullptr ? 0 : 24,
                                .table = table,
                                .action = FR_ACT_TO_TBL};
    OCF_NETLINK struct netlink n;

    netlink_init(&n, RTM_NEWRULE, CREATE, &rule, sizeof(rule));
    if (network == nullptr) {
        mnl_attr_put_u32(n.request, FRA_FWMARK, 1);
    } else {
        mnl_attr_put(n.request, FRA_SRC, 4, address(network).ip.bytes);
    }
    assert_int_equal(netlink_send(&n), 0);
}

static void
assert_replies(const char *source, int index, enum routing_share share, const char *other,
               unsigned table)
{
    struct addr a = address(source);
    struct routing_replies r;

    assert_int_equal(routing_find_replies(&a, index, &r, nullptr), 0);
    assert_int_equal(r.share, share);
    if (share != ROUTING_ALL) {
        assert_string_equal(r.other, other);
        assert_int_equal(r.table, table);
    }
}

static void
routing_find_replies_follows_rules_and_tables(void **)
{
    struct addr vip = address("10.1.0.10");
    int third = 0;

    need_net();
    third = (int)if_nametoindex("lo"); /* an interface that no route leads through */
    assert_int_equal(netif_add_addr(&vip, a0, nullptr, nullptr), 0);
    assert_replies("10.1.0.10", third, ROUTING_NONE, "", 0);
    add_route("10.9.0.0", a0, RT_TABLE_MAIN);
    assert_replies("10.1.0.10", a0, ROUTING_ALL, "", 0); /* there is no default route */
    add_route(nullptr, b0, RT_TABLE_MAIN);
    assert_replies("10.1.0.10", b0, ROUTING_ALL, "", 0);
    assert_replies("10.1.0.10", a0, ROUTING_SOME, "b0", 0);
    add_rule("10.1.0.0", 7);
    assert_replies("10.1.0.10", a0, ROUTING_SOME, "b0", 7); /* the table is empty */
    assert_replies("10.1.0.11", a0, ROUTING_ALL, "", 0);    /* the host lacks this address */
    assert_replies("10.1.1.10", third, ROUTING_NONE, "b0", 0);
    add_route(nullptr, a0, 7);
    assert_replies("10.1.0.10", a0, ROUTING_ALL, "", 0);
    assert_replies("10.1.0.10", b0, ROUTING_NONE, "a0", 7);
    add_rule(nullptr, 8);
    assert_replies("10.1.0.10", b0, ROUTING_SOME, "a0", 7);
    del("10.1.0.10");
}

static void
netif_no_descriptor_left_fails(void **)
{
    struct addr a = address("10.1.0.10");
    struct netif_link link = {};
    struct rlimit old;
    struct rlimit none = {};
    struct err e[4] = {};
    int rc[4];

    need_net();
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &old), 0);
    none.rlim_max = old.rlim_max;
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &none), 0);
    rc[0] = netif_by_name("a0", &link, &e[0]);
    rc[1] = netif_has_addr(&a, 0, nullptr, &e[1]);
    rc[2] = netif_add_addr(&a, a0, nullptr, &e[2]);
    rc[3] = netif_del_addr(&a, &e[3]);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &old), 0);
    for (size_t i = 0; i < ARRAY_LEN(rc); i++) {
        assert_int_equal(rc[i], -ERR_SYSTEM);
        assert_non_null(strstr(e[i].text, strerror(EMFILE)));
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(netif_known_name_or_mac_fills_link),
        cmocka_unit_test(netif_by_name_alternative_name_finds),
        cmocka_unit_test(netif_by_name_unknown_names_the_links),
        cmocka_unit_test(netif_by_mac_unknown_or_malformed_is_no_link),
        cmocka_unit_test(netif_by_mac_vlans_on_it_finds_lower),
        cmocka_unit_test(netif_by_mac_bridge_over_it_finds_port),
        cmocka_unit_test(netif_absent_address_is_not_found_and_can_be_removed),
        cmocka_unit_test(netif_has_addr_compares_exactly),
        cmocka_unit_test(netif_has_addr_other_link_depends_on_index),
        cmocka_unit_test(netif_has_addr_peer_is_not_ours),
        cmocka_unit_test(netif_has_addr_tentative_is_absent_and_add_mends_it),
        cmocka_unit_test(netif_has_addr_many_addresses_reads_all_chunks),
        cmocka_unit_test(netif_add_addr_twice_is_success),
        cmocka_unit_test(netif_add_addr_label_is_set),
        cmocka_unit_test(netif_add_addr_long_label_refused),
        cmocka_unit_test(netif_add_addr_v6_is_usable_at_once_but_no_source),
        cmocka_unit_test(netif_add_addr_no_such_link_tells),
        cmocka_unit_test(netif_add_addr_v6_switched_off_says_so),
        cmocka_unit_test(netif_del_addr_on_two_links_with_other_prefixes_removes_all),
        cmocka_unit_test(netif_del_addr_v6_tentative_removes),
        cmocka_unit_test(routing_find_replies_follows_rules_and_tables),
        cmocka_unit_test(netif_no_descriptor_left_fails),
    };

    return cmocka_run_group_tests_name("netif", tests, enter, nullptr);
}
