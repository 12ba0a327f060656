/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_RECOVERY_H
#define OCF_AWS_POSTGRESQL_RECOVERY_H

#include "server/data.h"

/*
 * The agent decides how far a standby replays, and on which timeline. Left to its settings and to
 * an archive, PostgreSQL would end before commits that it has confirmed, or follow a stray.
 */

/* Options for each start of a standby. The command line overrides all files. */
#define NO_RECOVERY_TARGET                                                                         \
    "--recovery_target=", "--recovery_target_lsn=", "--recovery_target_name=",                     \
        "--recovery_target_time=", "--recovery_target_xid="

/* A standby that follows each new timeline without a restart. */
constexpr uint32_t ANY_TIMELINE = 0;

#define TIMELINE_OPTION(timeline)                                                                  \
    ((timeline) == ANY_TIMELINE ? "--recovery_target_timeline=latest"                              \
                                : PATH("--recovery_target_timeline=%u", (unsigned)(timeline)))

/*! \brief Choose the timeline of the server's own WAL if a start could find a foreign one. */
int recovery_choose_timeline(const struct server *s, uint32_t *ret, struct err *e) OCF_MUST_CHECK;

/*! \brief Return the timeline to which the last start has bound the server. */
uint32_t recovery_timeline(const struct server *s);

#endif
