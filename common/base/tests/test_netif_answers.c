/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Test netif.c with answers that a kernel gives seldom or never: dumps that changed meanwhile,
 * errors and broken messages. A script replaces the two functions by which netif.c talks to the
 * kernel. test_netif.c tests the real kernel.
 */
#include "tests/harness.h"

#include "base/netif.h"

#include <libmnl/libmnl.h>
#include <limits.h>
#include <linux/rtnetlink.h>
#include <netinet/ether.h>

#define MAC "02:00:00:00:00:0a"

/* One answer: an errno, or messages. */
struct answer {
    int error;
    size_t len;
    alignas(struct nlmsghdr) char data[32768];
};

/* The script is read from `next` on; when `cycle` is set, from the start again at its end. */
static struct answer script[8];
static size_t script_len;
static size_t next;
static bool cycle;

/* How often each type of request was sent. */
static unsigned requests[RTM_MAX];

ssize_t
mnl_socket_sendto(const struct mnl_socket *, const void *data, size_t len)
{
    const struct nlmsghdr *h = data;

    assert_true(mnl_nlmsg_ok(h, (int)len));
    assert_true(h->nlmsg_type < RTM_MAX);
    requests[h->nlmsg_type]++;
    return (ssize_t)len;
}

/* Messages are given the port of whoever asks, as the kernel does. */
static void
address_to(unsigned port, void *data, size_t len)
{
    struct nlmsghdr *h = data;
    int left = (int)len;

    for (; mnl_nlmsg_ok(h, left); h = mnl_nlmsg_next(h, &left)) {
        h->nlmsg_pid = port;
    }
}

ssize_t
mnl_socket_recvfrom(const struct mnl_socket *socket, void *data, size_t size)
{
    const struct answer *a = &script[next];

    assert_true(next < script_len);
    next = cycle ? (next + 1) % script_len : next + 1;
    if (a->error != 0) {
        errno = a->error;
        return -1;
    }
    assert_true(a->len <= size);
    memcpy(data, a->data, a->len);
    address_to(mnl_socket_get_portid(socket), data, a->len);
    return (ssize_t)a->len;
}

static int
setup(void **)
{
    memset(script, 0, sizeof(script));
    memset(requests, 0, sizeof(requests));
    script_len = 0;
    next = 0;
    cycle = false;
    return 0;
}

static struct answer *
new_answer(void)
{
    assert_true(script_len < ARRAY_LEN(script));
    return &script[script_len++];
}

static void
answer_error(int error)
{
    new_answer()->error = error;
}

static struct nlmsghdr *
begin(struct answer *a, uint16_t type, uint16_t flags)
{
    struct nlmsghdr *h = mnl_nlmsg_put_header(a->data + a->len);

    h->nlmsg_type = type;
    h->nlmsg_flags = NLM_F_MULTI | flags;
    h->nlmsg_seq = 1;
    return h;
}

static void
finish(struct answer *a, const struct nlmsghdr *h)
{
    a->len += MNL_ALIGN(h->nlmsg_len);
    assert_true(a->len < sizeof(a->data));
}

/* A message that begins with an errno: the end of a dump, or of anything else. */
static void
put_end(struct answer *a, uint16_t type, uint16_t flags, int error)
{
    struct nlmsghdr *h = begin(a, type, flags);

    memcpy(mnl_nlmsg_put_extra_header(h, sizeof(struct nlmsgerr)), &error, sizeof(error));
    finish(a, h);
}

struct link_text {
    const char *name;
    const char *mac;
    int index;
    int lower;
    int master;
    bool elsewhere;
};

static void
put_link(struct answer *a, uint16_t flags, const struct link_text *l)
{
    struct nlmsghdr *h = begin(a, RTM_NEWLINK, flags);
    struct ifinfomsg *info = mnl_nlmsg_put_extra_header(h, sizeof(*info));
    struct ether_addr mac;

    assert_non_null(ether_aton_r(l->mac, &mac));
    info->ifi_index = l->index;
    mnl_attr_put_strz(h, IFLA_IFNAME, l->name);
    mnl_attr_put(h, IFLA_ADDRESS, sizeof(mac), &mac);
    if (l->lower != 0) {
        mnl_attr_put_u32(h, IFLA_LINK, (uint32_t)l->lower);
    }
    if (l->elsewhere) {
        mnl_attr_put_u32(h, IFLA_LINK_NETNSID, 0);
    }
    if (l->master != 0) {
        mnl_attr_put_u32(h, IFLA_MASTER, (uint32_t)l->master);
    }
    finish(a, h);
}

