/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_NETIF_H
#define OCF_AWS_NETIF_H

#include "base/address.h"
#include "base/error.h"

#include <net/if.h>

/*
 * Read and change the network interfaces (links) and addresses of this host through rtnetlink,
 * without running other programs.
 */

constexpr int NETIF_MAC_LEN = 18;   /* "02:00:00:00:00:01" */
constexpr int NETIF_LABEL_MAX = 15; /* IFNAMSIZ - 1: the kernel's limit for an address label */

struct netif_link {
    int index;
    char name[IFNAMSIZ];
    char mac[NETIF_MAC_LEN]; /* lower case, as in IMDS */
};

/*!
 * \brief Find a link by its name, or by an alternative name (altname) as ip(8) accepts it
 *
 * \return 0; -ERR_NO_LINK, with the names of all links in \p e; -ERR_SYSTEM
 */
int netif_by_name(const char *name, struct netif_link *ret, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Find a link by MAC address (any case)
 *
 * A VLAN, a bond or a bridge often has the same MAC address as the link below it. In this case the
 * result is the underlying link.
 *
 * \return as netif_by_name()
 */
int netif_by_mac(const char *mac, struct netif_link *ret, struct err *e) OCF_MUST_CHECK;

/*
 * The link on which an address was found. If this host has the address more than once, the entry
 * with the longest prefix is reported.
 */
struct netif_hit {
    int index; /* index of the link */
    int prefix_len;
};

/*!
 * \brief Check whether this host has the address, with any prefix length
 *
 * An IPv6 address that failed duplicate address detection, or is still tentative, counts as absent.
 *
 * \param[in]  index  the link to search; 0: all links
 * \param[out] ret    may be nullptr; unchanged if the address is absent
 *
 * \return 1: present; 0: absent; -ERR_SYSTEM
 */
int netif_has_addr(const struct addr *a, int index, struct netif_hit *ret,
                   struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Add the address to a link as /32 or /128
 *
 * An IPv6 address is added without duplicate address detection. It is marked as deprecated, so that
 * the node does not choose it as the source address of its own connections.
 *
 * \param[in] label  the complete IPv4 label, such as "eth0:vip"; nullptr: none
 *
 * \return 0, even if the link already has the address; -ERR_SYSTEM
 */
int netif_add_addr(const struct addr *a, int index, const char *label,
                   struct err *e) OCF_MUST_CHECK;

/*! \brief Remove the address, with any prefix length, from all links. Returns 0 or -ERR_SYSTEM. */
int netif_del_addr(const struct addr *a, struct err *e) OCF_MUST_CHECK;

#endif
