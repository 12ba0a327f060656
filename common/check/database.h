/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_DATABASE_H
#define OCF_AWS_DATABASE_H

#include "cluster/cib.h"
#include "findings/finding.h"

/*
 * Each node checks its own PostgreSQL, with `postgresql check` (agents/postgresql/checks). That
 * reads this request, and prints <ocf-aws-findings>:
 *
 *   <check resource="ID" node="NAME" due="0|1" ms="TIME LIMIT"> PREVIOUS FINDINGS <cib/> </check>
 *
 * What must be compared with other nodes, it reports as findings with the id "fact":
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

/* A standby replays only while none of these is lower than on the active node. */
#define DATABASE_LIMITS                                                                            \
    "max_connections|max_worker_processes|max_wal_senders|"                                        \
    "max_prepared_transactions|max_locks_per_transaction"

/* Without one of these, a crash or a failover can lose a commit. */
#define DATABASE_GUARDS "synchronous_commit|fsync|full_page_writes"

/*! \brief Return the host or the directory of the socket that the agent of a resource uses. */
const char *database_host(const struct cib *c, const struct xml_node *r);

/*! \brief Return the first fact of a kind, with this name unless it is NULL; or NULL. */
const struct finding *database_fact(const struct findings *facts, const char *kind,
                                    const char *name);

/*! \brief Whether a finding is a fact of a kind. */
bool database_is_fact(const struct finding *f, const char *kind);

#endif
