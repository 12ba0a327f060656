/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_COMMANDS_DIRECTORY_H
#define OCF_AWS_POSTGRESQL_COMMANDS_DIRECTORY_H

#include "commands/host.h"

/* A data directory appears and disappears by a rename. A failure ends the program. */

/* New data is built in a directory with this name or suffix. */
#define STAGING "ocf-aws-incomplete"

/*! \brief Whether a path does not exist, or is an empty directory. */
bool directory_is_empty(const char *path);

/*! \brief Return a path, or the nearest directory above it that exists. */
const char *directory_existing_part(const char *path);

/*! \brief Return the mount point of the file system that has a path, or would have it. */
const char *directory_mount_point(const char *path);

bool directory_is_renamable(const char *path);
void directory_require_renamable(const char *path);

/*! \brief Create a directory with mode 700 for postgres, or give it to postgres if it exists. */
void directory_create(struct host *h, const char *path);

/*! \brief Return the directories of the tablespaces of a data directory, up to nullptr. */
const char **directory_tablespaces(struct host *h, const char *data);

void directory_erase_tablespaces(struct host *h, const char *data);

/*! \brief Remove a data directory with its tablespaces, and first stop a server that runs there. */
void directory_erase(struct host *h, const char *data);

/*! \brief Create an empty directory in which the data for the empty \p target is built. */
const char *directory_begin(struct host *h, const char *target);

/*! \brief Write that directory to its disk, and give it the name \p target. */
void directory_finish(struct host *h, const char *target);

/*! \brief Give the directories of the database the labels for which SELinux has rules. */
void directory_restore_labels(struct host *h);

/*! \brief Write the set-up to the disks, with the files that the operator has installed before. */
void directory_sync_set_up(struct host *h);

#endif
