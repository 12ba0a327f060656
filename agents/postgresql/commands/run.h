/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_RUN_H
#define OCF_AWS_POSTGRESQL_COMMANDS_RUN_H

#include "commands/host.h"

/* Programs, locks and the files of root. A failure ends the program, unless it is returned. */

#define ARGV(...) ((const char *const[]){__VA_ARGS__, nullptr})

/*! \brief Run a program as root, and return its output without the last line breaks. */
const char *run(struct host *h, const char *const argv[]);

/*! \brief As run(), but return nullptr after a failure, with the error in h->e. */
const char *try_run(struct host *h, const char *const argv[]);

/*! \brief As run(), as the user postgres and in the locale C. */
const char *run_as_owner(struct host *h, const char *const argv[]);

/*! \brief Run a program as the user postgres, and show its output. Returns whether it succeeds. */
bool run_shown(struct host *h, const char *const argv[]) OCF_MUST_CHECK;

#define RUN(h, ...)          run((h), ARGV(__VA_ARGS__))
#define TRY_RUN(h, ...)      try_run((h), ARGV(__VA_ARGS__))
#define RUN_AS_OWNER(h, ...) run_as_owner((h), ARGV(__VA_ARGS__))

/*! \brief Keep other commands for the database off this node until the program ends. */
void run_alone(struct host *h);

/*! \brief Remove a file of root if it exists, so that it stays removed after a power loss. */
void root_remove(struct host *h, const char *path);

/*!
 * \brief Print a line every ten seconds until progress_end(), with the growth of file systems
 *
 * \param[in] places  existing paths, up to nullptr; with none, the line has only the time
 * \param[in] bytes   the expected growth
 */
void progress_begin(const char *const places[], uint64_t bytes);

void progress_end(void);

#endif
