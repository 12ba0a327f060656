/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find the network interfaces of this host, and add or remove their addresses. netlink.c sends the
 * requests to the kernel.
 */
#include "base/netif.h"

#include "base/netlink.h"

#include <errno.h>
#include <stdio.h>

constexpr int LINKS_PER_MAC_MAX = 64;
constexpr int NAMES_MAX = 160; /* maximum length of the interface names in an error message */
constexpr int REMOVALS_MAX = 64;
constexpr int MAC_LEN = 6;
#define LIFETIME_FOREVER UINT32_MAX

/* Links -------------------------------------------------------------------------------------- */

struct stacked_link {
    struct netif_link link;
    int lower;  /* index of the link below this link, such as the parent of a VLAN; 0: none */
    int master; /* index of the bond or bridge that contains this link; 0: none */
};

static struct stacked_link
read_link(struct netlink *n, int index)
{
    const struct nlattr *name = netlink_attr(n, IFLA_IFNAME, MNL_TYPE_NUL_STRING);
    const struct nlattr *mac = netlink_attr(n, IFLA_ADDRESS, MNL_TYPE_BINARY);
    struct stacked_link l = {.link.index = index,
                             .lower = netlink_index(n, IFLA_LINK),
                             .master = netlink_index(n, IFLA_MASTER)};

    if (name == nullptr ||
        snprintf(l.link.name, IFNAMSIZ, "%s", mnl_attr_get_str(name)) >= IFNAMSIZ) {
        n->malformed = true;
    }
    /* Only Ethernet links have a hardware address of 6 bytes. */
    if (mac != nullptr && mnl_attr_get_payload_len(mac) == MAC_LEN) {
        const uint8_t *b = mnl_attr_get_payload(mac);

        (void)snprintf(l.link.mac, NETIF_MAC_LEN, "%02x:%02x:%02x:%02x:%02x:%02x", b[0], b[1], b[2],
                       b[3], b[4], b[5]);
    }
    /* Ignore IFLA_LINK if it names the link itself, or a link in another network namespace. */
    if (l.lower == index || netlink_attr(n, IFLA_LINK_NETNSID, MNL_TYPE_BINARY) != nullptr) {
        l.lower = 0;
    }
    return l;
}

/*
 * Return true if the link in the current netlink message has `wanted` as its name or as an
 * alternative name. Append all names of the link to `all`, for use in an error message.
 */
static bool
has_name(struct netlink *n, const char *first_name, const char *wanted, struct buf *all)
{
    const struct nlattr *others = netlink_attr(n, IFLA_PROP_LIST, MNL_TYPE_NESTED);
    const struct nlattr *name = nullptr;
    bool found = strcmp(first_name, wanted) == 0;

    buf_addf(all, "%s%s", all->len > 0 ? ", " : "", first_name);
    if (others == nullptr) {
        return found;
    }
    mnl_attr_for_each_nested(name, others)
    {
        if (mnl_attr_get_type(name) == IFLA_ALT_IFNAME &&
            mnl_attr_validate(name, MNL_TYPE_NUL_STRING) == 0) {
            buf_addf(all, ", %s", mnl_attr_get_str(name));
            found = found || strcmp(mnl_attr_get_str(name), wanted) == 0;
        }
    }
    return found;
}

/*
 * Choose among links that share a MAC address. Skip each VLAN, bond or bridge that is built on
 * another link of the list. Of the remaining links, return the one with the lowest index.
 */
static const struct netif_link *
lowest(const struct stacked_link *links, size_t n)
{
    const struct netif_link *best = nullptr;

    for (const struct stacked_link *a = links; a < links + n; a++) {
        bool on_top = false;

        for (const struct stacked_link *b = links; b < links + n; b++) {
            on_top = on_top || a->lower == b->link.index || b->master == a->link.index;
        }
        if (!on_top && (best == nullptr || a->link.index < best->index)) {
            best = &a->link;
        }
    }
    return best;
}

