/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_PING_H
#define OCF_AWS_PING_H

#include "base/address.h"
#include "base/deadline.h"
#include "base/error.h"

/*
 * Find out whether other hosts answer, without running the ping program.
 *
 * Source: RFC 792 (ICMP), RFC 4443 (ICMPv6), raw(7).
 */

/* The time that ping_all() takes if a host does not answer. */
constexpr int PING_MS = 1200;

enum ping_method {
    PING_ICMP = 1, /* ICMP or ICMPv6 echo requests, which need CAP_NET_RAW */
    PING_TCP = 2,  /* a TCP connection; a refused connection also counts as an answer */
};

struct ping {
    struct addr to;
    struct addr from; /* the source address; with family 0, the kernel chooses one */
    unsigned methods; /* PING_ICMP, PING_TCP or both; with 0, nothing is sent */
    uint16_t port;    /* the destination port for PING_TCP */
    uint16_t size;    /* number of data bytes in an echo request, as for "ping -s" */
    /* ping_all() sets the following members. */
    unsigned answered; /* the method that got an answer, or 0 */
    int error;         /* an errno if a socket could not be opened or bound, or 0 */
};

/*!
 * \brief Ping all hosts at the same time, and return as soon as all have answered
 *
 * Each host gets up to three echo requests. If both methods are allowed, TCP is tried only after
 * the first echo request has gone unanswered.
 *
 * \param[in] d  must use clock_system
 *
 * \return 0, even if no host answers; -ERR_DEADLINE if less than PING_MS is left; -ERR_CANCELLED;
 *         -ERR_SYSTEM
 */
int ping_all(struct ping *pings, size_t n, struct deadline d, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Find the source address that this host uses on its default route. No packet is sent
 *
 * \return false if this host has no default route for the address family
 */
bool ping_default_source(int family, struct addr *ret) OCF_MUST_CHECK;

#endif
