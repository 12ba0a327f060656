/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DATABASE_H
#define OCF_AWS_DATABASE_H

#include "cluster/cib.h"
#include "findings/finding.h"

/*
 * For the files database*.c only. Each node asks its own PostgreSQL. What must be compared with
 * other nodes, it reports as findings with the id "fact":
 *
 *   kind              name          value                  other values
 *   database-role     role          "active" or "standby"
 *   database-replay   position      where replay stands    seen: since when
 *   database-times    changed       the last edit or load  edited: of the access rules; loaded
 *   database-address  an address of the node
 *   database-setting  the setting   "" for the default     next: the value after a restart
 *   database-rule     FILE:LINE     a hash of the rule     type, method; host: if it is for one
 *   database-loss     tables        some unlogged tables   in: their database; count: of all
 *   database-loss     slot          a logical slot
 *   database-loss     end                                  error: why the list is incomplete
 */

#define DATABASE_PROGRAM "/usr/libexec/ocf-aws/postgresql"
constexpr int DATABASE_LIMIT_MS = 5000;
constexpr int DATABASE_COLUMNS = 6;

/* A standby replays only while none of these is lower than on the active node. */
#define DATABASE_LIMITS                                                                            \
    "max_connections|max_worker_processes|max_wal_senders|"                                        \
    "max_prepared_transactions|max_locks_per_transaction"

/* Without one of these, a crash or a failover can lose a commit. */
#define DATABASE_GUARDS "synchronous_commit|fsync|full_page_writes"

struct database {
    const struct cib *cib;
    const struct xml_node *resource;
    const char *node;
    struct deadline deadline;
};

/*! \brief Append the rows of a query, with tabs between the columns. Returns 0 or an error. */
int database_query(const struct cib *c, const struct xml_node *r, const char *query,
                   struct deadline d, struct buf *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief The same in the database \p name, instead of the one that the agent uses. */
int database_query_in(const struct cib *c, const struct xml_node *r, const char *name,
                      const char *query, struct deadline d, struct buf *ret,
                      struct err *e) OCF_MUST_CHECK;

/*! \brief Cut the next row from such an answer. Missing columns are "". False at the end. */
bool database_next_row(char **rest, const char *ret[DATABASE_COLUMNS]);

/*! \brief Check connections, replay and free space. Returns false if the database does not say. */
bool database_state_check(const struct database *db, const struct findings *before,
                          struct findings *ret);

/*! \brief Report a stray, and what rewinds have saved. The database need not run. */
void database_timelines_check(const struct database *db, struct findings *ret);

/*! \brief Report errors in the configuration files, and list settings and access rules. */
void database_facts_list(const struct database *db, struct findings *ret);

/*! \brief List the unlogged tables that have data, and the logical slots. */
void database_losses_list(const struct database *db, struct findings *ret);

/*! \brief Copy that list from an earlier result. */
void database_losses_keep(const struct findings *before, struct findings *ret);

/*! \brief Return the first fact of a kind, with this name unless it is NULL; or NULL. */
const struct finding *database_fact(const struct findings *facts, const char *kind,
                                    const char *name);

/*! \brief Whether a finding is a fact of a kind. */
bool database_is_fact(const struct finding *f, const char *kind);

#endif
