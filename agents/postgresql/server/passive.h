/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_PASSIVE_H
#define OCF_AWS_POSTGRESQL_PASSIVE_H

#include "server/replication.h"

/*
 * The server of a passive node in one of two regions. It accepts no client. Its source is on its
 * command line, and it can connect only while it has the password; see replica_renew_password().
 */

/* A copy has this name at its source, followed by its own address. */
#define PASSIVE_NAME_PREFIX "copy@"

/*! \brief Write the pg_hba.conf of such a server. It has only the rules for the cluster. */
int passive_write_rules(const struct replica *r, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Add the database's own rules to that file, where they match no connection
 *
 * The running copy then shows their errors, which would fail a takeover.
 */
int passive_show_rules(const struct replica *r, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Start the copy, and give it some seconds to open
 *
 * \param[in] source  an address, or nullptr
 * \param[in] end     unless it is none, the copy stays on this timeline and tells others this end
 */
int passive_start(const struct replica *r, const char *own_address, const char *source,
                  struct position end, struct err *e) OCF_MUST_CHECK;

/* How the server was started last. */
struct last_start {
    bool was_passive;
    bool has_other_password; /* an earlier version has given it one that is never withdrawn */
    char source[64];         /* "" if it has none */
};

int passive_read_start(const struct replica *r, struct last_start *ret,
                       struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Tell a copy to stop whose directory was moved away, because it would keep the port
 *
 * \return whether there is none
 */
bool passive_end_moved(const struct server *s);

/*! \brief Start a standby that nobody can reach, and return whether it opens soon. */
bool passive_opens(const struct replica *r, struct position end);

/*! \brief Promote stopped data that ends at \p end, without anybody reaching it, and stop it. */
int passive_complete_recovery(const struct replica *r, struct position end,
                              struct err *e) OCF_MUST_CHECK;

#endif
