/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_ADDRESS_H
#define OCF_AWS_ADDRESS_H

#include "base/macros.h"

#include <netinet/in.h>
#include <sys/socket.h>

/* An IPv4 or IPv6 address with a prefix length; a single address has /32 or /128. */
struct addr {
    int family; /* AF_INET or AF_INET6; 0: no address */
    union {
        struct in_addr v4;
        struct in6_addr v6;
        uint8_t bytes[16];
    } ip;
    uint8_t prefix_len;
};

constexpr int ADDR_LIST_MAX = 128; /* enough for an ENI: 50 IPv4 and 50 IPv6 addresses */

struct addr_list {
    struct addr items[ADDR_LIST_MAX];
    size_t n;
};

#define ADDR_TEXT_MAX (INET6_ADDRSTRLEN + 5)

/*!
 * \brief Parse an address like "10.1.0.10" or "2001:db8::1"
 *
 * The text must not have a prefix length or a zone id. An IPv4 address must not have leading zeros.
 */
bool addr_parse(const char *text, struct addr *ret) OCF_MUST_CHECK;

/*! \brief Parse a network like "10.1.0.0/16". The host bits must be zero. */
bool addr_parse_cidr(const char *text, struct addr *ret) OCF_MUST_CHECK;

/*! \brief Check whether family, address and prefix length are equal. */
bool addr_equal(const struct addr *a, const struct addr *b);

/*! \brief Check whether the network \p net contains the address or network \p a. */
bool addr_contains(const struct addr *net, const struct addr *a);

/*! \brief Return the length of the address in bytes, 4 or 16. */
size_t addr_len(const struct addr *a);

/*!
 * \brief Write the address without its prefix length to \p out, and return \p out
 *
 * The text is in canonical form (RFC 5952).
 */
const char *addr_text(const struct addr *a, char out[ADDR_TEXT_MAX]);

/*!
 * \brief Write the address with its prefix length to \p out, and return \p out
 *
 * EC2 writes the destination of a route in the same form: "10.1.0.10/32".
 */
const char *addr_cidr_text(const struct addr *a, char out[ADDR_TEXT_MAX]);

/* Call addr_text() or addr_cidr_text() with a buffer that lasts until the end of the block. */
#define ADDR_TEXT(a) addr_text((a), (char[ADDR_TEXT_MAX]){""})
#define CIDR_TEXT(a) addr_cidr_text((a), (char[ADDR_TEXT_MAX]){""})

/*!
 * \brief Explain why other hosts cannot send packets to an address
 *
 * \return a static text such as "a loopback address"; nullptr for an ordinary address
 *
 * Source: RFC 6890, "Special-Purpose IP Address Registries".
 */
const char *addr_unreachable(const struct addr *a);

/*! \brief Check whether one of the \p n addresses in \p items is equal to \p a. */
bool addr_is_among(const struct addr *a, const struct addr *items, size_t n);

/*! \brief Check whether one of the addresses in \p list is equal to \p a. */
bool addr_list_has(const struct addr_list *list, const struct addr *a);

#endif
