/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_IPSEC_DAEMON_H
#define OCF_AWS_IPSEC_DAEMON_H

#include "base/address.h"
#include "base/deadline.h"
#include "base/error.h"

#define CONNECTION_NAME_MAX 129

/*
 * The part of a connection that a resource supervises. With strongSwan, this is one child. With
 * Libreswan, it is all combinations of the subnets of the connection; the daemon has a connection
 * NAME/1x1 for each.
 */
struct connection {
    const struct ipsec_daemon *daemon; /* set by ipsec_find_connection() */
    const char *name;
    char child[CONNECTION_NAME_MAX]; /* strongSwan only */
};

/*
 * The commands that control an IPsec daemon. They touch neither other connections and children nor
 * the configuration of the daemon.
 */
struct ipsec_daemon {
    /*!
     * Check that the connection has all its IPsec SAs. Returns 0, or an error that names a missing
     * one.
     */
    int (*check)(const struct connection *c, struct deadline d, struct err *e);

    /*! Initiate each part that has no IPsec SA, and wait for it. Returns 0 or an error. */
    int (*up)(const struct connection *c, struct deadline d, struct err *e);

    /*!
     * Delete the IPsec SAs; with \p target, only those that lead to this address. Returns 0 or an
     * error.
     */
    int (*down)(const struct connection *c, const struct addr *target, struct deadline d,
                struct err *e);
};

extern const struct ipsec_daemon ipsec_strongswan;
extern const struct ipsec_daemon ipsec_libreswan;

/*!
 * \brief Find the daemon that runs on this node, and the connection in it
 *
 * \param[in,out] c  the function sets the daemon. If the connection does not have the child, its
 *                   first child replaces it
 *
 * \return 0; -ERR_PARAM_LOCAL if the daemon does not know the connection; -ERR_CONFLICT if no
 *         daemon answers; -ERR_CANCELLED
 */
int ipsec_find_connection(struct connection *c, struct deadline d, struct err *e) OCF_MUST_CHECK;

#endif
