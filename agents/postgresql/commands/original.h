/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_ORIGINAL_H
#define OCF_AWS_POSTGRESQL_COMMANDS_ORIGINAL_H

#include "commands/host.h"

/* A database that exists outside the cluster. Nothing here changes it. */

#define IMPORT_PROGRAM "/usr/libexec/ocf-aws/import"

struct original {
    struct server server;      /* its directory has no links */
    const char *configuration; /* the path of postgresql.conf */
    const char *rules;         /* pg_hba.conf with what it includes */
    const char *identities;    /* the same for pg_ident.conf; nullptr if that does not exist */
    const char *admitted;      /* the networks for which a copy needs a rule */
    const char *notes;         /* lines for the operator */
};

/*! \brief Return an absolute path without links. The path need not exist. */
const char *real_path(struct host *h, const char *path);

/*! \brief Return the major version of a data directory, or refuse what is none. */
const char *original_version(struct host *h, const char *path);

/*! \brief Whether a directory has the programs of a major version. */
bool programs_have_version(struct host *h, const char *programs, const char *version);

/*! \brief Make the refusals of an import that need no stopped database. */
struct original original_examine(struct host *h, const char *path);

bool original_is_running(const struct original *o);

const char *original_setting(struct host *h, const struct original *o, const char *name);

/*! \brief Return a configuration file, with the files that it includes. */
const char *original_file(struct host *h, const char *path);

/*! \brief Whether each local user could reach a socket of the original. */
bool original_has_public_socket(struct host *h, const struct original *o);

/*!
 * \brief Run a program as postgres, and set \p ret to its whole output without the last line break
 *
 * \return whether it succeeds
 */
bool original_try(struct host *h, const char *const argv[], const char **ret) OCF_MUST_CHECK;

/*! \brief Return that output; or print it, and end the program, if the program fails. */
const char *original_run(struct host *h, const char *const argv[]);

#endif
