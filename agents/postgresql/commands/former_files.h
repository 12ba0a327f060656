/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_FORMER_FILES_H
#define OCF_AWS_POSTGRESQL_COMMANDS_FORMER_FILES_H

#include "commands/host.h"

/*
 * The files that versions up to 0.4.0 have kept on a node. The data and the root volume may be of
 * different versions after a restore, so each part is judged by itself.
 */

/* By this file, Corosync has run `postgresql rejoin` before its start. */
#define FORMER_DROP_IN "/etc/systemd/system/corosync.service.d/postgresql.conf"

/*! \brief Read the settings, or else those in FORMER_SCRIPT. Returns false if there are neither. */
bool former_read_settings(struct host *h);

/*! \brief Whether files of an earlier version are left, or node.conf has the form of one. */
bool former_files_exist(struct host *h);

/*!
 * \brief Give the files their present form, and let a running server read them
 *
 * That server's source and its waiting are then in the agent's file below /run.
 */
void former_files_convert(struct host *h);

#endif
