/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_SOCKET_H
#define OCF_AWS_POSTGRESQL_SOCKET_H

#include "server/replication.h"

/*
 * While a server is down, any user could take its socket or its lock file in /tmp. So these are in
 * RUN_DIRECTORY, and a link of root has the name in /tmp from each boot on.
 *
 * A node of a replicated database moves the socket in its node.conf. In postgresql.conf, the
 * setting would be copied to nodes that lack the link.
 */

#define SOCKET_SETTING "unix_socket_directories"

bool socket_has_link(const struct server *s);

/*! \brief Create the link, now and at each boot. Fails if a running server has that name. */
int socket_reserve(const struct server *s, struct err *e) OCF_MUST_CHECK;

/*! \brief Restore a reserved link that a cleaner of /tmp has removed. This starts no program. */
void socket_restore_link(const struct server *s);

/*! \brief Append the line of node.conf that moves the socket. Without that file, it is the default.
 */
int socket_setting(const struct replica *r, struct buf *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Whether socket_setting() finds a line. */
bool socket_is_moved(const struct replica *r);

/*! \brief Move the socket of a stopped server out of /tmp, and keep its other ones. */
int socket_move(const struct replica *r, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Move the socket of a stopped server that has only the link or only the setting
 *
 * These are on different volumes, of which only one may have been restored.
 */
int socket_complete_move(const struct replica *r, struct err *e) OCF_MUST_CHECK;

#endif
