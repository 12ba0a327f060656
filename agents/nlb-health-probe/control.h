/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_CONTROL_H
#define OCF_AWS_CONTROL_H

#include "base/deadline.h"
#include "base/error.h"

#include <sys/socket.h>

/*
 * The control protocol between the agent and its listener. Each connection to the listener's unix
 * socket (SOCK_SEQPACKET) carries one request and one answer.
 *
 * The name of the socket is in the abstract namespace, which has no permissions: any user of the
 * host can connect to the socket, or bind the name while it is unused. So the agent and the
 * listener each check the uid of their peer.
 *
 * We do not use libqb's IPC, because its server allocates files and buffers before it checks the
 * client, and the client sets the size of the buffers.
 *
 * Source: unix(7), "Abstract sockets" and SO_PEERCRED.
 */

/*
 * The listener may have been started by another version of the agent. So the format of the request
 * must never change, and the answer has a version number.
 */
constexpr unsigned CONTROL_MAGIC = 0x70726231U; /* value of the first field of each request */

/* Version of the answer. Increase the version if struct control_status changes. */
constexpr unsigned CONTROL_VERSION = 1U;

constexpr int CONTROL_NAME_MAX = 108; /* size of sun_path in struct sockaddr_un */

/*
 * File mode of the control socket. The mode has no effect on access. When the agent searches /proc
 * for the listener, it recognizes a control socket by this mode.
 */
constexpr int CONTROL_MODE = 0600;

enum control_command { CONTROL_STATUS = 1, CONTROL_DRAIN };

struct control_request {
    uint32_t magic;
    uint32_t command;
};

/*
 * The answer to a request. The counters start at 0 when the listener starts. A connection from this
 * host does not count as a health check.
 */
struct control_status {
    uint32_t version;
    uint32_t draining;
    uint64_t accepted; /* number of all connections */
    uint64_t own;      /* number of connections from this host */
    uint64_t checks;   /* number of successful health checks */
    uint64_t refused;  /* number of HTTP requests answered with a status other than 200 */
    uint64_t dropped;  /* number of connections closed without an answer */
    uint64_t open;     /* number of connections that are open now */
    /* Time since the last health check, or since the listener's start if there was none. */
    uint64_t since_last_check_ms;
    uint64_t draining_ms; /* time since the listener began to drain, or 0 */
};

/*!
 * \brief Open a control socket and bind it to \p name. The listener process calls listen() later
 *
 * \param[in]  name    a path, or '@' followed by a name in the abstract namespace
 * \param[out] ret_fd  the socket, or -1; the caller closes the socket even after a failure
 *
 * \return 0; -ERR_SYSTEM, for example if another process has bound the name
 */
int control_bind(const char *name, int *ret_fd, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Connect to a control socket without blocking, and check that the calling user owns it
 *
 * \return the descriptor; -1 if no process listens, the listening process belongs to another user,
 *         or the backlog of the socket is full
 */
int control_connect(const char *name);

/*!
 * \brief Send a command to the listener, which answers with its counters
 *
 * \param[in]  fd   a connection from control_connect(); each connection carries only one command
 * \param[out] ret  the counters. They are all 0 if the listener uses another CONTROL_VERSION. Such
 *                  a listener still executes the command
 *
 * \return 0; -ERR_CONNECT; -ERR_TIMEOUT; -ERR_CANCELLED; -ERR_SYSTEM
 */
int control_ask(int fd, enum control_command command, struct deadline d, struct control_status *ret,
                struct err *e) OCF_MUST_CHECK;

/*! \brief Return the credentials of a connection's peer. The uid is -1 if they are unknown. */
struct ucred control_peer(int fd);

/*! \brief Read a request from the agent, and return its command, or 0 if the request is invalid. */
uint32_t control_read_request(int fd);

#endif