static void
put_address(struct answer *a, uint16_t flags, const char *text, int index)
{
    struct nlmsghdr *h = begin(a, RTM_NEWADDR, flags);
    struct ifaddrmsg *info = mnl_nlmsg_put_extra_header(h, sizeof(*info));
    struct addr address = {};

    assert_true(addr_parse(text, &address));
    info->ifa_family = (uint8_t)address.family;
    info->ifa_prefixlen = address.prefix_len;
    info->ifa_index = (uint32_t)index;
    mnl_attr_put(h, IFA_LOCAL, addr_len(&address), address.ip.bytes);
    finish(a, h);
}

/* A whole dump with these links. */
static void
answer_links(const struct link_text *links, size_t n)
{
    struct answer *a = new_answer();

    for (size_t i = 0; i < n; i++) {
        put_link(a, 0, &links[i]);
    }
    put_end(a, NLMSG_DONE, 0, 0);
}

static struct addr
vip(void)
{
    struct addr a = {};

    assert_true(addr_parse("10.1.0.10", &a));
    return a;
}

static int
has_vip(struct netif_hit *hit, struct err *e)
{
    struct addr a = vip();

    return netif_has_addr(&a, 0, hit, e);
}

static void
assert_addresses_fail(int error)
{
    struct err e = {};

    assert_int_equal(has_vip(nullptr, &e), -ERR_SYSTEM);
    assert_non_null(strstr(e.text, strerror(error)));
}

static void
assert_links_fail(int error)
{
    struct netif_link link = {.index = 99};
    struct err e = {};

    assert_int_equal(netif_by_name("eth0", &link, &e), -ERR_SYSTEM);
    assert_non_null(strstr(e.text, strerror(error)));
    assert_int_equal(link.index, 99);
}

static const struct link_text eth0 = {"eth0", MAC, .index = 2};

static void
netif_dump_changed_meanwhile_is_read_again(void **)
{
    struct netif_hit hit = {};
    struct err e = {};

    put_address(new_answer(), 0, "10.1.0.10", 2); /* seen, and then the dump is void */
    put_address(new_answer(), NLM_F_DUMP_INTR, "10.1.0.11", 2);
    put_end(new_answer(), NLMSG_DONE, 0, 0);
    assert_int_equal(has_vip(&hit, &e), 0);
    assert_int_equal(hit.index, 0);
    assert_int_equal(requests[RTM_GETADDR], 2);
}

static void
netif_dump_changed_at_its_end_is_read_again(void **)
{
    static const struct link_text other = {"eth1", "02:00:00:00:00:0b", .index = 3};
    struct netif_link link = {};
    struct err e = {};
    struct answer *a = new_answer();

    put_link(a, 0, &eth0);
    put_end(a, NLMSG_DONE, NLM_F_DUMP_INTR, 0);
    answer_links(&other, 1);
    assert_int_equal(netif_by_name("eth0", &link, &e), -ERR_NO_LINK);
    assert_null(strstr(e.text, "eth0,")); /* what the void dump said is forgotten */
    assert_non_null(strstr(e.text, "only eth1"));
    assert_int_equal(requests[RTM_GETLINK], 2);
}

static void
netif_dump_that_never_settles_is_given_up(void **)
{
    cycle = true;
    put_end(new_answer(), NLMSG_DONE, NLM_F_DUMP_INTR, 0);
    assert_addresses_fail(EINTR);
    assert_int_equal(requests[RTM_GETADDR], 10);
    assert_links_fail(EINTR);
    assert_int_equal(requests[RTM_GETLINK], 10);
}

