/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_IMPORT_H
#define OCF_AWS_POSTGRESQL_COMMANDS_IMPORT_H

#include "commands/host.h"

/* Copy a database that exists outside the cluster. A failure ends the program. */

/* This file in the data directory tells from where, and when, the database was imported. */
#define IMPORT_RECORD "ocf-aws-import"

/*! \brief Make the refusals of an import= while the original may still run, and return notes. */
const char *import_check(struct host *h);

/*! \brief Copy import= into h->data, without settings that would not replicate or lose commits. */
void import_database(struct host *h);

/*! \brief Print what the operator must know about the imported database, which is running. */
void import_describe(struct host *h);

/*! \brief Refuse if the original has changed since it was copied. */
void import_require_current(struct host *h);

/*! \brief can-import PROGRAMS SOURCE NETWORKS makes the refusals of copy-data. */
void command_can_import(struct host *h, const char *const arguments[]);

/*! \brief copy-data SOURCE TARGET [NETWORKS] */
void command_copy_data(struct host *h, const char *const arguments[]);

#endif
