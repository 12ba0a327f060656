/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_IPSEC_DAEMON_H
#define OCF_AWS_IPSEC_DAEMON_H

#include "base/address.h"
#include "base/deadline.h"
#include "base/error.h"

constexpr int CONNECTION_NAME_MAX = 129;

/*
 * The IPsec connection that a resource supervises. With strongSwan, the resource supervises one
 * child (CHILD_SA) of the connection. With Libreswan, it supervises every pair of local and remote
 * subnets; Libreswan names these parts of the connection NAME/1x1, NAME/1x2 and so on.
 */
struct connection {
    const struct ipsec_daemon *daemon; /* set by ipsec_find_connection() */
    const char *name;
    char child[CONNECTION_NAME_MAX]; /* strongSwan only */
};

enum ipsec_change { IPSEC_INITIATE, IPSEC_TERMINATE };

/*
 * The commands that control an IPsec daemon. The commands affect only the supervised connection or
 * child, and never change the daemon's configuration.
 */
struct ipsec_daemon {
    /*!
     * Check that the connection has all its IPsec SAs. Returns 0, or an error that names the child
     * or part whose SA is missing.
     */
    int (*check)(const struct connection *c, struct deadline d, struct err *e);

    /*!
     * Initiate the missing IPsec SAs or terminate the existing SAs, and wait for the result. If
     * \p target is not nullptr, Libreswan changes only the SAs that carry traffic to that address.
     * Returns 0 or an error.
     */
    int (*change)(const struct connection *c, enum ipsec_change change, const struct addr *target,
                  struct deadline d, struct err *e);
};

extern const struct ipsec_daemon ipsec_strongswan;
extern const struct ipsec_daemon ipsec_libreswan;

/*!
 * \brief Find out which daemon runs on this node, and look up the connection there
 *
 * \param[in,out] c  the function sets c->daemon. If a strongSwan connection has no child named
 *                   c->child, the function sets c->child to the connection's first child
 *
 * \return 0; -ERR_PARAM_LOCAL if the daemon does not know the connection; -ERR_CONFLICT if no
 *         daemon answers; -ERR_CANCELLED
 */
int ipsec_find_connection(struct connection *c, struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
