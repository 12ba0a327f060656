/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find out through which interface the kernel would send replies that have a given source address.
 * This file changes no routes or rules.
 */
#include "base/routing.h"

#include "base/netif.h"
#include "base/netlink.h"

#include <errno.h>
#include <linux/fib_rules.h>
#include <stdio.h>

/*
 * Do what "ip route get TO from SOURCE" does. `source` may be nullptr. *ret is the index of the
 * interface, or 0 if no route leads out of this host. Returns 0 or an errno.
 */
static int
get_route(const struct addr *to, const struct addr *source, int *ret)
{
    uint8_t bits = (uint8_t)(addr_len(to) * 8);
    struct rtmsg route = {.rtm_family = (uint8_t)to->family,
                          .rtm_dst_len = bits,
                          .rtm_src_len = source == nullptr ? 0 : bits};
    const struct rtmsg *found = nullptr;
    OCF_NETLINK struct netlink n;
    int error = 0;

    netlink_init(&n, RTM_GETROUTE, NLM_F_ACK, &route, sizeof(route));
    mnl_attr_put(n.request, RTA_DST, addr_len(to), to->ip.bytes);
    if (source != nullptr) {
        mnl_attr_put(n.request, RTA_SRC, addr_len(source), source->ip.bytes);
    }
    error = netlink_send(&n);
    found = netlink_next(&n);
    *ret = found == nullptr || found->rtm_type != RTN_UNICAST ? 0 : netlink_index(&n, RTA_OIF);
    if (error == ENETUNREACH || error == EHOSTUNREACH) {
        return 0;
    }
    return n.malformed ? EBADMSG : error;
}

/* Copy an address from the current message. `ret` must already have the address family. */
static bool
read_address(struct netlink *n, uint16_t type, struct addr *ret)
{
    const struct nlattr *attr = netlink_attr(n, type, MNL_TYPE_BINARY);

    if (attr == nullptr || mnl_attr_get_payload_len(attr) != addr_len(ret)) {
        return false;
    }
    memcpy(ret->ip.bytes, mnl_attr_get_payload(attr), addr_len(ret));
    return true;
}

/*
 * Find the first rule that selects a table for the source address. A rule for firewall marks may
 * send any reply the right way, so it sets the share to ROUTING_SOME. Returns 0 or an errno.
 */
static int
read_rules(const struct addr *source, struct routing_replies *ret)
{
    const struct fib_rule_hdr *rule = &(struct fib_rule_hdr){.family = (uint8_t)source->family};
    OCF_NETLINK struct netlink n;
    int error = 0;

    netlink_init(&n, RTM_GETRULE, NLM_F_DUMP, rule, sizeof(*rule));
    error = netlink_send(&n);
    while ((rule = netlink_next(&n)) != nullptr) {
        struct addr from = {.family = source->family, .prefix_len = rule->src_len};

        if (rule->action != FR_ACT_TO_TBL) {
            continue;
        }
        if (netlink_attr(&n, FRA_FWMARK, MNL_TYPE_U32) != nullptr) {
            ret->share = ROUTING_SOME;
        } else if (ret->table == 0 && read_address(&n, FRA_SRC, &from) &&
                   addr_contains(&from, source)) {
            ret->table = (unsigned)netlink_index(&n, FRA_TABLE);
        }
    }
    return error;
}

/*
 * Look up each network that the interface `index` has a route to, such as its own subnet. *ret is
 * `index` if replies to any of them leave through that interface. Otherwise *ret is the interface
 * that they use instead, or 0. Returns 0 or an errno.
 */
static int
try_networks(int family, const struct addr *source, int index, int *ret)
{
    const struct rtmsg *route = &(struct rtmsg){.rtm_family = (uint8_t)family};
    OCF_NETLINK struct netlink n;
    int error = 0;

    netlink_init(&n, RTM_GETROUTE, NLM_F_DUMP, route, sizeof(*route));
    error = netlink_send(&n);
    while (*ret != index && (route = netlink_next(&n)) != nullptr) {
        struct addr to = {.family = family, .prefix_len = route->rtm_dst_len};
        int by = 0;

        /* The kernel adds a route to each IPv6 address of this host, which leads to no client. */
        if (netlink_index(&n, RTA_OIF) != index || !read_address(&n, RTA_DST, &to) ||
            addr_unreachable(&to) != nullptr || (source != nullptr && addr_equal(&to, source))) {
            continue;
        }
        if (to.prefix_len < addr_len(&to) * 8) {
            to.ip.bytes[addr_len(&to) - 1] |= 1; /* the first host of the network */
        }
        if (get_route(&to, source, &by) == 0 && by != 0) {
            *ret = by;
        }
    }
    return error;
}

int
routing_find_replies(const struct addr *source, int index, struct routing_replies *ret,
                     struct err *e)
{
    /* Only a default route matches these documentation addresses (RFC 5737, RFC 3849). */
    const char *far_away = source->family == AF_INET ? "192.0.2.1" : "2001:db8:ffff:ffff::1";
    bool is_exact = source->family == AF_INET6 || netif_has_addr(source, 0, nullptr, nullptr) == 1;
    const struct addr *from = is_exact ? source : nullptr;
    struct addr to = {};
    int by = 0;
    int nearby = 0;
    int error = 0;

    *ret = (struct routing_replies){.share = ROUTING_NONE};
    (void)!addr_parse(far_away, &to);
    error = get_route(&to, from, &by);
    if (error == 0 && by != index) {
        error = read_rules(source, ret);
    }
    if (error == 0 && by != index) {
        error = try_networks(source->family, from, index, &nearby);
    }
    if (error != 0) {
        return err_set(e, ERR_SYSTEM, "cannot read the routing of this host: %s", strerror(error));
    }
    /* A host without a default route is meant to serve only the networks that it has routes to. */
    by = by == 0 ? nearby : by;
    if (by == index || (!is_exact && ret->table != 0)) {
        ret->share = ROUTING_ALL;
        return 0;
    }
    if (nearby == index) {
        ret->share = ROUTING_SOME;
    }
    if (by != 0 && if_indextoname((unsigned)by, ret->other) == nullptr) {
        (void)snprintf(ret->other, IFNAMSIZ, "%d", by);
    }
    return 0;
}
