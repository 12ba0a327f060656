/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Use netfilter's table of connections. Source: linux/netfilter/nfnetlink_conntrack.h. */
#include "vip/conntrack.h"

#include "base/array.h"
#include "base/netlink.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink_conntrack.h>

#define COUNT_FILE "/proc/sys/net/netfilter/nf_conntrack_count"

#define MESSAGE_TYPE(type) ((unsigned)NFNL_SUBSYS_CTNETLINK << 8U | (unsigned)(type))

/* Until a connection is assured, the address of its client may be forged. */
#define WANTED_STATUS ((uint32_t)IPS_DST_NAT | (uint32_t)IPS_ASSURED)

struct reader {
    conntrack_take_fn *take;
    void *arg;
};

/* A request would load the kernel's modules on a host that does not use them. */
static bool
is_table_empty(void)
{
    OCF_CLOSE int fd = open(COUNT_FILE, O_RDONLY | O_CLOEXEC);
    char digit = '\0';

    if (fd < 0) {
        return errno == ENOENT;
    }
    return read(fd, &digit, 1) == 1 && digit == '0';
}

/* Return an attribute inside \p parent, or nullptr if either is absent. */
static const struct nlattr *
child(const struct nlattr *parent, uint16_t type)
{
    const struct nlattr *attr = nullptr;

    if (parent == nullptr) {
        return nullptr;
    }
    mnl_attr_for_each_nested(attr, parent)
    {
        if (mnl_attr_get_type(attr) == type) {
            return attr;
        }
    }
    return nullptr;
}

static bool
read_value(const struct nlattr *attr, size_t len, void *ret)
{
    if (attr == nullptr || mnl_attr_get_payload_len(attr) != len) {
        return false;
    }
    memcpy(ret, mnl_attr_get_payload(attr), len);
    return true;
}

static bool
read_end(const struct nlattr *tuple, uint16_t v4_type, uint16_t v6_type, uint16_t port_type,
         struct connection_end *ret)
{
    const struct nlattr *ips = child(tuple, CTA_TUPLE_IP);
    const struct nlattr *v4 = child(ips, v4_type);
    struct addr a = {.family = v4 != nullptr ? AF_INET : AF_INET6};
    uint16_t port = 0;

    if (!read_value(v4 != nullptr ? v4 : child(ips, v6_type), addr_len(&a), a.ip.bytes) ||
        !read_value(child(child(tuple, CTA_TUPLE_PROTO), port_type), sizeof(port), &port)) {
        return false;
    }
    *ret = connection_end(&a, port);
    return true;
}

/* Return the TCP state of the current entry, or TCP_CONNTRACK_NONE for another protocol. */
static uint8_t
tcp_state(struct netlink *n)
{
    const struct nlattr *tcp =
        child(netlink_attr(n, CTA_PROTOINFO, MNL_TYPE_NESTED), CTA_PROTOINFO_TCP);
    uint8_t state = TCP_CONNTRACK_NONE;

    (void)read_value(child(tcp, CTA_PROTOINFO_TCP_STATE), sizeof(state), &state);
    return state;
}

static bool
has_status(struct netlink *n, uint32_t bits)
{
    const struct nlattr *status = netlink_attr(n, CTA_STATUS, MNL_TYPE_U32);

    return status != nullptr && (ntohl(mnl_attr_get_u32(status)) & bits) == bits;
}

/* Read the ends of the first packet of the current entry. */
static bool
read_ends(struct netlink *n, struct connection_end *ret_from, struct connection_end *ret_to)
{
    const struct nlattr *tuple = netlink_attr(n, CTA_TUPLE_ORIG, MNL_TYPE_NESTED);

    if (!read_end(tuple, CTA_IP_V4_SRC, CTA_IP_V6_SRC, CTA_PROTO_SRC_PORT, ret_from) ||
        !read_end(tuple, CTA_IP_V4_DST, CTA_IP_V6_DST, CTA_PROTO_DST_PORT, ret_to)) {
        n->malformed = true;
        return false;
    }
    return true;
}

static void
begin_request(struct netlink *n, uint8_t type, uint16_t flags, int family)
{
    const struct nfgenmsg request = {.nfgen_family = (uint8_t)family, .version = NFNETLINK_V0};

    netlink_init(n, MESSAGE_TYPE(type), flags, &request, sizeof(request));
    n->protocol = NETLINK_NETFILTER;
    n->answer_type = MESSAGE_TYPE(IPCTNL_MSG_CT_NEW);
}

