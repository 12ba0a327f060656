/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_COMMAND_H
#define OCF_AWS_COMMAND_H

#include "base/deadline.h"
#include "base/error.h"
#include "keeper.h"

/* A shell command line of the user. Messages never show it, because it may contain a password. */
struct command {
    const char *resource;
    const char *name; /* of the parameter, such as "start" */
    const char *line;
    const char *user;
    bool is_logged;               /* the output goes to syslog */
    struct keeper_report *report; /* set by command_run(), freed by command_done() */
};

/*! \brief Check that a user exists on this node. Returns 0 or -ERR_PARAM_LOCAL. */
int command_check_user(const char *user, struct err *e) OCF_MUST_CHECK;

/*!
 * \brief Run a command below a keeper, and wait until the shell exits
 *
 * No process is ended, not even at the deadline: see command_kill().
 *
 * \return 0 for the exit code 0. -ERR_SERVICE for any other end, and -ERR_DEADLINE, both with the
 *         last line of output in \p e. -ERR_PARAM_LOCAL or -ERR_SYSTEM if the command cannot be
 *         run. -ERR_CANCELLED
 */
int command_run(struct command *c, struct deadline d, struct err *e) OCF_MUST_CHECK;

/*! \brief Append the last line that the command or its daemons have printed so far to \p e. */
void command_add_last_line(const struct command *c, struct err *e);

/*! \brief Kill the remaining processes of a command. A failure is only logged. */
void command_kill(const struct command *c, struct deadline d);

void command_done(struct command *c);

#define OCF_COMMAND OCF_CLEANUP(command_done)

#endif
