/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Read netfilter's table of connections. Source: linux/netfilter/nfnetlink_conntrack.h. */
#include "vip/conntrack.h"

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

/* Return an attribute inside \p parent, or NULL if either is absent. */
static const struct nlattr *
child(const struct nlattr *parent, uint16_t type)
{
    const struct nlattr *attr = NULL;

    if (parent == NULL) {
        return NULL;
    }
    mnl_attr_for_each_nested(attr, parent)
    {
        if (mnl_attr_get_type(attr) == type) {
            return attr;
        }
    }
    return NULL;
}

static bool
read_value(const struct nlattr *attr, size_t len, void *ret)
{
    if (attr == NULL || mnl_attr_get_payload_len(attr) != len) {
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
    struct addr a = {.family = v4 != NULL ? AF_INET : AF_INET6};
    uint16_t port = 0;

    if (!read_value(v4 != NULL ? v4 : child(ips, v6_type), addr_len(&a), a.ip.bytes) ||
        !read_value(child(child(tuple, CTA_TUPLE_PROTO), port_type), sizeof(port), &port)) {
        return false;
    }
    *ret = connection_end(&a, port);
    return true;
}

/* The state does not tell which end has sent a FIN, so a half-closed connection counts as open. */
static bool
is_open_tcp(struct netlink *n)
{
    const struct nlattr *tcp =
        child(netlink_attr(n, CTA_PROTOINFO, MNL_TYPE_NESTED), CTA_PROTOINFO_TCP);
    uint8_t state = TCP_CONNTRACK_NONE;

    return read_value(child(tcp, CTA_PROTOINFO_TCP_STATE), sizeof(state), &state) &&
           state >= TCP_CONNTRACK_ESTABLISHED && state <= TCP_CONNTRACK_LAST_ACK;
}

static void
take_entry(struct netlink *n, void *arg)
{
    const struct reader *r = arg;
    const struct nlattr *status = netlink_attr(n, CTA_STATUS, MNL_TYPE_U32);
    const struct nlattr *tuple = netlink_attr(n, CTA_TUPLE_ORIG, MNL_TYPE_NESTED);
    struct connection c;

    if (status == NULL || (ntohl(mnl_attr_get_u32(status)) & WANTED_STATUS) != WANTED_STATUS ||
        !is_open_tcp(n)) {
        return;
    }
    if (!read_end(tuple, CTA_IP_V4_DST, CTA_IP_V6_DST, CTA_PROTO_DST_PORT, &c.local) ||
        !read_end(tuple, CTA_IP_V4_SRC, CTA_IP_V6_SRC, CTA_PROTO_SRC_PORT, &c.peer)) {
        n->malformed = true;
        return;
    }
    r->take(r->arg, &c);
}

int
conntrack_each_dnat(conntrack_take_fn *take, void *arg, struct err *e)
{
    const struct nfgenmsg request = {.nfgen_family = AF_UNSPEC, .version = NFNETLINK_V0};
    struct reader r = {.take = take, .arg = arg};
    OCF_NETLINK struct netlink n;
    int error = 0;

    netlink_init(&n, MESSAGE_TYPE(IPCTNL_MSG_CT_GET), NLM_F_DUMP, &request, sizeof(request));
    if (is_table_empty()) {
        return 0;
    }
    n.protocol = NETLINK_NETFILTER;
    n.answer_type = MESSAGE_TYPE(IPCTNL_MSG_CT_NEW);
    n.take = take_entry;
    n.take_arg = &r;
    /* Older kernels ignore this filter, and send the whole table. */
    mnl_attr_put_u32(n.request, CTA_STATUS, htonl(WANTED_STATUS));
    error = netlink_send(&n);
    if (error != 0 || n.malformed) {
        (void)err_set(e, ERR_SYSTEM, "cannot list connections behind DNAT: %s",
                      strerror(error != 0 ? error : EBADMSG));
        return err_advise(e, "run as root, with the kernel module nf_conntrack_netlink");
    }
    return 0;
}
