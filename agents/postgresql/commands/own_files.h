/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_OWN_FILES_H
#define OCF_AWS_POSTGRESQL_COMMANDS_OWN_FILES_H

#include "commands/host.h"

/* The files of a node that no copy of the database brings. A failure ends the program. */

#define NODE_FILE OWN_DIRECTORY "/node.conf"
/* It identifies the database that prepare has made, and the settings that it has used. */
#define PREPARED_FILE OWN_DIRECTORY "/prepared"

/*! \brief Refuse settings or a password that cannot be written into the files. */
void check_own_settings(const struct host *h);

/*! \brief Return the lines of node.conf with which commits wait and the agent has its say. */
const char *replication_settings(const struct host *h);

/*! \brief Create the directories, node.conf and pgpass of a node whose database does not run. */
void write_own_settings(struct host *h);

/*! \brief Give the node what the agent needs besides the data and its settings. */
void equip(struct host *h);

/*! \brief Write PREPARED_FILE for the data in h->data. */
void record_prepared(struct host *h);

/*! \brief Whether PREPARED_FILE exists, and has other settings or another password. */
bool is_prepared_otherwise(struct host *h);

/*! \brief Refuse data that prepare has not made with the present settings. */
void require_prepared(struct host *h);

#endif
