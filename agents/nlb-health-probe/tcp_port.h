/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_TCP_PORT_H
#define OCF_AWS_TCP_PORT_H

#include "base/address.h"
#include "base/deadline.h"
#include "base/error.h"

/* Opens TCP ports on this host, and checks that they answer. */

#define TCP_PORT_TEXT_MAX (ADDR_TEXT_MAX + 8)

/* An address and a port to listen on. */
struct tcp_port {
    struct addr address; /* family 0 stands for all IPv4 and IPv6 addresses */
    uint16_t port;
};

/*! \brief Format \p t, e.g. as "[2001:db8::1]:5432" or "*:5432", and return \p out. */
const char *tcp_port_text(const struct tcp_port *t, char out[TCP_PORT_TEXT_MAX]);

/* Call tcp_port_text() with a buffer that lasts until the end of the enclosing block. */
#define TCP_PORT_TEXT(t) tcp_port_text((t), (char[TCP_PORT_TEXT_MAX]){""})

/*!
 * \brief Open a listening socket
 *
 * \param[out] ret_fd  a non-blocking socket, or -1; the caller closes it even after a failure
 *
 * \return 0; -ERR_PARAM_LOCAL if this host does not have the address; -ERR_SYSTEM, for example if
 *         the port is in use (the message names the process that uses it, if ss shows it)
 */
int tcp_port_listen(const struct tcp_port *t, int *ret_fd, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Send a health check to the port, and check the answer
 *
 * A TCP health check succeeds when the listener closes the connection. An open connection does not
 * prove that the listener works, because the kernel accepts connections even if the listener hangs.
 *
 * \param[in] path  URL path that must return status 200, or nullptr for a TCP health check
 *
 * \return 0; -ERR_CONNECT; -ERR_TIMEOUT; -ERR_CANCELLED; -ERR_SERVICE for an HTTP status other than
 *         200; -ERR_SYSTEM
 */
int tcp_port_check(const struct tcp_port *t, const char *path, struct deadline d,
                   struct err *e) OCF_MUST_CHECK;

#endif