static int
find_link(const char *wanted, bool by_name, struct netif_link *ret, struct err *e)
{
    struct stacked_link matches[LINKS_PER_MAC_MAX];
    size_t n_matches = 0;
    OCF_BUF struct buf names = BUF_INIT(NAMES_MAX);
    OCF_NETLINK struct netlink n;
    const struct ifinfomsg *info = &(struct ifinfomsg){.ifi_family = AF_UNSPEC};
    const struct netif_link *found = nullptr;
    int error = 0;

    netlink_init(&n, RTM_GETLINK, NLM_F_DUMP, info, sizeof(*info));
    error = netlink_send(&n);
    while (error == 0 && (info = netlink_next(&n)) != nullptr) {
        struct stacked_link l = read_link(&n, info->ifi_index);
        bool is_named = has_name(&n, l.link.name, wanted, &names);
        bool is_match = by_name ? is_named : strcasecmp(l.link.mac, wanted) == 0;

        if (n.malformed) {
            error = EBADMSG;
        } else if (is_match && n_matches == LINKS_PER_MAC_MAX) {
            error = E2BIG;
        } else if (is_match) {
            matches[n_matches++] = l;
        }
    }
    if (error != 0) {
        return err_set(e, ERR_SYSTEM, "cannot list the network interfaces: %s", strerror(error));
    }
    found = lowest(matches, n_matches);
    if (found == nullptr) {
        return err_set(e, ERR_NO_LINK, "no network interface %s \"%s\" on this host, only %s",
                       by_name ? "named" : "with MAC address", wanted, buf_str(&names));
    }
    *ret = *found;
    return 0;
}

int
netif_by_name(const char *name, struct netif_link *ret, struct err *e)
{
    return find_link(name, true, ret, e);
}

int
netif_by_mac(const char *mac, struct netif_link *ret, struct err *e)
{
    return find_link(mac, false, ret, e);
}

/* Addresses ---------------------------------------------------------------------------------- */

/* Return true if the current netlink message describes the address `a`. */
static bool
is_local(struct netlink *n, const struct addr *a)
{
    const struct nlattr *local = netlink_attr(n, IFA_LOCAL, MNL_TYPE_BINARY);

    /* Prefer IFA_LOCAL, because IFA_ADDRESS is the peer's address on a point-to-point link. */
    if (local == nullptr) {
        local = netlink_attr(n, IFA_ADDRESS, MNL_TYPE_BINARY);
    }
    return local != nullptr && mnl_attr_get_payload_len(local) == addr_len(a) &&
           memcmp(mnl_attr_get_payload(local), a->ip.bytes, addr_len(a)) == 0;
}

/* Search like netif_has_addr(), and skip addresses that have one of the flags in `unless`. */
static int
find_addr(const struct addr *a, int index, unsigned unless, struct netif_hit *ret, struct err *e)
{
    OCF_NETLINK struct netlink n;
    const struct ifaddrmsg *info = &(struct ifaddrmsg){.ifa_family = (uint8_t)a->family};
    struct netif_hit best = {.prefix_len = -1};
    int error = 0;

    netlink_init(&n, RTM_GETADDR, NLM_F_DUMP, info, sizeof(*info));
    error = netlink_send(&n);
    if (error != 0) {
        return err_set(e, ERR_SYSTEM, "cannot list the addresses of this host: %s",
                       strerror(error));
    }
    while ((info = netlink_next(&n)) != nullptr) {
        struct netif_hit hit = {.index = (int)info->ifa_index, .prefix_len = info->ifa_prefixlen};

        if (info->ifa_family == a->family && (index == 0 || hit.index == index) &&
            (info->ifa_flags & unless) == 0 && hit.prefix_len > best.prefix_len &&
            is_local(&n, a)) {
            best = hit;
        }
    }
    if (best.prefix_len >= 0 && ret != nullptr) {
        *ret = best;
    }
    return best.prefix_len >= 0;
}

int
netif_has_addr(const struct addr *a, int index, struct netif_hit *ret, struct err *e)
{
    /* These flags fit into the 8 bits of ifa_flags, so the attribute IFA_FLAGS is not needed. */
    return find_addr(a, index, IFA_F_TENTATIVE | IFA_F_DADFAILED, ret, e);
}

