/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_REWIND_H
#define OCF_AWS_POSTGRESQL_REWIND_H

#include "server/replication.h"

/* Remove the records that the active database lacks from a stopped server, and keep a copy. */

/*! \brief Whether a rewind or a new copy has begun and not finished. */
bool replica_is_unusable(const struct replica *r);

int replica_set_unusable(const struct replica *r, bool is_unusable, struct err *e) OCF_MUST_CHECK;

/*! \brief Copy the segments between two positions into a directory beside the data. */
int replica_save_wal(const struct replica *r, const char *address, struct position from,
                     struct position to, struct err *e) OCF_MUST_CHECK;

/*! \brief Copy all data, with its WAL and its tablespaces, into a directory beside it. */
int replica_save_data(const struct replica *r, const char *address, struct err *e) OCF_MUST_CHECK;

/*! \brief Once pg_rewind changes the data, a signal to this process does not interrupt it. */
int replica_rewind(const struct replica *r, const char *address, struct err *e) OCF_MUST_CHECK;

#endif