static void
netif_receive_interrupted_goes_on(void **)
{
    struct netif_hit hit = {};
    struct answer *a = nullptr;

    answer_error(EINTR);
    answer_error(EINTR);
    put_address(new_answer(), 0, "10.1.0.10", 2);
    answer_error(EINTR);
    a = new_answer();
    put_end(a, NLMSG_DONE, 0, 0);
    assert_int_equal(has_vip(&hit, nullptr), 1);
    assert_int_equal(hit.index, 2);
    assert_int_equal(requests[RTM_GETADDR], 1);
}

static void
netif_receive_errors_are_told(void **state)
{
    static const struct {
        int error;
        int shown;
    } cases[] = {{EAGAIN, ETIMEDOUT}, {ENOSPC, ENOSPC}, {ENOBUFS, ENOBUFS}};

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        (void)setup(state);
        put_link(new_answer(), 0, &eth0);
        answer_error(cases[i].error);
        assert_links_fail(cases[i].shown);
    }
}

static void
netif_dump_ends_in_error_is_told(void **state)
{
    static const struct {
        uint16_t end;
        int result;
        int shown;
    } cases[] = {{NLMSG_DONE, -EPERM, EPERM},
                 {NLMSG_ERROR, -EPERM, EPERM},
                 {NLMSG_ERROR, INT_MIN, EBADMSG},
                 {NLMSG_ERROR, -4096, EBADMSG}};

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        (void)setup(state);
        put_address(new_answer(), 0, "10.1.0.10", 2);
        put_end(&script[0], cases[i].end, 0, cases[i].result);
        assert_addresses_fail(cases[i].shown);
    }
}

static void
netif_answer_to_another_request_is_refused(void **)
{
    struct answer *a = new_answer();
    struct nlmsghdr *h = (struct nlmsghdr *)a->data;

    put_address(a, 0, "10.1.0.10", 2);
    h->nlmsg_seq = 2;
    assert_int_equal(has_vip(nullptr, nullptr), -ERR_SYSTEM);
}

static void
netif_link_with_malformed_attribute_is_refused(void **state)
{
    static const struct {
        uint16_t type;
        const char *data;
        size_t len;
    } cases[] = {{IFLA_IFNAME, "a-name-too-long!", 17},
                 {IFLA_IFNAME, "eth0", 4},
                 {IFLA_LINK, "ab", 2},
                 {IFLA_MASTER, "abcdefgh", 8}};

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct nlmsghdr *h = nullptr;

        (void)setup(state);
        h = begin(new_answer(), RTM_NEWLINK, 0);
        (void)mnl_nlmsg_put_extra_header(h, sizeof(struct ifinfomsg));
        if (cases[i].type != IFLA_IFNAME) {
            mnl_attr_put_strz(h, IFLA_IFNAME, "eth0");
        }
        mnl_attr_put(h, cases[i].type, cases[i].len, cases[i].data);
        finish(&script[0], h);
        put_end(&script[0], NLMSG_DONE, 0, 0);
        assert_links_fail(EBADMSG);
    }
}

static void
netif_message_that_is_empty_or_of_another_type_is_refused(void **state)
{
    static const uint16_t types[] = {RTM_NEWLINK, RTM_NEWADDR, NLMSG_ERROR};

    for (size_t i = 0; i < ARRAY_LEN(types); i++) {
        (void)setup(state);
        cycle = true;
        finish(&script[0], begin(new_answer(), types[i], 0));
        put_end(&script[0], NLMSG_DONE, 0, 0);
        assert_links_fail(EBADMSG);
        assert_addresses_fail(EBADMSG);
    }
    (void)setup(state);
    put_address(new_answer(), 0, "10.1.0.10", 2);
    assert_links_fail(EBADMSG);
    answer_links(&eth0, 1);
    assert_addresses_fail(EBADMSG);
}

