/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_LIFE_H
#define OCF_AWS_POSTGRESQL_LIFE_H

#include "server/processes.h"

/* Start a server, wait for its recovery, and stop it. */

/* A recovery has failed if it makes no progress for this long. */
constexpr uint64_t RECOVERY_STALL_MS = 300 * MS_PER_S;

/*!
 * \brief Remove the lock files of a server that has no process; fails if it has one
 *
 * PostgreSQL would not start if any process of its user had the pid in one of these files.
 */
int server_remove_stale_locks(const struct server *s, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Start the server, and return when its recovery runs or it is open
 *
 * \param[in] options  further arguments of postgres, up to nullptr
 */
int server_launch(const struct server *s, const char *const options[],
                  struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Wait until \p is_done says so; or, if that is nullptr, until the server is open
 *
 * \return 0; -ERR_DEADLINE if the recovery still makes progress at the deadline; another error if
 * it has stalled or ended
 */
int server_await(const struct server *s, bool (*is_done)(const struct server *s),
                 struct err *e) OCF_MUST_CHECK;

/*! \brief End all processes, as gently as the deadline allows. Fails only if one is left. */
int server_shut_down(const struct server *s, struct err *e) OCF_MUST_CHECK;

/*! \brief Send a signal to the postmaster, if there is one. */
void server_signal(const struct server *s, int number);

#endif
