/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_SQL_H
#define OCF_AWS_POSTGRESQL_SQL_H

#include "server/owner.h"

/* Queries through libpq, as the owner. */

struct rows;

#define OCF_ROWS OCF_CLEANUP(rows_done)

void rows_done(struct rows **rows);

size_t rows_count(const struct rows *rows);

/*! \brief Return a value as text; "" for NULL or a row that does not exist. */
const char *rows_get(const struct rows *rows, size_t row, size_t column);

bool rows_is_true(const struct rows *rows, size_t row, size_t column);

/*!
 * \brief Run a query that may be repeated
 *
 * \param[in] remote  a connection string without a database; nullptr for the server of this node
 * \param[out] ret    may be nullptr
 *
 * \return 0; -ERR_TIMEOUT if the server has not answered by the deadline; -ERR_CONNECT if it
 *         cannot be reached or refuses each login; -ERR_REJECTED if the query has failed
 */
int sql_query(const struct server *s, const char *remote, const char *query, struct rows **ret,
              struct err *e) OCF_MUST_CHECK;

struct session;

#define OCF_SESSION OCF_CLEANUP(sql_close)

/*! \brief Log in as sql_query() does, to a database of this name unless that is nullptr. */
int sql_open(const struct server *s, const char *remote, const char *database, struct session **ret,
             struct err *e) OCF_MUST_CHECK;

/*! \brief Run one statement. \p ret may be nullptr. After a timeout the session is of no use. */
int sql_ask(struct session *session, const char *query, struct deadline d, struct rows **ret,
            struct err *e) OCF_MUST_CHECK;

void sql_close(struct session **session);

/*! \brief Append an option with any value to a connection string. */
void sql_add_option(struct buf *conninfo, const char *name, const char *value);

/*! \brief Run statements, up to nullptr, in one session with the database postgres of this node. */
int sql_run(const struct server *s, const char *const statements[], struct err *e) OCF_MUST_CHECK;

enum sql_presence {
    SQL_SILENT,
    SQL_CLOSED, /* it is starting or stopping */
    SQL_OPEN,   /* it accepts connections, if only to refuse the login */
};

/*! \brief Knock at the server of another node, for a few seconds at most. */
enum sql_presence sql_ping(const struct server *s, const char *address);

/*! \brief Append the salted hash of SCRAM for a password. It needs no quotes in a literal. */
int sql_hash_password(const char *password, struct buf *ret, struct err *e) OCF_MUST_CHECK;

#endif