/* On a point-to-point link there are two attributes, in either order. */
static void
netif_address_is_the_local_attribute_of_the_right_length(void **state)
{
    static const uint8_t own[16] = {10, 1, 0, 10};
    static const uint8_t peer[16] = {10, 1, 0, 11};
    static const struct {
        struct {
            uint16_t type; /* IFA_UNSPEC: no attribute */
            const uint8_t *bytes;
        } attributes[2];
        bool is_vip;
    } cases[] = {
        {{{IFA_UNSPEC, nullptr}}, false},
        {{{IFA_LOCAL, own}}, true},
        {{{IFA_LOCAL, own}, {IFA_ADDRESS, peer}}, true},
        {{{IFA_ADDRESS, peer}, {IFA_LOCAL, own}}, true},
        {{{IFA_LOCAL, peer}, {IFA_ADDRESS, own}}, false},
        {{{IFA_ADDRESS, own}, {IFA_LOCAL, peer}}, false},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        for (size_t len = 0; len <= sizeof(own); len++) {
            struct nlmsghdr *h = nullptr;
            struct ifaddrmsg *info = nullptr;

            (void)setup(state);
            h = begin(new_answer(), RTM_NEWADDR, 0);
            info = mnl_nlmsg_put_extra_header(h, sizeof(*info));
            info->ifa_family = AF_INET;
            for (size_t k = 0; k < 2 && cases[i].attributes[k].type != IFA_UNSPEC; k++) {
                mnl_attr_put(h, cases[i].attributes[k].type, len, cases[i].attributes[k].bytes);
            }
            finish(&script[0], h);
            put_end(&script[0], NLMSG_DONE, 0, 0);
            assert_int_equal(has_vip(nullptr, nullptr), cases[i].is_vip && len == 4);
        }
    }
}

static void
netif_by_mac_finds_lowest_link(void **state)
{
    /* The link to find has the longest name that Linux allows. */
    static const char lowest[] = "fifteen-letters";
    static const struct link_text cases[][4] = {
        {{"vlan7", MAC, 1, .lower = 9}, {"vlan8", MAC, 2, .lower = 9}, {lowest, MAC, .index = 9}},
        {{lowest, MAC, .index = 9}, {"later-vlan", MAC, 1, .lower = 9}},
        {{"bridge", MAC, .index = 1}, {lowest, MAC, 9, .master = 1}},
        {{"vlan", MAC, 1, .lower = 2}, {"bridge", MAC, .index = 2}, {lowest, MAC, 9, .master = 2}},
        {{lowest, MAC, 2, .lower = 9}, {"other-mac", "02:00:00:00:00:0b", .index = 9}},
        {{"not-its-peer", MAC, .index = 7}, {lowest, MAC, 5, .lower = 7, .elsewhere = true}},
        {{lowest, MAC, 2, .lower = 2}},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct netif_link link = {};
        size_t n = 0;

        while (cases[i][n].name != nullptr) {
            n++;
        }
        (void)setup(state);
        cycle = true;
        answer_links(cases[i], n);
        assert_int_equal(netif_by_mac(MAC, &link, nullptr), 0);
        assert_string_equal(link.name, lowest);
        assert_int_equal(netif_by_name(lowest, &link, nullptr), 0);
    }
}

static void
netif_many_links_cut_the_message_and_are_too_many_for_one_mac(void **)
{
    struct netif_link link = {};
    struct err e = {};
    struct answer *a = new_answer();

    cycle = true;
    for (int i = 1; i <= 65; i++) {
        char name[IFNAMSIZ];

        (void)snprintf(name, sizeof(name), "interface%d", i);
        put_link(a, 0, &(struct link_text){name, MAC, .index = i});
    }
    put_end(a, NLMSG_DONE, 0, 0);
    assert_int_equal(netif_by_mac(MAC, &link, &e), -ERR_SYSTEM);
    assert_non_null(strstr(e.text, strerror(E2BIG)));
    assert_int_equal(netif_by_name("nope", &link, &e), -ERR_NO_LINK);
    assert_non_null(strstr(e.text, "only interface1, interface2, "));
    assert_true(strlen(e.text) < 300);
}

/* An address that is there, and the answer to its removal. */
static void
answer_removal(int error)
{
    struct answer *a = new_answer();

    put_address(a, 0, "10.1.0.10", 2);
    put_end(a, NLMSG_DONE, 0, 0);
    put_end(new_answer(), NLMSG_ERROR, 0, error);
}

