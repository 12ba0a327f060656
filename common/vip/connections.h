/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CONNECTIONS_H
#define OCF_AWS_CONNECTIONS_H

#include "base/buffer.h"
#include "ocf/param.h"

/* Sets of TCP connections, and their text form. */

constexpr int CONNECTIONS_MAX = 50000;

/* One end of a connection, in network byte order. An IPv4 address is mapped, as ::ffff:a.b.c.d. */
struct connection_end {
    uint8_t ip[16];
    uint8_t port[2];
};

struct connection {
    struct connection_end local;
    struct connection_end peer;
};

/* A zeroed struct is an empty set. */
struct connections {
    struct connection *items; /* sorted, without duplicates */
    size_t n;
};

/* The addresses of this host at which the clients of a resource arrive. */
struct client_addresses {
    struct param_addresses local;
    /* AWS translates a public address to the only one of `local`, which differs between nodes. */
    bool is_translated;
};

void connections_done(struct connections *set);

#define OCF_CONNECTIONS OCF_CLEANUP(connections_done)

/*! \brief Make an endpoint from an address and a port in network byte order. */
struct connection_end connection_end(const struct addr *a, uint16_t port);

struct addr connection_address(const struct connection_end *end);

/*! \brief Restore the order of a set whose items were changed or appended. */
void connections_sort(struct connections *set);

/*! \brief Return the item that equals \p c, or nullptr. */
const struct connection *connections_find(const struct connections *set,
                                          const struct connection *c);

/*! \brief Add the items of \p more, as long as \p set has fewer than CONNECTIONS_MAX. */
void connections_merge(struct connections *set, const struct connections *more);

/*!
 * \brief Append as many items as fit into \p max characters, beginning with the item \p first
 *
 * Each item is the hexadecimal form of its struct and a comma, without the leading digits that it
 * shares with the previous item. Nodes of different versions read this text: never change it.
 *
 * \return the index of the first item that did not fit
 */
size_t connections_write(const struct connections *set, size_t first, size_t max, struct buf *ret);

/*! \brief Merge the items of such a text into \p set. The first malformed item ends the text. */
void connections_parse(const char *text, struct connections *set);

/*!
 * \brief Ask the kernel for the sockets whose peers may still wait for this host
 *
 * \param[out] ret  must be empty; may get more than CONNECTIONS_MAX items
 *
 * \return 0 or -ERR_SYSTEM
 */
int connections_list(const struct client_addresses *of, struct connections *ret,
                     struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Add the connections that this host passes on by DNAT, such as those to a container
 *
 * \param[in,out] set  is still a valid set after an error; may get more than CONNECTIONS_MAX items
 *
 * \return 0 or -ERR_SYSTEM
 */
int connections_add_dnat(const struct client_addresses *of, struct connections *set,
                         struct err *e) OCF_MUST_CHECK;

#endif
