/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_ROLE_H
#define OCF_AWS_POSTGRESQL_ROLE_H

#include "server/replication.h"

/* The role with which the nodes replicate. It can read all files of the database. */

/* pg_rewind and the comparison of two databases need these rights. */
#define ROLE_RIGHTS                                                                                \
    "GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), "   \
    "pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean) "               \
    "TO " REPLICATION_ROLE "; GRANT CONNECT ON DATABASE postgres TO " REPLICATION_ROLE             \
    "; GRANT pg_checkpoint TO " REPLICATION_ROLE

/*! \brief Fail with -ERR_CONFLICT if the running server has given the role to others. */
int role_require_no_members(const struct server *s, struct err *e) OCF_MUST_CHECK;

/*! \brief Create the role unless it exists, and give it its rights and a password. */
int role_equip(const struct server *s, const char *password, struct err *e) OCF_MUST_CHECK;

/*! \brief Fail unless the role can do at an address what a standby and a rewind need. */
int role_check(const struct replica *r, const char *address, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Log in at an address
 *
 * \param[in] password  nullptr for the one in the node's file pgpass
 * \param[in] options   further ones for the connection string, or ""
 */
int role_log_in(const struct replica *r, const char *address, const char *password,
                const char *options, struct err *e) OCF_MUST_CHECK;

/*! \brief Write the node's file pgpass. */
int role_store_password(const struct replica *r, const char *password,
                        struct err *e) OCF_MUST_CHECK;

/*! \brief Whether that file has a password. */
bool role_has_stored(const struct replica *r, const char *password);

#endif
