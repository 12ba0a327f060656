/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_KEEPER_H
#define OCF_AWS_KEEPER_H

#include "base/macros.h"

#include <stdatomic.h>

/*
 * A keeper is this program, executed again with the name KEEPER_NAME. It runs one command, and
 * lives until the last descendant of the command has ended. It has two jobs:
 *
 * - It adopts the orphans among these processes, so that a daemon remains its descendant after a
 *   double fork, setsid() or a change of user. processes.h relies on that.
 * - It reads their output, so that a daemon can write to stdout after the action has ended.
 *
 * Its input is in the environment: the variables below, and USER. Its command line has neither the
 * command nor the resource, so that `pgrep -f` and `pkill -f` in a script do not match it.
 *
 * Keepers survive an upgrade. Never change KEEPER_NAME.
 */
#define KEEPER_NAME    "ocf-aws-keeper"
#define KEEPER_COMMAND "OCF_AWS_COMMAND"    /* the shell command line */
#define KEEPER_SYSLOG  "OCF_AWS_SYSLOG_TAG" /* if set, the output goes to syslog with this tag */

constexpr int KEEPER_LINE_MAX = 256;

/* The keeper's stdin is a file with this content, which the agent and the keeper both map. */
struct keeper_report {
    atomic_bool has_ended;           /* the command has ended, and the next two members are set */
    int status;                      /* as from waitpid() */
    bool has_left_processes;         /* descendants of the command were still running */
    atomic_bool has_lost_daemon;     /* all descendants have ended, and one of them has failed */
    char last_line[KEEPER_LINE_MAX]; /* the beginning of the last line that was not blank */
};

/*! \brief The main function of a keeper. */
int keeper_main(void);

#endif
