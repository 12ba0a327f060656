/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Ask the kernel for the connections of a resource's clients. Source: sock_diag(7). */
#include "vip/connections.h"

#include "base/array.h"
#include "base/netlink.h"
#include "vip/conntrack.h"

#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <sys/param.h>

/* In the other states the peer has acknowledged our FIN, or its address may be forged. */
#define OPEN_STATES                                                                                \
    (1U << TCP_ESTABLISHED | 1U << TCP_FIN_WAIT1 | 1U << TCP_CLOSE_WAIT | 1U << TCP_LAST_ACK |     \
     1U << TCP_CLOSING)

struct ports {
    uint8_t bits[(UINT16_MAX + 1) / NBBY];
};

static struct connection_end
end_of(int family, const uint32_t ip[4], uint16_t port)
{
    struct addr a = {.family = family};

    memcpy(a.ip.bytes, ip, sizeof(a.ip.bytes));
    return connection_end(&a, port);
}

static unsigned
local_port(const struct connection *c)
{
    return (unsigned)c->local.port[0] << 8U | c->local.port[1];
}

static bool
is_of_client(const struct client_addresses *of, const struct connection *c)
{
    const struct addr local = connection_address(&c->local);

    return addr_is_among(&local, of->local.items, of->local.n) &&
           memcmp(c->local.ip, c->peer.ip, sizeof(c->peer.ip)) != 0;
}

static int
list_family(int family, const struct client_addresses *of, struct connections *ret,
            struct ports *ret_listening, struct err *e)
{
    const struct inet_diag_req_v2 request = {
        .sdiag_family = (uint8_t)family,
        .sdiag_protocol = IPPROTO_TCP,
        .idiag_states = OPEN_STATES | (of->is_translated ? 1U << TCP_LISTEN : 0)};
    OCF_NETLINK struct netlink n;
    int error = 0;

    netlink_init(&n, SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, &request, sizeof(request));
    n.protocol = NETLINK_SOCK_DIAG;
    n.answer_type = SOCK_DIAG_BY_FAMILY;
    n.info_len = sizeof(struct inet_diag_msg);
    error = netlink_send(&n);
    if (error != 0) {
        (void)err_set(e, ERR_SYSTEM, "cannot list TCP connections: %s", strerror(error));
        return err_advise(e, "load the kernel module tcp_diag");
    }
    for (const struct inet_diag_msg *m = nullptr; (m = netlink_next(&n)) != nullptr;) {
        const struct connection c = {.local = end_of(family, m->id.idiag_src, m->id.idiag_sport),
                                     .peer = end_of(family, m->id.idiag_dst, m->id.idiag_dport)};

        if (m->idiag_state == TCP_LISTEN) {
            setbit(ret_listening->bits, local_port(&c));
        } else if (is_of_client(of, &c)) {
            ARRAY_PUSH(&ret->items, &ret->n, &c);
        }
    }
    return 0;
}

/* Whether an IPv4 address can come through an internet gateway. Source: RFC 6890. */
static bool
is_public(const struct addr *a)
{
    static const struct addr others[] = {
        {AF_INET, {.bytes = {10}}, 8},       {AF_INET, {.bytes = {100, 64}}, 10},
        {AF_INET, {.bytes = {127}}, 8},      {AF_INET, {.bytes = {169, 254}}, 16},
        {AF_INET, {.bytes = {172, 16}}, 12}, {AF_INET, {.bytes = {192, 168}}, 16},
        {AF_INET, {.bytes = {198, 18}}, 15}};

    for (size_t i = 0; i < ARRAY_LEN(others); i++) {
        if (addr_contains(&others[i], a)) {
            return false;
        }
    }
    return true;
}

/* The private address of a node also carries ssh, replication and the node's own requests. */
static void
keep_accepted_from_internet(struct connections *set, const struct ports *listening)
{
    size_t n = 0;

    for (size_t i = 0; i < set->n; i++) {
        const struct addr peer = connection_address(&set->items[i].peer);

        if (is_public(&peer) && isset(listening->bits, local_port(&set->items[i]))) {
            set->items[n++] = set->items[i];
        }
    }
    set->n = n;
}

int
connections_list(const struct client_addresses *of, struct connections *ret, struct err *e)
{
    struct ports listening = {{}};

    if (of->local.n == 0) {
        return 0;
    }
    /* An IPv6 socket also accepts IPv4 connections. */
    TRY(list_family(AF_INET, of, ret, &listening, e));
    TRY(list_family(AF_INET6, of, ret, &listening, e));
    if (of->is_translated) {
        keep_accepted_from_internet(ret, &listening);
    }
    connections_sort(ret);
    return 0;
}

struct dnat_search {
    const struct client_addresses *of;
    struct connections *found;
};

static void
take_dnat(void *arg, const struct connection *c)
{
    const struct dnat_search *s = arg;
    const struct addr peer = connection_address(&c->peer);

    if (is_of_client(s->of, c) && (!s->of->is_translated || is_public(&peer))) {
        ARRAY_PUSH(&s->found->items, &s->found->n, c);
    }
}

int
connections_add_dnat(const struct client_addresses *of, struct connections *set, struct err *e)
{
    struct dnat_search s = {.of = of, .found = set};
    size_t n_sorted = set->n;
    int rc = of->local.n == 0 ? 0 : conntrack_each_dnat(take_dnat, &s, e);

    if (set->n > n_sorted) {
        connections_sort(set);
    }
    return rc;
}