/* Ask the kernel to add an address. Returns 0 or an errno. */
static int
send_add(const struct addr *a, int index, const char *label)
{
    struct ifa_cacheinfo deprecated = {.ifa_prefered = 0, .ifa_valid = LIFETIME_FOREVER};
    struct ifaddrmsg info = {.ifa_family = (uint8_t)a->family,
                             .ifa_prefixlen = (uint8_t)(addr_len(a) * 8),
                             .ifa_flags = a->family == AF_INET6 ? IFA_F_NODAD : 0,
                             .ifa_index = (uint32_t)index};
    OCF_NETLINK struct netlink n;

    netlink_init(&n, RTM_NEWADDR, NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL, &info, sizeof(info));
    mnl_attr_put(n.request, IFA_LOCAL, addr_len(a), a->ip.bytes);
    if (a->family == AF_INET6) {
        mnl_attr_put(n.request, IFA_CACHEINFO, sizeof(deprecated), &deprecated);
    } else if (label != nullptr) {
        mnl_attr_put_strz(n.request, IFA_LABEL, label);
    }
    return netlink_send(&n);
}

/* Ask the kernel to remove an address. Returns 0 (even if it was already gone) or an errno. */
static int
send_del(const struct addr *a, struct netif_hit where)
{
    struct ifaddrmsg info = {.ifa_family = (uint8_t)a->family,
                             .ifa_prefixlen = (uint8_t)where.prefix_len,
                             .ifa_index = (uint32_t)where.index};
    OCF_NETLINK struct netlink n;
    int error = 0;

    netlink_init(&n, RTM_DELADDR, NLM_F_ACK, &info, sizeof(info));
    mnl_attr_put(n.request, IFA_LOCAL, addr_len(a), a->ip.bytes);
    error = netlink_send(&n);
    return error == EADDRNOTAVAIL || error == ENODEV ? 0 : error;
}

/* Convert the result of a change (0 or an errno) to 0 or -ERR_SYSTEM. */
static int
report(int error, const char *change, const struct addr *a, int index, struct err *e)
{
    char name[IFNAMSIZ] = "?";
    const char *why = a->family == AF_INET6 && error == EACCES
                          ? "IPv6 is disabled there (sysctl net.ipv6.conf.*.disable_ipv6)"
                          : strerror(error);

    if (error == 0) {
        return 0;
    }
    (void)if_indextoname((unsigned)index, name);
    return err_set(e, ERR_SYSTEM, "cannot %s address %s on interface \"%s\" (index %d): %s", change,
                   ADDR_TEXT(a), name, index, why);
}

int
netif_add_addr(const struct addr *a, int index, const char *label, struct err *e)
{
    struct netif_hit hit = {};
    int error = 0;
    int usable = 0;

    if (label != nullptr && strlen(label) > NETIF_LABEL_MAX) {
        return err_set(e, ERR_BUG, "label \"%s\" has more than %d characters", label,
                       NETIF_LABEL_MAX);
    }
    error = send_add(a, index, label);
    if (error != EEXIST) {
        return report(error, "add", a, index, e);
    }
    usable = netif_has_addr(a, index, nullptr, e);
    if (usable != 0) {
        return usable < 0 ? usable : 0;
    }
    /* The address exists but is unusable (duplicate address detection failed). Replace it. */
    TRY(find_addr(a, index, 0, &hit, e));
    if (hit.index != 0) {
        TRY(report(send_del(a, hit), "replace", a, index, e));
    }
    return report(send_add(a, index, label), "replace", a, index, e);
}

int
netif_del_addr(const struct addr *a, struct err *e)
{
    for (int i = 0; i < REMOVALS_MAX; i++) {
        struct netif_hit hit = {};
        int found = find_addr(a, 0, 0, &hit, e);

        if (found <= 0) {
            return found;
        }
        TRY(report(send_del(a, hit), "remove", a, hit.index, e));
    }
    return err_set(e, ERR_SYSTEM,
                   "address %s reappears after each removal: another program adds it",
                   ADDR_TEXT(a));
}
