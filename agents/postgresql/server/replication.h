/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_REPLICATION_H
#define OCF_AWS_POSTGRESQL_REPLICATION_H

#include "server/data.h"

/*
 * A standby's connection to the active database, and its promotion.
 *
 * The source and its password are in two files below /run, so that no database connects after a
 * reboot before it has been compared. The password works only for that source, and libpq reads it
 * for each connection. So a standby whose configuration cannot be reloaded is still cut off.
 */

#define RUN_DIRECTORY  "/run/postgresql"
#define SOURCE_FILE(s) PATH(RUN_DIRECTORY "/ocf-aws-%u.conf", (s)->port)

/* The server of this node, as one of several. */
struct replica {
    const struct server *server;
    const char *resource; /* for advice; ocf-aws takes it for its service */
    const char *name;
    const char *directory; /* of the files that belong to this node, and that no copy brings */
    const char *state_directory; /* of those that only two nodes and two regions have */
    bool has_far_source; /* a trial of a rewind would fetch the WAL of another region twice */
};

/*! \brief Append a connection string for the role of replication. */
void replica_conninfo(const struct replica *r, const char *address, struct buf *ret);

/*! \brief Ask the active database how far it has the timeline of \p own_end, if that exists. */
int replica_ask(const struct replica *r, const char *address, const struct control *c,
                struct position own_end, struct wal_memory **memory, struct source_view *ret,
                struct err *e) OCF_MUST_CHECK;

/*! \brief Clear view->shared if the two databases have other records at the end of what they share.
 */
int replica_compare_records(const struct replica *r, const char *address, const struct control *c,
                            struct position own_end, struct source_view *view,
                            struct err *e) OCF_MUST_CHECK;

/*! \brief Copy the history of a timeline, without which no server can be bound to it. */
int replica_fetch_history(const struct replica *r, const char *address, uint32_t timeline,
                          struct err *e) OCF_MUST_CHECK;

/*! \brief Let the standby connect to an address. \p label is one line for replica_source(). */
int replica_admit(const struct replica *r, const char *address, const char *label,
                  struct err *e) OCF_MUST_CHECK;

/*! \brief Let a standby keep the line with primary_conninfo that an earlier version has given it.
 */
int replica_keep_source(const struct replica *r, const char *setting, struct err *e) OCF_MUST_CHECK;

/*! \brief Append a connection string that works only between the next two functions. */
void replica_admitted_conninfo(const struct replica *r, const char *address, struct buf *ret);

/*! \brief Give an admitted standby the present password of its node. */
int replica_renew_password(const struct replica *r, const char *address,
                           struct err *e) OCF_MUST_CHECK;

/*! \brief Take that password away. A connection that exists goes on. */
int replica_withdraw_password(const struct replica *r, struct err *e) OCF_MUST_CHECK;

/*! \brief Append the label of the last admission, unless the standby was detached since. */
void replica_source(const struct replica *r, struct buf *ret);

/*! \brief End the standby's connection, and keep it from making another. */
int replica_detach(const struct replica *r, struct err *e) OCF_MUST_CHECK;

/*! \brief Let a detached server commit without a standby, or end that. It outlasts no reboot. */
int replica_let_commit_alone(const struct replica *r, bool is_alone, struct err *e) OCF_MUST_CHECK;

bool replica_commits_alone(const struct replica *r);

/*! \brief Fail unless a detached server takes its source and its waiting from the agent. */
int replica_check_settings(const struct replica *r, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Start a detached standby, and give a short recovery the time to end
 *
 * \param[in] timeline  to which it is bound; ANY_TIMELINE leaves that to recovery_choose_timeline()
 */
int replica_start(const struct replica *r, uint32_t timeline, struct err *e) OCF_MUST_CHECK;

/*! \brief Promote a detached standby whose WAL ends at \p end, and wait until it is open. */
int replica_promote(const struct replica *r, const struct control *c, struct position end,
                    struct err *e) OCF_MUST_CHECK;

/*! \brief Remove what the last promotion has put aside, in the background. */
void replica_tidy(const struct replica *r);

#endif
