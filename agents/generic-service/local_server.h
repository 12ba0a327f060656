/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_LOCAL_SERVER_H
#define OCF_AWS_LOCAL_SERVER_H

#include "base/address.h"
#include "base/deadline.h"
#include "base/listeners.h"

/*
 * Ask a server on this node. A connection never leaves the node, or a standby would get the answer
 * of the active node through a virtual address. If the node lacks the address, or a URL has a host
 * name, the connection goes to 127.0.0.1 and, if that is refused, to ::1.
 */
struct local_server {
    struct addr address; /* family 0 if none is given */
    uint16_t port;
    const char *url; /* nullptr: only connect */
};

/*! \brief Parse check_port. Returns 0 or -ERR_PARAM. */
int local_server_of_port(const char *text, struct local_server *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Parse check_url, which must outlive \p ret. Returns 0 or -ERR_PARAM. */
int local_server_of_url(const char *url, struct local_server *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Find the sockets that a check can reach. Returns and frees as listeners_find(). */
int local_server_listeners(const struct local_server *s, struct listeners *ret,
                           struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Connect to the server, and get its URL if it has one
 *
 * \return 0; -ERR_SERVICE: the server refuses or answers with an error; -ERR_DEADLINE: it does not
 *         answer; -ERR_SYSTEM; -ERR_CANCELLED
 */
int local_server_ask(const struct local_server *s, struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
