/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_LOOK_H
#define OCF_AWS_POSTGRESQL_LOOK_H

#include "server/wal.h"

/* Ask the running server. None of this reads its configuration, or starts a program. */

struct look {
    struct server_view view;
    bool is_recovering;                 /* it is not open, because it replays its WAL */
    uint64_t work;                      /* of that recovery; see processes_work() */
    bool may_idle;                      /* it may be waiting for the active database */
    char segment[SEGMENT_NAME_LEN + 1]; /* that it replays; "" if not known */
    struct err refusal;                 /* why a server that is ready has not answered the query */
};

/*!
 * \brief Look at the server
 *
 * \param[in] names  of the members, for view.standbys
 *
 * \return 0, also if it refuses the login; an error if it hangs or is shutting down. Even then
 *         view.role is set.
 */
int server_look(const struct server *s, const char *const names[], size_t n_names, struct look *ret,
                struct err *e) OCF_MUST_CHECK;

#endif