static void
netif_del_addr_gone_meanwhile_is_success(void **state)
{
    static const int errors[] = {0, -EADDRNOTAVAIL, -ENODEV};

    for (size_t i = 0; i < ARRAY_LEN(errors); i++) {
        struct addr a = vip();

        (void)setup(state);
        answer_removal(errors[i]);
        put_end(new_answer(), NLMSG_DONE, 0, 0);
        assert_int_equal(netif_del_addr(&a, nullptr), 0);
        assert_int_equal(requests[RTM_DELADDR], 1);
        assert_int_equal(requests[RTM_GETADDR], 2);
    }
}

static void
netif_del_addr_refused_is_told(void **)
{
    struct addr a = vip();
    struct err e = {};

    answer_removal(-EPERM);
    assert_int_equal(netif_del_addr(&a, &e), -ERR_SYSTEM);
    assert_non_null(strstr(e.text, "10.1.0.10"));
    assert_non_null(strstr(e.text, strerror(EPERM)));
}

static void
netif_del_addr_put_back_every_time_ends(void **)
{
    struct addr a = vip();
    struct err e = {};

    cycle = true;
    answer_removal(0);
    assert_int_equal(netif_del_addr(&a, &e), -ERR_SYSTEM);
    assert_non_null(strstr(e.text, "reappears after each removal"));
    assert_int_equal(requests[RTM_DELADDR], 64);
}

static void
netif_add_addr_refused_is_told(void **)
{
    struct addr a = vip();
    struct err e = {};

    put_end(new_answer(), NLMSG_ERROR, 0, -EACCES);
    assert_int_equal(netif_add_addr(&a, 2, nullptr, &e), -ERR_SYSTEM);
    assert_non_null(strstr(e.text, strerror(EACCES))); /* the hint at IPv6 is not for IPv4 */
}

static void
netif_add_addr_there_then_gone_adds_again(void **)
{
    struct addr a = vip();

    put_end(new_answer(), NLMSG_ERROR, 0, -EEXIST);
    put_end(new_answer(), NLMSG_DONE, 0, 0); /* not usable ... */
    put_end(new_answer(), NLMSG_DONE, 0, 0); /* ... nor there at all by now */
    put_end(new_answer(), NLMSG_ERROR, 0, 0);
    assert_int_equal(netif_add_addr(&a, 2, nullptr, nullptr), 0);
    assert_int_equal(requests[RTM_NEWADDR], 2);
    assert_int_equal(requests[RTM_DELADDR], 0);
}

static void
netif_add_addr_cannot_look_is_told(void **state)
{
    for (int looks = 0; looks < 2; looks++) {
        struct addr a = vip();
        struct err e = {};

        (void)setup(state);
        put_end(new_answer(), NLMSG_ERROR, 0, -EEXIST);
        if (looks == 1) {
            put_end(new_answer(), NLMSG_DONE, 0, 0);
        }
        put_end(new_answer(), NLMSG_DONE, 0, -ENOMEM);
        assert_int_equal(netif_add_addr(&a, 2, nullptr, &e), -ERR_SYSTEM);
        assert_non_null(strstr(e.text, strerror(ENOMEM)));
    }
}

#define TEST(f) cmocka_unit_test_setup(f, setup)

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        TEST(netif_dump_changed_meanwhile_is_read_again),
        TEST(netif_dump_changed_at_its_end_is_read_again),
        TEST(netif_dump_that_never_settles_is_given_up),
        TEST(netif_receive_interrupted_goes_on),
        TEST(netif_receive_errors_are_told),
        TEST(netif_dump_ends_in_error_is_told),
        TEST(netif_answer_to_another_request_is_refused),
        TEST(netif_link_with_malformed_attribute_is_refused),
        TEST(netif_message_that_is_empty_or_of_another_type_is_refused),
        TEST(netif_address_is_the_local_attribute_of_the_right_length),
        TEST(netif_by_mac_finds_lowest_link),
        TEST(netif_many_links_cut_the_message_and_are_too_many_for_one_mac),
        TEST(netif_del_addr_gone_meanwhile_is_success),
        TEST(netif_del_addr_refused_is_told),
        TEST(netif_del_addr_put_back_every_time_ends),
        TEST(netif_add_addr_refused_is_told),
        TEST(netif_add_addr_there_then_gone_adds_again),
        TEST(netif_add_addr_cannot_look_is_told),
    };

    return cmocka_run_group_tests_name("netif answers", tests, nullptr, nullptr);
}
