/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LISTENERS_H
#define OCF_AWS_LISTENERS_H

#include "base/address.h"
#include "base/error.h"

struct listener {
    struct addr address; /* all zeros for any address; IPv4 on an IPv6 socket is given as IPv4 */
    uint16_t port;
    uint64_t inode;
    uint32_t backlog; /* the number of connections that wait to be accepted */
};

constexpr int LISTENERS_ANY_PORT = 0;

/* The listening TCP sockets of one port, or of all. */
struct listeners {
    uint16_t port;
    struct listener *items;
    size_t n;
};

/*! \brief Find the sockets of a port. Returns 0 or -ERR_SYSTEM. Free with listeners_done(). */
int listeners_find(uint16_t port, struct listeners *ret, struct err *e) OCF_MUST_CHECK;

void listeners_done(struct listeners *l);

#define OCF_LISTENERS OCF_CLEANUP(listeners_done)

/*! \brief Whether a socket listens on all addresses. */
bool listener_is_wildcard(const struct listener *l);

/*! \brief Whether a process is seen to have one of the sockets open. */
bool listeners_are_held_by(const struct listeners *l, uint64_t pid);

#endif