/* Call \p take for each entry, or at least for those that have \p status. Returns 0 or an errno. */
static int
each_entry(uint32_t status, void (*take)(struct netlink *n, void *arg), void *arg)
{
    OCF_NETLINK struct netlink n;
    int error = 0;

    begin_request(&n, IPCTNL_MSG_CT_GET, NLM_F_DUMP, AF_UNSPEC);
    if (is_table_empty()) {
        return 0;
    }
    n.take = take;
    n.take_arg = arg;
    /* Older kernels ignore this filter, and send the whole table. */
    mnl_attr_put_u32(n.request, CTA_STATUS, htonl(status));
    error = netlink_send(&n);
    return error == 0 && n.malformed ? EBADMSG : error;
}

/* --- connections behind DNAT ------------------------------------------------------------------ */

static void
take_dnat(struct netlink *n, void *arg)
{
    const struct reader *r = arg;
    uint8_t state = tcp_state(n);
    struct connection c;

    /* The state does not tell which end has sent a FIN, so a half-closed connection is open. */
    if (has_status(n, WANTED_STATUS) && state >= TCP_CONNTRACK_ESTABLISHED &&
        state <= TCP_CONNTRACK_LAST_ACK && read_ends(n, &c.peer, &c.local)) {
        r->take(r->arg, &c);
    }
}

int
conntrack_each_dnat(conntrack_take_fn *take, void *arg, struct err *e)
{
    struct reader r = {.take = take, .arg = arg};
    int error = each_entry(WANTED_STATUS, take_dnat, &r);

    if (error != 0) {
        (void)err_set(e, ERR_SYSTEM, "cannot list connections behind DNAT: %s", strerror(error));
        return err_advise(e, "run as root, with the kernel module nf_conntrack_netlink");
    }
    return 0;
}

/* --- the entries of tickles ------------------------------------------------------------------- */

struct tickle_search {
    const struct connections *tickled;
    bool with_unanswered;
    struct connections *found;
};

static void
take_tickled(struct netlink *n, void *arg)
{
    const struct tickle_search *s = arg;
    uint8_t state = tcp_state(n);
    bool is_unanswered = state == TCP_CONNTRACK_ESTABLISHED && !has_status(n, IPS_SEEN_REPLY);
    struct connection c;

    if ((state == TCP_CONNTRACK_CLOSE || (s->with_unanswered && is_unanswered)) &&
        read_ends(n, &c.local, &c.peer) && connections_find(s->tickled, &c) != nullptr) {
        ARRAY_PUSH(&s->found->items, &s->found->n, &c);
    }
}

/* Returns 0, also if the entry has expired meanwhile, or an errno. */
static int
delete_entry(const struct connection *c)
{
    const struct addr from = connection_address(&c->local);
    const struct addr to = connection_address(&c->peer);
    bool is_v4 = from.family == AF_INET;
    OCF_NETLINK struct netlink n;
    struct nlattr *tuple = nullptr;
    struct nlattr *part = nullptr;
    int error = 0;

    begin_request(&n, IPCTNL_MSG_CT_DELETE, NLM_F_ACK, from.family);
    tuple = mnl_attr_nest_start(n.request, CTA_TUPLE_ORIG);
    part = mnl_attr_nest_start(n.request, CTA_TUPLE_IP);
    mnl_attr_put(n.request, is_v4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC, addr_len(&from), from.ip.bytes);
    mnl_attr_put(n.request, is_v4 ? CTA_IP_V4_DST : CTA_IP_V6_DST, addr_len(&to), to.ip.bytes);
    mnl_attr_nest_end(n.request, part);
    part = mnl_attr_nest_start(n.request, CTA_TUPLE_PROTO);
    mnl_attr_put_u8(n.request, CTA_PROTO_NUM, IPPROTO_TCP);
    mnl_attr_put(n.request, CTA_PROTO_SRC_PORT, sizeof(c->local.port), c->local.port);
    mnl_attr_put(n.request, CTA_PROTO_DST_PORT, sizeof(c->peer.port), c->peer.port);
    mnl_attr_nest_end(n.request, part);
    mnl_attr_nest_end(n.request, tuple);
    error = netlink_send(&n);
    return error == ENOENT ? 0 : error;
}

int
conntrack_forget_tickles(const struct connections *tickled, bool with_unanswered, struct err *e)
{
    OCF_CONNECTIONS struct connections found = {};
    struct tickle_search s = {
        .tickled = tickled, .with_unanswered = with_unanswered, .found = &found};
    int error = each_entry(IPS_CONFIRMED, take_tickled, &s);

    for (size_t i = 0; error == 0 && i < found.n; i++) {
        error = delete_entry(&found.items[i]);
    }
    if (error != 0) {
        return err_set(e, ERR_SYSTEM, "cannot delete the tracking of tickle ACKs: %s",
                       strerror(error));
    }
    return 0;
}
