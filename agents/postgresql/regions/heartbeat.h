/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_REGIONS_HEARTBEAT_H
#define OCF_AWS_POSTGRESQL_REGIONS_HEARTBEAT_H

#include "regions/region.h"
#include "server/sql.h"

/*
 * The table ocf_aws.heartbeat, whose one row the active database writes:
 *
 *   time          A copy with this time has all earlier commits.
 *   granted       The epoch.
 *   acknowledged  A position that no failover inside the active region gives up.
 *   certain       The last time at which all nodes of the other region replicated, and so had not
 *                 taken over.
 *
 * A restored dump can drop or replace the table, and that of version 0.3.0 can have several rows
 * and lacks `certain`. The writer repairs it, and no reader relies on its form.
 */

/* The time of the last commit. Nothing writes the row while its region is in maintenance mode. */
#define HEARTBEAT_WRITTEN                                                                          \
    "greatest(time, floor(extract(epoch FROM pg_last_xact_replay_timestamp())))"

/*!
 * \brief Select expressions of the row's columns, which are zeros if the table cannot be read
 *
 * \param[in] remote  as for sql_query()
 */
int heartbeat_select(const struct server *s, const char *remote, const char *expressions,
                     struct rows **ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Return a value of the first row as a number, or 0. */
uint64_t heartbeat_number(const struct rows *rows, size_t column);

int heartbeat_create(struct site *s) OCF_MUST_CHECK;

/*
 * A passive region knows only the addresses of the other one. The active database therefore has
 * "ADDRESS REGION VPC" of its node as the comment of the table.
 */

/*! \brief Write the comment after each grant, and once an hour, because a dump can replace it. */
void heartbeat_note_place(struct site *s, uint64_t epoch);

/*! \brief Append "REGION VPC" of the other region, if the copy has that. */
void heartbeat_remote_place(struct site *s, struct buf *ret);

/* These are effects. */
int heartbeat_write(struct site *s, uint64_t epoch, enum copies *ret);
bool heartbeat_has_remote_copy(struct site *s);
struct copy_view heartbeat_read_copy(struct site *s);

#endif
